/**
 * Lints the commands from the five systems' documents verbatim, identified by inventory number. Most of them are
 * rejected by the real tool or verify nothing. The linter must report exactly those problems and no others.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { z } from 'zod';
import { lintDraft } from '../../electron/engine/runbooks/format/lint.ts';
import { ROOT } from '../../scripts/places.mjs';
import { compose, parse, step } from '../engine/runbooks/format/compose.ts';
import { shellWords } from '../support/shell-words.ts';

const Printed = z.array(
  z.strictObject({
    id: z.string().regex(/^[AKMV]C\d+[a-e]?$/u),
    printed: z.string(),
    /** Relevant earlier commands from the same document. */
    after: z.array(z.string()).default([]),
    /** Relevant later commands from the same document. */
    before: z.array(z.string()).default([]),
    /** Extra YAML lines for the generated step. */
    with: z.string().default(''),
    /** `rule` is null if the problem cannot be detected from the command text. */
    faults: z.array(z.strictObject({ rule: z.string().nullable(), why: z.string() })).default([]),
    /** Explanation for a command that works correctly. */
    works: z.string().optional(),
  }),
);
type Printed = z.infer<typeof Printed>[number];

/** Inventory numbers of the commands and of the programs nested in them. */
const NUMBERS = {
  akko: 'AC1 AC2 AC2a AC3 AC3a AC4 AC4a AC4b AC5 AC6 AC7 AC8 AC8a AC9 AC10 AC11 AC11a AC11b AC12 AC12a AC13 AC14 AC15 AC16',
  ampora: 'MC1 MC2 MC3 MC4 MC5',
  kravn: '',
  kredete: 'KC1 KC2 KC3 KC4 KC5 KC5a KC6 KC7 KC8 KC9 KC10 KC10a KC11 KC12 KC13',
  veza: 'VC1 VC2 VC3 VC3a VC4 VC4a VC4b VC4c VC4d VC4e VC5 VC5a VC6 VC7 VC8 VC9 VC10 VC11 VC12 VC13 VC14 VC15 VC16 VC17 VC18 VC19 VC20 VC21 VC22 VC23 VC24 VC25',
} as const;

function readPrinted(system: string): Printed[] {
  return Printed.parse(parseYaml(readFileSync(join(ROOT, 'test/fixtures/printed-commands', `${system}.yaml`), 'utf8')));
}

/**
 * Converts a command to a step, and a pipeline to a `pipe`. Only adds what a command cannot express: a budget and the
 * rehearsal mode.
 */
function stepOf({ id, printed, with: extra }: Printed): string {
  const stages = shellWords(printed);
  const run = stages.length > 1 ? `pipe: ${JSON.stringify(stages)}` : `run: ${JSON.stringify(stages[0])}`;
  return step(id.toLowerCase(), `budget: 5m\nmodes: {rehearsal: simulate}\n${run}\n${extra}`);
}

interface Found {
  /** Rules that warn about the command's own step. */
  own: string[];
  /** Rules that warn about the surrounding steps. */
  around: string[];
}

function lint(command: Printed, all: readonly Printed[]): Found {
  const named = (ids: readonly string[]): Printed[] =>
    ids.map((id) => all.find((other) => other.id === id) ?? expect.fail(`${id} is not listed`));
  const body = [...named(command.after), command, ...named(command.before)].map(stepOf).join('');
  const { draft, findings } = parse({ body });
  if (draft === null) throw new Error(JSON.stringify(findings));
  expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
  const headings = compose({ body })
    .split('\n')
    .flatMap((text, index) =>
      text.startsWith('### Do ') ? [{ id: text.slice('### Do '.length), line: index + 1 }] : [],
    );
  const warnings = lintDraft(draft, new Date('2026-05-01T00:00:00Z')).map(({ rule, line }) => ({
    rule,
    step: headings.findLast((heading) => heading.line <= line)?.id,
  }));
  const rules = (mine: boolean): string[] =>
    [
      ...new Set(
        warnings.filter((warning) => (warning.step === command.id.toLowerCase()) === mine).map(({ rule }) => rule),
      ),
    ].sort();
  return { own: rules(true), around: rules(false) };
}

describe.each(Object.entries(NUMBERS))('the commands in the %s source document', (system, numbers) => {
  const all = readPrinted(system);

  it('are all listed exactly once', () => {
    expect(all.map(({ id }) => id)).toEqual(numbers.split(' ').filter((id) => id !== ''));
  });

  it('either work or have a documented defect', () => {
    expect(all.filter(({ faults, works }) => faults.length === 0 && works === undefined).map(({ id }) => id)).toEqual(
      [],
    );
  });

  for (const command of all) {
    it(`${command.id}: ${command.printed.split('\n')[0] ?? ''}`, () => {
      const { own, around } = lint(command, all);
      const listed = command.faults.flatMap(({ rule }) => rule ?? []);
      expect(
        listed.filter((rule) => !own.includes(rule) && !around.includes(rule)),
        'is not found',
      ).toEqual([]);
      expect(
        own.filter((rule) => !listed.includes(rule)),
        'is found and not listed',
      ).toEqual([]);
    });
  }
});

it('counts 73 programs that the documents run, and three that their text mentions', () => {
  expect(Object.keys(NUMBERS).flatMap(readPrinted)).toHaveLength(73 + 3);
});
