/**
 * Applies the developer recipes to a copy of the source, and checks that the compiler errors point to the files that
 * each recipe lists.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MODULES, ROOT } from '../../scripts/places.mjs';
import { isLongRun } from '../support/property-seed.ts';

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');
const recipes = read('docs/dev/recipes.md')
  .split('\n## ')
  .slice(1)
  .map((text) => ({
    title: text.slice(0, text.indexOf('\n')),
    example: /^Example: `(\w+)`/mu.exec(text)?.[1] ?? expect.fail('A recipe has no example.'),
    files: [...text.matchAll(/^\d+\. `([^`]+)`/gmu)].map(([, file = '']) => file),
  }));

/** The first edit of each recipe: the file, the text to insert before, and the new entry. */
const ENTRIES = [
  ['electron/contract/check.ts', "defineKind('power'", "defineKind('tide', {}),"],
  [
    'electron/contract/step.ts',
    "check: z.strictObject({ kind: z.literal('check')",
    "ring: z.strictObject({ kind: z.literal('ring'), ...common }),",
  ],
  ['renderer/src/app/route.ts', 'services: object', 'weather: object;'],
] as const;
/** Files for the new code itself and for a screen's optional tab. The compiler cannot require these. */
const OWN_CODE = /\/probes\/|Screen\.tsx$|\/entries\.ts$/u;

it.each(recipes)('$title: the example is in every file that the recipe names', ({ example, files }) => {
  expect(files.length).toBeGreaterThan(2);
  expect(files.filter((file) => !new RegExp(`\\b${example}\\b`, 'u').test(read(file)))).toEqual([]);
});

it.each(ENTRIES)('%s still has the place for the first entry', (file, before) => {
  expect(read(file)).toContain(before);
});

it.runIf(isLongRun)(
  'after the first entry of a check, a step and a screen, the compiler asks for just the files of the recipes',
  () => {
    const copy = mkdtempSync(join(tmpdir(), 'recipes-'));
    onTestFinished(() => rmSync(copy, { recursive: true }));
    for (const name of ['electron', 'renderer', 'package.json'])
      cpSync(join(ROOT, name), join(copy, name), { recursive: true });
    symlinkSync(MODULES, join(copy, 'node_modules'), 'junction');
    for (const [file, before, entry] of ENTRIES)
      writeFileSync(join(copy, file), read(file).replace(before, `${entry} ${before}`));

    const compiler = join(MODULES, 'typescript-native', 'bin', 'tsc');
    const { stdout } = spawnSync(process.execPath, [compiler, '-b', 'electron/cli', 'renderer', '--pretty', 'false'], {
      cwd: copy,
      encoding: 'utf8',
    });

    const isEntry = (file: string): boolean => ENTRIES.some(([entry]) => entry === file);
    const named = recipes.flatMap(({ files }) => (files.some(isEntry) ? files : []));
    expect(new Set(stdout.match(/^[\w/.-]+(?=\(\d+,\d+\): error)/gmu)), stdout).toEqual(
      new Set(named.filter((file) => !isEntry(file) && !OWN_CODE.test(file))),
    );
  },
);
