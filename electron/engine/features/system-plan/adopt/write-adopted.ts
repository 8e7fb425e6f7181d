/** Lays out an adopted procedure as a runbook, with those of the example's blocks that still apply. */
import type { FrontMatter, Param } from '../../../../contract/front-matter.ts';
import type { ListedStep } from '../../../../contract/listed-step.ts';
import { AudienceBlock, type Runbook } from '../../../../contract/runbook.ts';
import { WrittenCheck } from '../../../../contract/written-step.ts';
import { escapeMarkdown, formatBlock } from '../../../runbooks/authoring/runbook-text.ts';
import { formatListed } from '../format-stages.ts';
import type { PlannedRunbook } from '../system-plan.ts';
import { asQuoted, withLabelledCommands } from './adopt-step.ts';
import { type ExampleNames, variablesOf } from './example-names.ts';
import type { Procedure, StagedStep } from './merge-rebuild.ts';

type Body = PlannedRunbook['body'];

const unlessEmpty = <T extends object>(value: T): T | undefined => (Object.keys(value).length > 0 ? value : undefined);

function toListed({ listed, step: { needs } }: StagedStep): ListedStep[] {
  if (listed === undefined) return [];
  if (typeof listed === 'object' && !('do' in listed)) return [{ ...listed, needs }];
  const name = typeof listed === 'string' ? listed : listed.do;
  return [needs === undefined ? name : { do: name, needs }];
}

function formatSteps(steps: readonly StagedStep[]): Body {
  return steps.flatMap((one, index): Body => {
    if (one.listed === undefined) return [one.step];
    if (steps[index - 1]?.listed !== undefined) return [];
    const end = steps.findIndex(({ listed }, other) => other > index && listed === undefined);
    return [formatListed(steps.slice(index, end === -1 ? undefined : end).flatMap(toListed))];
  });
}

/** The example's contacts are fictional, and its history and known gaps are not the user's. */
function selectBlocks(names: ExampleNames, source: Runbook, { steps }: Procedure, checkIds: readonly string[]) {
  const checks = source.checks
    .flatMap(({ id, written, block }) => (checkIds.includes(id) ? (written ?? block) : []))
    .filter((check) => names.isAvailable(check))
    .map((check) => WrittenCheck.parse(names.translate(check)));
  const ids = new Set([...steps.map(({ step }) => step.id), ...checks.map(({ id }) => id)]);
  const audiences = source.audiences
    .filter(({ id }) => steps.some(({ step }) => step.kind === 'notify' && step.audience === id))
    .map((audience) => ({
      ...audience,
      channels: audience.channels.map((one) => (typeof one === 'string' ? one : one.kind)),
    }))
    .map((audience) => AudienceBlock.parse(names.translate({ ...audience, people: undefined })));
  return {
    checks: checks.map((check) => ({ ...check, covers: undefined })),
    audiences,
    symptoms: source.symptoms.map((one) => ({ ...one, check: ids.has(one.check ?? '') ? one.check : undefined })),
    injects: source.injects.filter(({ affects = [], after = [] }) =>
      [affects, after].flat().every((id) => ids.has(id)),
    ),
  };
}

/** Adds the shared parameters to the system file, and returns the runbook's own. */
function addParams(names: ExampleNames, source: Runbook, used: unknown): Record<string, Param> {
  const own: Record<string, Param> = {};
  for (const name of new Set(variablesOf(used))) {
    const param = names.paramOf(name, source);
    if (param === undefined) continue;
    if (source.system?.own.includes(name) === true) own[name] = param;
    else names.plan.entries.values[name] = param;
  }
  return own;
}

/** The example reads its secrets from files that the user would have to collect. */
function addSecrets({ plan }: ExampleNames, { front }: Runbook, used: string): void {
  for (const [name, { prompt, binary }] of Object.entries(front.secrets ?? {}))
    if (new RegExp(`(?:"(?:secret|password)":"|secret_file:)${name}\\b`, 'u').test(used))
      plan.entries.secrets[name] = { sources: [{ keychain: `${plan.system}/${name}` }, 'prompt'], prompt, binary };
}

function frontOf(names: ExampleNames, source: Runbook, { steps }: Procedure, blocks: object): PlannedRunbook['front'] {
  const { entries } = names.plan;
  const { title, scenario, severity, pace, lost, drills, roles, env_pass, targets, scratch = {} } = source.front;
  const params = addParams(names, source, [steps, blocks, entries.places, names.plan.settings.works]);
  const used = JSON.stringify([steps, blocks, entries.places, entries.values, params]);
  addSecrets(names, source, used);
  const isCaptured = steps.some(({ step }) => step.capture?.[targets?.rpo_from ?? ''] !== undefined);
  const objectives: FrontMatter['targets'] = { ...targets, rpo_from: isCaptured ? targets?.rpo_from : undefined };
  const resources = Object.entries(scratch).filter(([name]) => used.includes(`{{scratch.${name}.`));
  return {
    title,
    scenario,
    severity,
    pace,
    draft: undefined,
    lost,
    // The objectives of the rebuild are those of the system, which the user has confirmed.
    targets: source === names.fit.example.main ? undefined : targets && objectives,
    drills,
    roles,
    env_pass,
    params: unlessEmpty(params),
    scratch: unlessEmpty(Object.fromEntries(resources)),
  };
}

/** Answers files of the example and of a generated rebuild both keep working. */
function formerIdsOf(source: Runbook, { steps, renamed }: Procedure) {
  const isKept = (id: string): boolean => id in renamed || steps.some(({ step }) => step.id === id);
  const earlier = Object.entries(source.former?.renamed ?? {});
  const followed = earlier.flatMap(([old, id]) => (isKept(id) ? [[old, renamed[id] ?? id] as const] : []));
  return {
    renamed: { ...Object.fromEntries(followed), ...renamed },
    removed: source.steps.map(({ id }) => id).filter((id) => !isKept(id)),
  };
}

export function writeAdopted(
  names: ExampleNames,
  source: Runbook,
  procedure: Procedure,
  checkIds: readonly string[],
): PlannedRunbook {
  const blocks = selectBlocks(names, source, procedure, checkIds);
  const stages = [...Map.groupBy(procedure.steps, ({ stage }) => stage)].map(([title, steps]) => {
    const prose = source.phases.find((phase) => phase.title === title)?.prose ?? '';
    return { title, steps, prose: asQuoted(names, withLabelledCommands(prose)) };
  });
  const ofSnapshot =
    'Images, config, keys and certificates come from the snapshot, wherever the text names another source.';
  return {
    front: frontOf(names, source, procedure, [blocks, stages.map(({ prose }) => prose)]),
    body: [
      `This runbook was adopted from the built-in example \`${source.front.id}\`.`,
      ...(source === names.fit.example.main ? [ofSnapshot] : []),
      ...stages.flatMap(({ title, prose, steps }) => [`## ${escapeMarkdown(title)}`, prose, ...formatSteps(steps)]),
      '## Reference',
      ...blocks.checks.map((check) => formatBlock('check', check)),
      ...blocks.audiences.map((audience) => formatBlock('audience', audience)),
      ...(blocks.symptoms.length === 0 ? [] : [formatBlock('symptoms', blocks.symptoms)]),
      ...blocks.injects.map((inject) => formatBlock('inject', inject)),
      "The example's steps under `removed` were not adopted. An answers file may still name them.",
      formatBlock('former-ids', formerIdsOf(source, procedure)),
    ],
  };
}
