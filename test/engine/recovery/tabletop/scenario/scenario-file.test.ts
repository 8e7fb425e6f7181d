/** Tests the scenario Markdown format and the four built-in scenarios. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { toEnvelope } from '../../../../../electron/contract/errors.ts';
import { expectationsOf } from '../../../../../electron/contract/runbook.ts';
import { FactName, type Facts } from '../../../../../electron/contract/scenario/facts.ts';
import { fillScenario } from '../../../../../electron/contract/scenario/fill-scenario.ts';
import { ExerciseInject } from '../../../../../electron/contract/tabletop/plan.ts';
import { parseScenario } from '../../../../../electron/engine/recovery/tabletop/scenario/parse-scenario.ts';
import { createScenarioExercise } from '../../../../../electron/engine/recovery/tabletop/scenario/scenario-exercise.ts';
import { findScenario } from '../../../../../electron/engine/recovery/tabletop/scenario/scenario-files.ts';
import { writeScenario } from '../../../../../electron/engine/recovery/tabletop/scenario/write-scenario.ts';
import { ROOT } from '../../../../../scripts/places.mjs';

const LEAST = '# Flood\n\n## Story\n\nWater.\n\n## Objectives\n\n- Get dry\n';

function refusalOf(text: string) {
  try {
    return { scenario: parseScenario(text) };
  } catch (thrown) {
    return toEnvelope(thrown);
  }
}

it('parses the example in the manual', () => {
  const [, text = ''] =
    /```markdown\n([\s\S]*?)```/u.exec(readFileSync(join(ROOT, 'docs', 'exercises.md'), 'utf8')) ?? [];
  expect(parseScenario(text)).toMatchObject({
    minutes: 45,
    objectives: ['Resume work at another site'],
    injects: [
      {
        id: 'the-power-is-cut',
        at: 'H+0:10',
        for: ['IT', 'management'],
        text: 'The fire brigade cuts power to the building.',
        questions: ['Where do people work tomorrow?'],
        expect: [{ action: 'Choose a site and notify staff', within: '10m', score: 20 }],
      },
    ],
  });
});

it('accepts alternative notations', () => {
  const more =
    '<!-- two\nlines -->\n---\n## 0:05: Late\n**For:** legal\n### note\nA\nb\n### Expected\n1. Call (within reason)\n* Wait\n  long\n## by hand: Late\n';
  expect(parseScenario(`${LEAST}${more}`).injects).toEqual([
    {
      id: 'late',
      at: 'H+0:05',
      title: 'Late',
      for: ['legal'],
      note: 'A b',
      expect: [{ action: 'Call (within reason)' }, { action: 'Wait long' }],
    },
    { id: 'late-2', at: 'manual', title: 'Late' },
  ]);
});

it.each([
  ['', 1, /title/u],
  [`Hello\n${LEAST}`, 1, /first line/u],
  [LEAST.replace('Water.', 'Wet.\n{{sytem}}.'), 6, /"system"/u],
  [LEAST.replace('Water.', 'Wet {{system}.'), 5, /braces/u],
  [LEAST.replace('Water.', '{{system}} is wet.'), 3, /does not depend on a placeholder/u],
  [LEAST.replace('Flood', '{{system}}'), 1, /fallback text/u],
  [LEAST.replace('- Get', 'Get'), 9, /"- "/u],
  [LEAST.replace('\n\n', '\nLength: long\n'), 2, /60 min/u],
  [LEAST.replace('Water', 'Wa\u202eter'), 5, /Delete/u],
  [`${LEAST}## Story\nAgain.`, 10, /Duplicate heading "Story"/u],
  [`${LEAST}## A reporter calls`, 10, /10 min: /u],
  [`${LEAST}##5 min: Late`, 10, /space/u],
  [`${LEAST}## 5 min:`, 10, /no title/u],
  [`${LEAST}## 61 min: Late`, 10, /after the exercise ends/u],
  [`${LEAST}## 5 min: A\n### Answers`, 11, /Expected actions/u],
  [`${LEAST}## 5 min: A\n### Questions\n${'- Why?\n'.repeat(11)}`, 22, /more than 10/u],
  [`${LEAST}<!-- open`, 10, /-->/u],
])('names line and fix for %j', (text, line, words) => {
  const refusal = refusalOf(text);
  expect(refusal).toMatchObject({ code: 'refused', at: { line } });
  expect('message' in refusal ? `${refusal.message} ${refusal.hint ?? ''}` : '').toMatch(words);
});

it('keeps any input in a text field as literal text', async () => {
  const lines = ['## 5 min: Late', '# A', 'For: me', 'Length: 3', '\\n', '<!-- a', '---', '- item', 'Plain.', '###'];
  const typed = fc.array(fc.constantFrom(...lines), { minLength: 1 }).map((some) => some.join('\n\n'));
  await fc.assert(
    fc.property(typed, (text) => {
      const inject = { id: 'a', at: 'manual', title: 'A', text, note: text };
      const scenario = { ...parseScenario(LEAST), summary: text, story: text, note: text, injects: [inject] };
      expect(parseScenario(writeScenario(scenario))).toEqual(scenario);
    }),
  );
});

describe.each(['ransomware', 'region-lost', 'administrator-gone', 'supplier-down', 'link-lost'])(
  'the built-in scenario %s',
  (id) => {
    const file = findScenario(join(ROOT, 'no-data-folder'), id);

    it('fills an hour for all five roles, even on a laptop without data', () => {
      const { injects, ...rest } = fillScenario(file.scenario, {});
      expect(injects).toHaveLength(6);
      expect(new Set(injects.flatMap((inject) => inject.for))).toEqual(
        new Set(['IT', 'management', 'legal', 'finance', 'communications']),
      );
      for (const inject of injects) {
        expect(ExerciseInject.parse(inject).questions).toHaveLength(3);
        expect(expectationsOf(inject).length).toBeGreaterThan(1);
        expect(inject.note).toMatch(/[.”]$/u);
        if (/\d+ hours/u.test(inject.note ?? '')) expect(inject.note).toMatch(/Article \d+/u);
      }
      expect(JSON.stringify([rest, injects])).not.toContain('{{');
    });

    it('fits in the audit log with long facts, and round-trips', () => {
      const facts: Facts = Object.fromEntries(FactName.options.map((name) => [name, 'ü'.repeat(200)]));
      expect(createScenarioExercise(file, { facts, systems: [] }, {}, 0).runbook.injects).toHaveLength(7);
      expect(parseScenario(writeScenario(file.scenario))).toEqual(file.scenario);
    });
  },
);
