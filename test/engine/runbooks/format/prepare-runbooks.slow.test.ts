import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { Runbook } from '../../../../electron/contract/runbook.ts';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { prepareRunbooks } from '../../../../electron/engine/runbooks/format/prepare-runbooks.ts';
import { fromPrepared, unpackPrepared } from '../../../../electron/engine/runbooks/format/prepared-form.ts';
import { ensureBuilt } from '../../../../scripts/build.mjs';
import { BUILD, ROOT } from '../../../../scripts/places.mjs';
import { compose, step } from './compose.ts';

const SHIPPED = join(ROOT, 'runbooks/first-drill/first-drill.runbook.md');

beforeAll(() => ensureBuilt(['engine']), 120_000);

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'blackstart-prepared-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** Reads a runbook through the built CLI, which embeds the built-in runbooks. */
function shown(path: string): Runbook {
  const { stdout } = spawnSync(
    process.execPath,
    [join(BUILD, 'engine', 'blackstart.mjs'), 'runbook', 'show', path, '--json'],
    { encoding: 'utf8' },
  );
  return z.object({ runbook: Runbook }).parse(JSON.parse(stdout)).runbook;
}

describe('runbooks parsed at build time', () => {
  it('include all shipped runbooks', () => {
    const prepared = unpackPrepared(readFileSync(join(BUILD, 'engine', 'prepared-runbooks.txt')));
    expect([...prepared.values()].map((one) => fromPrepared(one, '').id)).toContain('first-drill');
  });

  it('equal the result of parsing the file', () => {
    expect(shown(SHIPPED)).toEqual(loadRunbook(SHIPPED));
  });

  it('are used only for identical bytes', () => {
    const altered = join(folder, 'first-drill.runbook.md');
    writeFileSync(altered, readFileSync(SHIPPED, 'utf8').replace('recover a web shop', 'recover two web shops'));
    expect(shown(altered)).toEqual(loadRunbook(altered));
    expect(shown(altered).front.title).toContain('two web shops');
  });

  it('do not include an invalid one', () => {
    writeFileSync(join(folder, 'broken.runbook.md'), compose({ body: step('a', 'run: [x, 1]') }));
    expect(prepareRunbooks(folder).size).toBe(0);
  });
});
