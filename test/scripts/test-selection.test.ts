import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { costOf } from '../../scripts/test-costs.mjs';
import { testFiles } from '../../scripts/test-files.mjs';
import { TESTS_BY_FOLDER } from '../../scripts/test-journeys.mjs';
import { BUDGET, foldersOf, isRotated, readCommit, selectForCommit, TURNS } from '../../scripts/test-selection.mjs';

const FILES = testFiles();
const ROTATED = FILES.filter(isRotated);
const EVERY_TURN = Array.from({ length: TURNS }, (_, turn) => turn);
const select = (turn: number, ...changed: string[]): string[] =>
  selectForCommit(FILES, { turn, changed }).map(({ path }) => path);

it.each([1, 4])('reaches every rotated file once, with a commit every %i turns', (step) => {
  const run = EVERY_TURN.flatMap((turn) => select(1000 + turn * step));
  expect(run.toSorted()).toEqual(ROTATED.map(({ path }) => path));
  expect(run).toContain('test/e2e/ransomware-night.test.ts');
  expect(run).not.toContain('test/integration/whole-day.test.ts');
});

it.each([
  ['renderer/src/screens/editor/texts.ts', 'test/e2e/editor.test.ts'],
  ['electron/engine/databases/postgres/engine.ts', 'test/engine/databases/postgres/rebuild.test.ts'],
  ['test/hosts/side-services.test.ts', 'test/hosts/side-services.test.ts'],
])('a change of %s selects %s in most turns', (changed, test) => {
  expect(EVERY_TURN.filter((turn) => select(turn, changed).includes(test)).length).toBeGreaterThan(TURNS / 2);
});

it('selects nothing for a change of the manual', () => expect(select(3, 'docs/install.md')).toEqual(select(3)));

it('keeps the budget when everything has changed, unless a single file exceeds it', () => {
  const changed = ROTATED.map(({ path }) => path);
  for (const turn of EVERY_TURN) {
    const costs = selectForCommit(FILES, { turn, changed }).map(costOf);
    expect(costs.reduce((sum, cost) => sum + cost)).toBeLessThanOrEqual(Math.max(BUDGET, costs[0] ?? 0));
  }
});

it('knows a folder for every rotated file, and names only what exists', () => {
  expect(ROTATED.filter((file) => foldersOf(file).length === 0)).toEqual([]);
  expect(ROTATED.flatMap(foldersOf).filter((folder) => !existsSync(join(ROOT, folder)))).toEqual([]);
  const names = Object.values(TESTS_BY_FOLDER).flat();
  expect(names.filter((name) => !ROTATED.some(({ path }) => path.startsWith(`test/${name}`)))).toEqual([]);
});

it('takes the turn and the changes from the commits alone', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'selection-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  expect(readCommit(cwd)).toEqual({ turn: 0, changed: [] });
  const commit = (name: string, time: string) => {
    writeFileSync(join(cwd, name), '');
    const env = { PATH: process.env['PATH'], GIT_COMMITTER_DATE: `2020-03-02T${time}:00Z` };
    const script =
      'git -c init.defaultBranch=main init -q; git add .; git -c user.name=Test -c user.email=test@example.com commit -qm Add';
    execFileSync('sh', ['-ec', script], { cwd, env });
    return readCommit(cwd);
  };
  const { turn } = commit('first', '06:30');
  expect(commit('second', '11:00')).toEqual({ turn, changed: ['second', 'first'] });
  expect(commit('third', '13:00')).toEqual({ turn: turn + 1, changed: ['third', 'second'] });
});
