import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { areaNames, filesOfArea, PORTABLE, readNeeds, testFiles } from '../../scripts/test-files.mjs';
import { metNeeds, NEEDS } from '../../scripts/test-needs.mjs';
import { describeOthers, describeUnmet } from '../../scripts/test-plan.mjs';
import { STAGES } from '../../scripts/test-stages.mjs';

const FILES = testFiles();
const pathsOf = (files: readonly { path: string }[]): string[] => files.map(({ path }) => path);

describe('areas', () => {
  it('select every unit, command line and window test whose path contains the word', () => {
    const keys = pathsOf(filesOfArea('keys', FILES));
    expect(keys).toEqual(expect.arrayContaining(['test/cli/keys.slow.test.ts', 'test/e2e/keys.slow.test.ts']));
    expect(keys.some((path) => path.startsWith('test/engine/keys/'))).toBe(true);
    expect(keys.some((path) => path.startsWith('test/shipping/'))).toBe(false);
    expect(filesOfArea('no-such-thing', FILES)).toEqual([]);
  });

  it.each(['hosts/total-loss.test', 'hosts/total-loss.gate.test.ts'])('select one file as %s', (word) => {
    expect(pathsOf(filesOfArea(word, FILES))).toEqual(['test/hosts/total-loss.gate.test.ts']);
  });

  it('are only suggested if they have tests', () => {
    expect(areaNames(FILES)).toEqual(expect.arrayContaining(['cli', 'keys', 'e2e']));
    expect(areaNames(FILES).filter((name) => filesOfArea(name, FILES).length === 0)).toEqual([]);
  });

  it('are listed with the stages when a name is unknown', () => {
    const { status, stderr } = spawnSync(process.execPath, [join(ROOT, 'scripts/test.mjs'), 'no-such-thing'], {
      encoding: 'utf8',
    });
    expect(status).not.toBe(0);
    expect(stderr).toMatch(/no-such-thing\. Stages: .*types, lint, .*An area is any part of a test's path, .*keys/u);
  });
});

describe('declarations', () => {
  it('are read from comment lines', () => {
    expect(readNeeds('// @needs postgres, root\r\nimport x;', 'a.test.ts')).toEqual(['postgres', 'root']);
    expect(readNeeds("const text = '// @needs postgres';", 'a.test.ts')).toEqual([]);
  });

  it('reject an unknown need, and name the file', () => {
    expect(() => readNeeds('// @needs postgress', 'a.test.ts')).toThrow(/a\.test\.ts .*"postgress"/u);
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
  const basic = FILES.filter(({ tier }) => tier === 'fast');

  it('includes backups, runs, keys and the journal, even with no optional program installed', () => {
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
    expect(pathsOf(heavy)).toEqual(['test/e2e/demo.test.ts']);
  });

  it('has tests in every portable folder', () => {
    const portable = FILES.filter((file) => STAGES['portable']?.selects?.(file));
    expect(PORTABLE.filter((folder) => !portable.some(({ path }) => path.startsWith(`test/${folder}/`)))).toEqual([]);
  });

  it('names what it leaves out', () => {
    const file = { path: 'test/a.test.ts', suite: 'unit', tier: 'fast', isPortable: true } as const;
    const machine = { met: new Set(['jq']), isLinux: true };
    const selected = [
      { ...file, needs: ['jq'] },
      { ...file, needs: ['restic', 'age'] },
      { ...file, needs: ['restic'], isPortable: false },
    ];
    expect(describeUnmet(selected.slice(0, 1), machine)).toBeNull();
    expect(describeUnmet(selected, machine)).toBe('2 files, because this machine lacks restic (2), age (1)');
    expect(describeUnmet(selected.slice(2), { ...machine, isLinux: false })).toContain('lacks Linux (1), restic (1)');
    expect(describeOthers(selected)).toEqual(['3 files for npm run test:all']);
  });
});
