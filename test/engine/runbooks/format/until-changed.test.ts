import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cacheUntilChanged } from '../../../../electron/engine/runbooks/format/until-changed.ts';

it('reads again after each change in the folder, and only then', () => {
  const folder = mkdtempSync(join(tmpdir(), 'until-changed-'));
  const file = join(folder, 'wiki', 'contacts.yaml');
  mkdirSync(join(folder, 'wiki'));
  let reads = 0;
  const read = cacheUntilChanged(folder, () => (reads += 1));
  expect([read(), read()]).toEqual([1, 1]);
  writeFileSync(file, 'a');
  expect([read(), read()]).toEqual([2, 2]);
  utimesSync(file, 1000, 1000);
  expect(read()).toBe(3);
  rmSync(file);
  expect(read()).toBe(4);
  rmSync(folder, { recursive: true });
  expect([read(), read()]).toEqual([5, 6]);
});
