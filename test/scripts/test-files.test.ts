import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import {
  areaNames,
  filesOfArea,
  PORTABLE,
  portableFiles,
  quickFiles,
  SLOW,
  testFiles,
} from '../../scripts/test-files.mjs';

it('an area is every unit, command line and window test whose path has the word', () => {
  const escrow = new Map(filesOfArea('escrow'));
  expect(escrow.get('unit')).toEqual(expect.arrayContaining(['test/cli/escrow.test.ts']));
  expect(escrow.get('unit')?.some((file) => file.startsWith('test/engine/escrow/'))).toBe(true);
  expect(escrow.get('e2e')).toEqual(expect.arrayContaining(['test/e2e/escrow.test.ts']));
  expect(escrow.has('shipping')).toBe(false);
  expect(filesOfArea('no-such-thing')).toEqual([]);
});

it('every area that is named has tests', () => {
  expect(areaNames()).toEqual(expect.arrayContaining(['cli', 'escrow', 'e2e']));
  expect(areaNames().filter((name) => filesOfArea(name, testFiles()).length === 0)).toEqual([]);
});

it('the quick tests are unit tests, without the folders that are said to be left out', () => {
  expect(testFiles().unit).toEqual(expect.arrayContaining(quickFiles()));
  expect(quickFiles().length).toBeGreaterThan(50);
  const leftOut = testFiles().unit.filter((file) => !quickFiles().includes(file));
  expect(SLOW.filter((folder) => !leftOut.some((file) => file.startsWith(`test/${folder}/`)))).toEqual([]);
});

it('every folder of the portable tests has tests', () => {
  expect(PORTABLE.filter((folder) => !portableFiles().some((file) => file.startsWith(`test/${folder}/`)))).toEqual([]);
});

it('a name that is neither stage nor area is refused, with what there is', () => {
  const { status, stderr } = spawnSync(process.execPath, [join(ROOT, 'scripts/test.mjs'), 'no-such-thing'], {
    encoding: 'utf8',
  });
  expect(status).not.toBe(0);
  expect(stderr).toMatch(
    /no-such-thing\. Stages: types, lint, .*An area is any part of a test's path, such as .*escrow/u,
  );
});
