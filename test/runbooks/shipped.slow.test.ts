/**
 * Tests that every built-in runbook lints clean, matches the published schema, has no broken references, and only
 * declares exercises that can be run.
 */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { z } from 'zod';
import { BLOCKS, Contacts, type Runbook, type Step } from '../../electron/contract/runbook.ts';
import { SystemFile } from '../../electron/contract/system.ts';
import { createExerciseCalendar } from '../../electron/engine/data-folder/exercises/calendar.ts';
import { stagesOfRunbook } from '../../electron/contract/run/stages.ts';
import { listDueExercises } from '../../electron/engine/data-folder/exercises/due-exercises.ts';
import { stubRunSummary } from '../support/paper-drills.ts';
import { plansIn } from '../released/questions.ts';
import { SHIPPED, shippedParts, shippedRunbooks } from '../support/shipped-runbooks.ts';
import { lintPaths } from '../../electron/engine/runbooks/format/lint.ts';

const runbooks = shippedRunbooks();
const parts = shippedParts();
const SYSTEMS = ['akko', 'ampora', 'kravn', 'kredete', 'veza'] as const;
const inFolder = (system: string): Runbook[] => runbooks.filter(({ path }) => basename(dirname(path)) === system);

/** Returns the runbook's text together with its included files. */
function wholeText({ path }: Runbook): string {
  const text = readFileSync(path, 'utf8');
  const files = [...text.matchAll(/^```yaml include\n.*?file: ([\w.-]+)/gmu)].map(([, file = '']) => file);
  return [text, ...files.map((file) => readFileSync(join(dirname(path), file), 'utf8'))].join('\n');
}

describe('the shipped runbooks', () => {
  it('are those of five systems, and the demo', () => {
    expect(
      Object.fromEntries(
        [...SYSTEMS, 'first-drill'].map((system) => [system, inFolder(system).map(({ front }) => front.id)]),
      ),
    ).toEqual({
      akko: ['akko-full-cluster', 'akko-ransomware', 'akko-single-database', 'akko-verification'],
      ampora: ['ampora-federated', 'ampora-total-loss'],
      kravn: ['kravn-restore'],
      kredete: ['kredete-database-failover', 'kredete-full-recovery', 'kredete-region-failover'],
      veza: [
        'veza-cluster-failover',
        'veza-data-restore',
        'veza-database-failover',
        'veza-deployment-rollback',
        'veza-node-failure',
        'veza-point-in-time',
        'veza-security-incident',
        'veza-tests',
      ],
      'first-drill': ['first-drill'],
    });
    expect(runbooks).toHaveLength(19);
  });

  it('have at most seven stages, and the AKKO rebuild at most 60 steps including its calls', () => {
    const long = SYSTEMS.flatMap(inFolder).filter(
      (one) => one.front.pace !== 'lines' || stagesOfRunbook(one).length > 7,
    );
    expect(long.map(({ front }) => front.id)).toEqual([]);
    expect(plansIn(SHIPPED).get('akko-full-cluster')?.steps.length).toBeLessThanOrEqual(60);
  });

  // Conditions are evaluated for every combination of decisions. This usually takes seconds, but minutes on a slow,
  // loaded laptop.
  it('have no errors or warnings when linted a month after their review', { timeout: 600_000 }, () => {
    const report = lintPaths([SHIPPED], { at: new Date('2026-12-20T00:00:00Z') });
    expect(report.files.map(({ id }) => id)).toEqual(runbooks.map(({ front }) => front.id));
    expect(
      report.files.flatMap(({ path, findings }) =>
        findings.map(({ line, rule, message }) => `${path}:${line} ${rule}: ${message}`),
      ),
    ).toEqual([]);
  });
});

const published = z
  .looseObject({ $schema: z.string(), $defs: z.record(z.string(), z.unknown()) })
  .parse(JSON.parse(readFileSync(join(SHIPPED, 'schema', 'runbook-v1.schema.json'), 'utf8')));
/** Validators built only from the published JSON Schema, as a third-party editor would use it. */
const judges = new Map(
  ['front-matter', ...Object.keys(BLOCKS), 'contacts', 'system', 'former'].map((name) => [
    name,
    z.fromJSONSchema(
      z
        .record(z.string(), z.json())
        .parse({ $schema: published.$schema, $ref: `#/$defs/${name}`, $defs: published.$defs }),
    ),
  ]),
);

