import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { areaNames, filesOfArea, PORTABLE, readDeclarations, testFiles } from '../../scripts/test-files.mjs';
import { metNeeds, NEEDS } from '../../scripts/test-needs.mjs';
import { DEMO, describeOthers, describeUnmet, isBasic, isInFullRun } from '../../scripts/test-plan.mjs';
import { STAGES } from '../../scripts/test-stages.mjs';

const FILES = testFiles();
const pathsOf = (files: readonly { path: string }[]): string[] => files.map(({ path }) => path);

describe('areas', () => {
  it('select every unit, command line and window test whose path contains the word', () => {
    const escrow = pathsOf(filesOfArea('escrow', FILES));
    expect(escrow).toEqual(expect.arrayContaining(['test/cli/escrow.test.ts', 'test/e2e/escrow.test.ts']));
    expect(escrow.some((path) => path.startsWith('test/engine/keys/'))).toBe(true);
    expect(escrow.some((path) => path.startsWith('test/shipping/'))).toBe(false);
    expect(filesOfArea('no-such-thing', FILES)).toEqual([]);
  });

  it('are only suggested if they have tests', () => {
    expect(areaNames(FILES)).toEqual(expect.arrayContaining(['cli', 'escrow', 'e2e']));
    expect(areaNames(FILES).filter((name) => filesOfArea(name, FILES).length === 0)).toEqual([]);
  });

  it('are listed with the stages when a name is unknown', () => {
    const { status, stderr } = spawnSync(process.execPath, [join(ROOT, 'scripts/test.mjs'), 'no-such-thing'], {
      encoding: 'utf8',
    });
    expect(status).not.toBe(0);
    expect(stderr).toMatch(/no-such-thing\. Stages: .*types, lint, .*An area is any part of a test's path, .*escrow/u);
  });
});

describe('declarations', () => {
  it('are read from comment lines', () => {
    expect(
      readDeclarations('// @needs postgres, root\r\n// @long variant of test/b.test.ts\r\nimport x;', 'a.test.ts'),
    ).toEqual({
      needs: ['postgres', 'root'],
      cost: 'long',
      variantOf: 'test/b.test.ts',
    });
    expect(readDeclarations("const text = '// @needs postgres';", 'a.test.ts')).toEqual({
      needs: [],
      cost: 'fast',
      variantOf: null,
    });
    expect(readDeclarations('// @integration\r\n', 'a.test.ts').cost).toBe('integration');
  });

  it.each(['// @long', '// @long because it is slow'])('reject %s', (line) => {
    expect(() => readDeclarations(line, 'a.test.ts')).toThrow(/a\.test\.ts needs a reason/u);
  });

  it('reject an unknown need, and name the file', () => {
    expect(() => readDeclarations('// @needs postgress', 'a.test.ts')).toThrow(/a\.test\.ts .*"postgress"/u);
  });

  it('use every need that is defined', () => {
    expect(Object.keys(NEEDS).filter((name) => !FILES.some(({ needs }) => needs.includes(name)))).toEqual([]);
  });

  it('are met only if all programs of the need are installed', () => {
    const folder = mkdtempSync(join(tmpdir(), 'needs-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const name of ['jq', 'age']) writeFileSync(join(folder, name), '');
    expect(['jq', 'age', 'restic'].filter((name) => metNeeds(folder).has(name))).toEqual(['jq']);
  });
});

describe('npm test', () => {
  const basic = FILES.filter(isBasic);

  it('includes backups, runs, escrow and the journal, even with no optional program installed', () => {
    const plain = pathsOf(basic.filter(({ needs }) => needs.length === 0));
    for (const area of ['engine/backups', 'engine/recovery/run', 'engine/keys', 'engine/audit-log/journal', 'cli'])
      expect(plain.filter((path) => path.startsWith(`test/${area}/`)).length, area).toBeGreaterThan(4);
  });

  it('has tests of every layer of the engine', () => {
    const layers = readdirSync(join(ROOT, 'electron/engine'), { withFileTypes: true }).filter((entry) =>
      entry.isDirectory(),
    );
    const untested = layers.filter(({ name }) => !basic.some(({ path }) => path.startsWith(`test/engine/${name}/`)));
    expect(untested).toEqual([]);
  });

  it('includes the demo, and no other test that needs a window, a server or root', () => {
    const heavy = basic.filter(({ needs }) => needs.some((name) => NEEDS[name]?.isCommon !== true));
    expect(pathsOf(heavy)).toEqual([DEMO]);
    expect(basic.filter((file) => !isInFullRun(file))).toEqual([]);
  });

  it('has tests in every portable folder', () => {
    const portable = FILES.filter((file) => STAGES['portable']?.selects?.(file, { met: new Set(), isLinux: false }));
    expect(PORTABLE.filter((folder) => !portable.some(({ path }) => path.startsWith(`test/${folder}/`)))).toEqual([]);
  });

  it('names what it leaves out', () => {
    const file = { ...readDeclarations('', ''), path: 'test/a.test.ts', suite: 'unit', isPortable: true };
    const machine = { met: new Set(['jq']), isLinux: true };
    const selected = [
      { ...file, needs: ['jq'] },
      { ...file, needs: ['restic', 'age'] },
      { ...file, needs: ['restic'], isPortable: false },
    ];
    expect(describeUnmet(selected.slice(0, 1), machine)).toBeNull();
    expect(describeUnmet(selected, machine)).toBe('2 files, because this machine lacks restic (2), age (1)');
    expect(describeUnmet(selected.slice(2), { ...machine, isLinux: false })).toContain('lacks Linux (1), restic (1)');
    expect(
      describeOthers([
        { ...file, needs: ['postgres', 'jq'] },
        { ...file, cost: 'long' },
      ]),
    ).toEqual(['1 file for npm run test:all', '1 file for npm run test:long']);
  });
});
