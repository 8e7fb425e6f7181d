/**
 * Checks that each developer recipe's example is wired in at the files that it lists. The long run also applies the
 * recipes to a copy of the source, and checks that the compiler errors point to those files.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { COMMANDS } from '../../electron/cli/command-table.ts';
import { abortCommand } from '../../electron/cli/commands/abort.ts';
import { kitGroupOf } from '../../electron/contract/check-groups.ts';
import { BackupFormatId, CheckBlock } from '../../electron/contract/check.ts';
import { StepBlock } from '../../electron/contract/step.ts';
import { TARGET_KINDS } from '../../electron/contract/system.ts';
import { WrittenStep } from '../../electron/contract/written-step.ts';
import { detectFormat, FORMATS, KINDS_READ } from '../../electron/engine/detection/formats/registry.ts';
import { hasBackupName } from '../../electron/engine/backups/names/extensions.ts';
import { zip } from '../../electron/engine/backups/formats/zip/zip.ts';
import { directTarget } from '../../electron/engine/databases/load-commands.ts';
import { PROBES } from '../../electron/engine/checks/readiness/probe-table.ts';
import { probePower } from '../../electron/engine/checks/readiness/probes/laptop.ts';
import { awsRegion } from '../../electron/engine/runbooks/system-file/targets/aws.ts';
import { allowedParentsOf } from '../../electron/engine/runbooks/system-file/targets/behaviour-of.ts';
import { DatabaseId } from '../../electron/contract/databases.ts';
import { mongodb } from '../../electron/engine/databases/mongodb/engine.ts';
import { planLoad } from '../../electron/engine/databases/plan-load.ts';
import { MODULES, ROOT } from '../../scripts/places.mjs';
import { isLongRun } from '../support/property-seed.ts';
import { applicationOfImage } from '../../electron/engine/applications/detect.ts';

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
/** The recipes that ENTRIES applies. */
const ENTRY_EXAMPLES = new Set(['power', 'wait', 'services']);
/** Files for the new code itself and for a screen's optional tab. The compiler cannot require these. */
const OWN_CODE = /\/probes\/|Screen\.tsx$|\/entries\.ts$/u;

/** Source without comments, so a mention of the example does not count as wiring. */
const codeOf = (file: string): string => read(file).replaceAll(/\/\*[^]*?\*\/|(?:^| )\/\/ .*$/gmu, '');
const hasCode = (pattern: RegExp) => (file: string) => expect(codeOf(file)).toMatch(pattern);
const hasRow = (name: string) => (file: string) =>
  expect(read(file)).toMatch(new RegExp(`^\\|.*\`${name}\`.*\\|$`, 'mu'));
const MONGODB = directTarget({ into: 'mongodb', mode: 'all-databases', name: 'shop' });

/**
 * For each example, an assertion per file in its recipe. Exported tables are tested directly. Private tables, `switch`
 * cases and renderer files are matched in the source.
 */
const WIRING: Record<string, Record<string, (file: string) => unknown>> = {
  mastodon: {
    'mastodon.yaml': () => expect(applicationOfImage('ghcr.io/mastodon/mastodon:v4')?.port).toBe(3000),
  },
  power: {
    'check.ts': () => expect(CheckBlock.options.map(({ shape }) => shape.kind.value)).toContain('power'),
    'check-groups.ts': () => expect(kitGroupOf('power')).not.toEqual(kitGroupOf('no-such-kind')),
    'laptop.ts': () => expect(probePower).toBeTypeOf('function'),
    'probe-table.ts': () => expect(PROBES.power).toBe(probePower),
    'missing-items.ts': hasCode(/case 'power':/u),
  },
  zip: {
    'zip.ts': () => expect(detectFormat(Buffer.from('PK\x03\x04', 'latin1'))).toBe('zip'),
    'check.ts': () => expect(BackupFormatId.options).toContain('zip'),
    'registry.ts': () => {
      expect(FORMATS.zip).toBe(zip);
      expect(KINDS_READ).toMatch(/\bzip\b/u);
    },
    'extensions.ts': () => expect(hasBackupName('shop.zip')).toBe(true),
    'samples.ts': hasCode(/^ {2}zip: \{\s*make:/mu),
    'backups.md': hasRow('zip'),
    'verdicts.md': hasRow('zip'),
  },
  mongodb: {
    'databases.ts': () => expect(DatabaseId.options).toContain('mongodb'),
    'engine.ts': () => expect(JSON.stringify(mongodb.load(MONGODB))).toContain('"mongorestore"'),
    'registry.ts': () => expect(planLoad(MONGODB)).toEqual(mongodb.load(MONGODB)),
    'fixtures.ts': hasCode(/\bmongodb: \{/u),
    'depot.ts': hasCode(/\bmongodb: \{/u),
  },
  abort: {
    'abort.ts': () => expect(abortCommand().name()).toBe('abort'),
    'command-table.ts': async () =>
      expect((await COMMANDS.find(({ name }) => name === 'abort')?.load())?.name()).toBe('abort'),
    'reference.md': (file) => expect(read(file)).toMatch(/^`blackstart abort RUN`: /mu),
  },
  services: {
    'ServicesScreen.tsx': hasCode(/export function ServicesScreen\(/u),
    'route.ts': hasCode(/^ {2}services: object;/mu),
    'screens.tsx': hasCode(/^ {2}services: \{\s*component: [^}]*\)\.ServicesScreen\b[^}]*entry: '\w+'/mu),
    'entries.ts': hasCode(/route: \{ screen: 'services' \}/u),
  },
  aws: {
    'system.ts': () => expect(TARGET_KINDS.aws.parse({ aws: 'eu-west-1' })).toEqual({ aws: 'eu-west-1' }),
    'aws.ts': () => expect(awsRegion({ aws: 'eu-west-1' }).title).toContain('eu-west-1'),
    'behaviour-of.ts': (file) => {
      expect(allowedParentsOf('aws')).toEqual([]);
      hasCode(/\bawsRegion\(place\b/u)(file);
    },
  },
  wait: {
    'step.ts': () => {
      for (const { options } of [StepBlock, WrittenStep])
        expect(options.map(({ shape }) => shape.kind.value)).toContain('wait');
    },
    'execute-step.ts': hasCode(/case 'wait':/u),
    'next-actions.ts': hasCode(/case 'wait':/u),
    'view-step.ts': hasCode(/case 'wait':/u),
    'StepArticle.tsx': hasCode(/case 'wait':/u),
    'build-not-verified.ts': hasCode(/^ {2}wait: /mu),
    'simulate-step.ts': hasCode(/case 'wait':/u),
  },
};

it('has a recipe for every example', () => {
  expect(recipes.map(({ example }) => example)).toEqual(Object.keys(WIRING));
});

describe.each(recipes)('$title', ({ example, files }) => {
  const wiring = WIRING[example] ?? {};

  it('lists exactly the files that wire in its example', () => {
    expect(files.map((file) => basename(file))).toEqual(Object.keys(wiring));
    expect(files.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
  });

  it.each(files)(`${example} is wired in at %s`, async (file) => {
    await (wiring[basename(file)] ?? expect.fail('No assertion covers this file.'))(file);
  });
});

it.each(ENTRIES)('%s still has the insertion point for the first entry', (file, before) => {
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
    const named = recipes.flatMap(({ example, files }) => (ENTRY_EXAMPLES.has(example) ? files : []));
    expect(new Set(stdout.match(/^[\w/.-]+(?=\(\d+,\d+\): error)/gmu)), stdout).toEqual(
      new Set(named.filter((file) => !isEntry(file) && !OWN_CODE.test(file))),
    );
  },
);
