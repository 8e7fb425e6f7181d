import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { bringUp } from '../lab/lab.ts';
import type { LabUnit } from '../lab/unit.ts';

const state = mkdtempSync(join(tmpdir(), 'lab-start-'));
const place = { state, cache: join(state, 'cache') };
const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
afterEach(() => {
  said.mockClear();
  rmSync(state, { recursive: true, force: true });
});

/** Returns a unit that fails `failures` times before it starts. */
function unit(name: string, failures: number, needs: string[] = []): LabUnit & { tries: number } {
  const made = {
    name,
    what: name,
    fidelity: 'real' as const,
    needs,
    tries: 0,
    missing: () => Promise.resolve(null),
    down: () => Promise.resolve(),
    status: () => Promise.resolve(made.tries > failures ? {} : null),
    async up() {
      made.tries += 1;
      if (made.tries <= failures) throw new Error(`the mirror gave up on ${name}`);
    },
  };
  return made;
}

it('retries a failed unit and logs why; one that never starts fails only its dependents', async () => {
  const shaky = unit('shaky', 1);
  const broken = unit('broken', 99);
  const above = unit('above', 0, ['broken']);
  const other = unit('other', 0);
  const { started, left, failed } = await bringUp(place, [shaky, broken, above, other], 1);
  expect([shaky.tries, broken.tries, above.tries, other.tries]).toEqual([2, 3, 0, 1]);
  expect(started.map(({ name }) => name)).toEqual(['shaky', 'broken', 'other']);
  expect(left.size).toBe(0);
  expect(Object.fromEntries(failed)).toEqual({
    broken: 'the mirror gave up on broken',
    above: 'it needs broken, which did not come up',
  });
  expect(said.mock.calls.map(([line]) => line)).toContain(
    'lab: shaky did not come up (try 1 of 3): the mirror gave up on shaky\n',
  );
});