function complaints(name: string, text: string): string[] {
  const judge = judges.get(name) ?? expect.fail(`the schema has no ${name}`);
  const read = judge.safeParse(parseYaml(text, { version: '1.2', schema: 'core' }));
  return read.success ? [] : read.error.issues.map(({ path, message }) => `${name} ${path.join('.')}: ${message}`);
}

describe.each(runbooks.map((runbook) => [runbook.front.id, runbook] as const))('%s', (id, runbook) => {
  const text = wholeText(runbook);
  const beside = dirname(runbook.path);

  it('matches the published schema in every block', () => {
    const [, front = ''] = /^---\n(.*?)\n---\n/su.exec(text) ?? [];
    const blocks = [...text.matchAll(/^```yaml ([\w-]+)\n(.*?)\n```$/gmsu)].map(([, word = '', body = '']) => ({
      word,
      body,
    }));
    expect(blocks).toHaveLength(text.match(/^```yaml \w/gmu)?.length ?? 0);
    expect([
      ...complaints('front-matter', front),
      ...blocks.flatMap(({ word, body }) => complaints(word, body)),
    ]).toEqual([]);
  });

  it('finds its templates, its people and the runbooks that it calls', () => {
    const templates = runbook.steps.flatMap(({ block }) =>
      block.kind === 'notify' && block.template_file !== undefined ? [block.template_file] : [],
    );
    for (const name of templates) expect(readFileSync(join(beside, name), 'utf8').trim(), name).not.toBe('');
    for (const people of runbook.audiences.flatMap((audience) => audience.people ?? [])) {
      const [file = '', group = ''] = people.split('#');
      expect(Contacts.parse(parseYaml(readFileSync(join(beside, file), 'utf8')))[group], people).not.toHaveLength(0);
    }
    for (const { block } of runbook.steps)
      if (block.kind === 'call') expect([...runbooks, ...parts].map(({ front }) => front.id)).toContain(block.runbook);
    for (const { block } of runbook.checks)
      if (block.kind === 'contacts')
        expect(complaints('contacts', readFileSync(join(beside, block.path), 'utf8'))).toEqual([]);
  });

  it('declares nothing that it does not use', () => {
    const messages = runbook.steps.flatMap(({ block }) =>
      block.kind === 'notify' && block.template_file !== undefined
        ? [readFileSync(join(beside, block.template_file), 'utf8')]
        : [],
    );
    const said = [text, ...messages].join('\n');
    const shared = [...(runbook.system?.values ?? []), ...Object.keys(runbook.system?.unasked ?? {})];
    const own = Object.keys(runbook.front.params ?? {}).filter((name) => !shared.includes(name));
    const names = [...own, ...(runbook.system === undefined ? Object.keys(runbook.front.secrets ?? {}) : [])];
    expect(names.filter((name) => (said.match(new RegExp(`\\b${name}\\b`, 'gu'))?.length ?? 0) < 2)).toEqual([]);
  });

  it('notifies every audience that it defines, and explains every suspected cause', () => {
    const told = runbook.steps.flatMap(({ block }) => (block.kind === 'notify' ? [block.audience] : []));
    expect(runbook.audiences.map((audience) => audience.id).filter((audience) => !told.includes(audience))).toEqual([]);
    const suspects = new Set([
      ...runbook.steps.flatMap(({ block }) => block.suspects ?? []),
      ...runbook.checks.flatMap(({ block }) => block.suspects ?? []),
    ]);
    const explained = runbook.symptoms.filter(({ automatic }) => automatic !== true).map((symptom) => symptom.id);
    expect(
      explained.filter((symptom) => !suspects.has(symptom)),
      'nothing leads to these symptoms',
    ).toEqual([]);
  });

  it('has injects that reach a step', () => {
    const reached = (names: readonly string[]): boolean =>
      runbook.steps.some(
        ({ block }) =>
          names.includes(block.id) ||
          (block.kind === 'check' && typeof block.check === 'string' && names.includes(block.check)),
      );
    expect(
      runbook.injects
        .filter(({ outcome, affects }) => outcome !== undefined && !reached(affects ?? []))
        .map((inject) => inject.id),
    ).toEqual([]);
  });

  it('has exercises that it can run, and none that belong to another runbook', () => {
    for (const drill of runbook.front.drills ?? []) {
      expect(
        runbooks.map(({ front }) => front.id).filter((other) => other !== id && (drill.scope ?? '').includes(other)),
        drill.title,
      ).toEqual([]);
      expect(canHold(runbook, drill.kind), `${drill.title}: ${drill.kind}`).toBe(true);
    }
  });
});

type ExerciseKind = NonNullable<Runbook['front']['drills']>[number]['kind'];

/**
 * A tabletop exercise needs an inject, an escrow exercise needs a recovery key, and the others need a step that really
 * runs.
 */
function canHold(runbook: Runbook, kind: ExerciseKind): boolean {
  switch (kind) {
    case 'tabletop':
      return runbook.injects.length > 0;
    case 'escrow':
      return runbook.checks.some(({ block }) => block.kind === 'escrow');
    case 'rehearsal':
    case 'restore-test':
      return runbook.steps.some(rehearses);
  }
}

function rehearses({ block }: Step): boolean {
  const rule = block.modes?.rehearsal ?? 'run';
  return ['run', 'check', 'wait', 'call'].includes(block.kind) && rule !== 'skip' && rule !== 'simulate';
}

describe('the exercise schedule', () => {
  const due = listDueExercises(runbooks, [], Date.parse('2026-11-21T00:00:00Z'));

  it('lists every recurring exercise once', () => {
    const periodic = [...runbooks, ...parts].flatMap(({ front }) =>
      (front.drills ?? []).filter(({ every }) => every !== undefined).map(({ title }) => `${front.id}: ${title}`),
    );
    expect(due.map(({ runbook, title }) => `${runbook}: ${title}`).sort()).toEqual(periodic.sort());
    expect(new Set(periodic).size).toBe(periodic.length);
  });

  it('counts from the date of a past exercise', () => {
    expect(due.find(({ title }) => title === 'Full DR Exercise')).toMatchObject({
      runbook: 'kredete-full-recovery',
      last: '2026-01-15T00:00:00.000Z',
      at: '2027-01-15T00:00:00.000Z',
    });
  });

  it("counts a run of a part only for that part's exercise", () => {
    const at = '2026-11-25T00:00:00.000Z';
    const held = stubRunSummary({
      runbook: { id: 'veza-restore-test', sha256: 'a'.repeat(64) },
      mode: 'rehearsal',
      state: 'succeeded',
      finished_at: at,
    });
    const { drills, after_events, results } = createExerciseCalendar(inFolder('veza'), [held], Date.parse(at));
    expect(drills.filter(({ last }) => last !== null)).toMatchObject([
      { runbook: 'veza-restore-test', at: '2026-12-25T00:00:00.000Z' },
    ]);
    expect(after_events).toMatchObject([{ runbook: 'veza-rollback-test', last: null }]);
    expect(results).toMatchObject([{ runbook: 'veza-restore-test', at }]);
  });

  it('does not count a laptop rehearsal as an exercise in the DR region', () => {
    expect(due.find(({ runbook }) => runbook === 'veza-full-drill')?.rehearsal_emulates).toBe('the DR region');
  });

  it('has nothing overdue on the day after the review', () => {
    expect(due.filter(({ at }) => Date.parse(at) < Date.parse('2026-11-21T00:00:00Z'))).toEqual([]);
  });
});

describe.each(SYSTEMS)('the files beside the runbooks of %s', (system) => {
  const texts = inFolder(system).map(wholeText).join('\n');

  const folder = join(SHIPPED, system);
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  const files = globSync('**/*.*', { cwd: folder });

  it('are all used', () => {
    const said = [texts, ...files.filter((name) => name === 'system.yaml').map(read)].join('\n');
    const beside = files.filter((name) => !/\.runbook\.md$|^(?:system|former|demo|template)\.yaml$/u.test(name));
    expect(beside.filter((name) => !said.includes(name))).toEqual([]);
  });

  describe.runIf(existsSync(join(folder, 'system.yaml')))('with a system file', () => {
    it('match the published schema', () => {
      for (const name of ['system', 'former'].filter((one) => files.includes(`${one}.yaml`)))
        expect(complaints(name, read(`${name}.yaml`))).toEqual([]);
    });

    it('declare no unused parameter, secret or target', () => {
      const { values, secrets, places } = SystemFile.parse(parseYaml(read('system.yaml')));
      const said = files.flatMap((name) => (name === 'former.yaml' ? [] : [read(name)])).join('\n');
      const names = Object.keys({ ...values, ...secrets, ...places });
      expect(names.filter((name) => (said.match(new RegExp(`\\b${name}\\b`, 'gu'))?.length ?? 0) < 2)).toEqual([]);
    });

    it('have no line over 160 characters', () => {
      const lines = files.flatMap((name) => read(name).split('\n'));
      expect(lines.filter((line) => line.length > 160)).toEqual([]);
    });
  });
});
