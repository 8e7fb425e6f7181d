/** A `yaml part` block gives a subset of a runbook's steps its own id. A part is validated like any other runbook. */
import type { FrontMatter } from '../../../contract/front-matter.ts';
import type { LintFinding, Part, Runbook, Step } from '../../../contract/runbook.ts';
import { closestWord, errorAt } from '../../base/files/lint-finding.ts';
import type { FieldLocator, RunbookDraft } from './draft.ts';
import { STRUCTURE_RULES } from './rules/structure-rules.ts';
import { asOptionalParam } from '../system-file/shared-values.ts';

/** @param whole A runbook without errors. */
export function readPart(
  whole: RunbookDraft,
  part: Part,
  locate: FieldLocator,
): { runbook: Runbook; findings: LintFinding[] } {
  const runbook = cutOut(whole.runbook, part);
  const unknown = [...unknownNames(whole.runbook, part, locate)];
  if (unknown.length > 0) return { runbook, findings: unknown };
  const places = new Map([...whole.steps].map(([{ id }, place]) => [id, place]));
  const atPart: FieldLocator = () => locate(['id']);
  const placesOf = (list: 'audiences' | 'injects' | 'symptoms'): FieldLocator[] =>
    runbook[list].map(({ id }) => whole[list][whole.runbook[list].findIndex((one) => one.id === id)] ?? atPart);
  const draft: RunbookDraft = {
    ...whole,
    runbook,
    front: atPart,
    former: locate,
    findings: part.findings?.map(() => atPart) ?? whole.findings,
    steps: new Map(runbook.steps.map((step) => [step, places.get(step.id) ?? atPart])),
    checks: new Map([...whole.checks].filter(([check]) => runbook.checks.includes(check))),
    audiences: placesOf('audiences'),
    injects: placesOf('injects'),
    symptoms: placesOf('symptoms'),
  };
  const findings = STRUCTURE_RULES.flatMap((rule) => [...rule(draft)]);
  return { runbook, findings: findings.map((one) => ({ ...one, message: `In part ${part.id}: ${one.message}` })) };
}

function* unknownNames({ steps, checks, front }: Runbook, part: Part, locate: FieldLocator): Iterable<LintFinding> {
  for (const [field, named, what, known] of [
    ['steps', part.steps, 'step', steps.map(({ id }) => id)],
    ['always', part.always ?? [], 'step', part.steps],
    ['restores_service', [part.restores_service ?? []].flat(), 'step', part.steps],
    ['checks', part.checks ?? [], 'check', checks.map(({ id }) => id)],
    ['defaults', Object.keys(part.defaults ?? {}), 'parameter', Object.keys(front.params ?? {})],
  ] as const)
    for (const name of named.filter((one) => !known.includes(one))) {
      const meant = closestWord(name, known);
      const fix = meant === null ? `Specify a ${what} defined in this file.` : `Did you mean ${meant}?`;
      yield errorAt(locate([field]), 'part', `Unknown ${what}: ${name}.`, fix);
    }
}

function cutOut(whole: Runbook, part: Part): Runbook {
  const steps = stepsOf(whole, part);
  const checks = whole.checks.filter(({ id, follows }) => {
    if (follows === undefined) return part.checks?.includes(id) ?? true;
    const isNamed = steps.some(({ block }) => block.kind === 'check' && block.check === id);
    return isNamed || part.checks?.includes(id) === true || follows.some((step) => part.steps.includes(step));
  });
  const kept = new Set([...steps, ...checks].map(({ id }) => id));
  const suspected = new Set([...steps, ...checks].flatMap(({ block }) => block.suspects ?? []));
  const audiences = whole.audiences.filter(({ id }) =>
    steps.some(({ block }) => block.kind === 'notify' && block.audience === id),
  );
  const { parts: _, ...shared } = whole;
  const blocks = [
    ...[...steps, ...checks].map(({ block }) => block),
    ...steps.flatMap(({ rehearsed, hosted }) => [rehearsed, hosted]),
  ];
  return {
    ...shared,
    front: frontOf(whole.front, part, JSON.stringify([blocks, audiences, whole.front.secrets])),
    introduction: `These steps are part of "${whole.front.title}".`,
    phases: whole.phases.flatMap((phase) => {
      const left = phase.steps.filter((id) => kept.has(id));
      return left.length === 0 && phase.steps.length > 0 ? [] : [{ ...phase, steps: left }];
    }),
    steps,
    checks,
    audiences,
    symptoms: whole.symptoms
      .filter(({ id, automatic }) => automatic === true || suspected.has(id))
      .map(({ check, ...symptom }) => (check !== undefined && kept.has(check) ? { ...symptom, check } : symptom)),
    injects: whole.injects.flatMap((inject) => {
      if (inject.after !== undefined && !kept.has(inject.after)) return [];
      const affects = inject.affects?.filter((id) => kept.has(id));
      if (affects === undefined) return [inject];
      return affects.length === 0 ? [] : [{ ...inject, affects }];
    }),
    findings: part.findings ?? whole.findings,
    former: { renamed: part.renamed ?? {}, removed: part.removed ?? [] },
    part_of: whole.front.id,
  };
}

/** Preserves ordering: a step that depended on an omitted step inherits that step's dependencies. */
function stepsOf({ steps }: Runbook, part: Part): Step[] {
  const kept = new Set(part.steps);
  const leftOut = new Map(steps.filter(({ id }) => !kept.has(id)).map(({ id, needs }) => [id, needs]));
  return steps
    .filter(({ id }) => kept.has(id))
    .map((step) => {
      const reached = new Set(step.needs);
      for (const id of reached) for (const need of leftOut.get(id) ?? []) reached.add(need);
      const needs = [...reached].filter((id) => kept.has(id));
      const block = { ...step.block, needs };
      if (part.always?.includes(step.id) === true) delete block.when;
      if (part.restores_service !== undefined) block.restores_service = step.id === part.restores_service;
      return { ...step, needs, block };
    });
}

/**
 * A part does not inherit the exercises or history of the full runbook.
 * @param blocks The text to search for names that the part uses.
 */
function frontOf(whole: FrontMatter, part: Part, blocks: string): FrontMatter {
  const words = new Set(blocks.match(/(?<!\\)\w+/gu));
  const params = Object.fromEntries(
    Object.entries(whole.params ?? {}).map(([name, param]) => {
      const given = part.defaults?.[name];
      const preset = given === undefined ? param : { ...param, default: given };
      return [name, words.has(name) ? preset : asOptionalParam(preset)];
    }),
  );
  const texts = blocks + JSON.stringify(params);
  const scratch = Object.entries(whole.scratch ?? {}).filter(([name]) => texts.includes(`scratch.${name}.`));
  const { id, title, scenario = whole.scenario, lost = whole.lost ?? [] } = part;
  const classes = whole.targets?.classes;
  const targets = { ...(classes === undefined ? {} : { classes }), ...(part.targets ?? whole.targets) };
  if (part.targets === undefined && !words.has(targets.rpo_from ?? '')) delete targets.rpo_from;
  const front = { ...whole, id, title, scenario, lost, targets, params, scratch: Object.fromEntries(scratch) };
  delete front.drills;
  delete front.history;
  delete front.estimate;
  if (part.drills !== undefined) front.drills = part.drills;
  if (part.rehearsal_emulates !== undefined) front.rehearsal_emulates = part.rehearsal_emulates;
  if (part.roles !== undefined) front.roles = part.roles;
  if (part.checks !== undefined && whole.components !== undefined)
    front.components = whole.components.map(({ covered_by = [], ...component }) => ({
      ...component,
      covered_by: [covered_by].flat().filter((check) => part.checks?.includes(check)),
    }));
  return front;
}
