/** Generates the contents of a new system's files, or adds a plan to the existing files. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { SystemAnswers } from '../../../contract/system-answers.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { parseTypedDuration } from '../../../contract/typed-duration.ts';
import { withEntries, withStepsAt } from '../../runbooks/authoring/extend-text.ts';
import { type Author, formatBlock, formatFrontMatter, formatYaml } from '../../runbooks/authoring/runbook-text.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { type ParsedRunbook, parseRunbook } from '../../runbooks/format/parse.ts';
import type { SystemFiles } from './own-systems.ts';
import { asProse } from './plan-parts.ts';
import type { ServicePlan } from './plan-service.ts';
import { type PlannedStep, SECTIONS, type SystemPlan } from './system-plan.ts';
import { requireWritable } from './writable-text.ts';

export interface SystemContent extends SystemFiles, Author {
  /** Display name. */
  name: string;
  plan: SystemPlan;
  /** Null when saving without answers, or if the system already exists. */
  asked: { answers: SystemAnswers; service: ServicePlan } | null;
}

/** The planned steps that have not succeeded in a rehearsal, and the reason. */
export interface Untried {
  steps: readonly string[];
  why: string;
}

export interface SystemTexts {
  /** File contents, keyed by path. */
  beside: Map<string, string>;
  runbook(untried: Untried | null): string;
}

/** Step ids from runbooks saved by earlier versions. The `restore` step replaces them. */
const FORMER_STEPS =
  'find download decrypt import-key create folders empty roles accounts wal journal check-file count'.split(' ');
const FORMER_VALUES = ['work', 'keyring'];

/** Written as a comment on the `draft` line, so deleting that line removes it too. */
const TO_FINISH =
  'Add `targets: { rto: 1h, rpo: 24h }`, the steps that start your application, and who to notify. Then delete this line.';

function formatSteps(steps: readonly PlannedStep[], untried: Untried | null): string[] {
  const first = steps.find(({ id }) => untried?.steps.includes(id));
  return steps.flatMap((step) => {
    const { title, prose = '', id, kind, ...fields } = step;
    const mark =
      untried?.steps.includes(id) === true ? `**Untested.** ${step === first ? asProse(untried.why) : ''}` : '';
    const texts = [prose, mark.trim()].filter((text) => text !== '');
    return [`### ${title}`, ...texts, formatBlock('step', { id, kind, ...fields })];
  });
}

function newRunbook(content: SystemContent, untried: Untried | null): string {
  const { id, name, system, plan, asked, systemPath } = content;
  const scenario = `${name} has lost its data. The backups are still available.`;
  const draft = asked === null ? true : undefined;
  const steps =
    asked === null
      ? plan.steps.map((step) => (step === plan.steps.at(-1) ? { ...step, restores_service: true } : step))
      : [...asked.service.before, ...plan.steps, ...asked.service.after];
  const parts = [
    formatFrontMatter({ id, title: `Restore ${name}`, system, scenario, draft }, content).replace(
      /^draft: true$/mu,
      `$& # ${TO_FINISH}`,
    ),
    `Backups, checks and targets are defined in \`${basename(systemPath)}\`.`,
    'This runbook only restores data. If the server was lost, install its software and create its user accounts first.',
    '## Restore',
    ...formatSteps(steps, untried),
    ...(asked === null ? [] : ['## Notifications', formatBlock('audience', asked.service.audience)]),
  ];
  return `${parts.join('\n\n')}\n`;
}

const withPlan = (text: string, { entries }: SystemPlan): string =>
  SECTIONS.reduce((all, field) => withEntries(all, field, entries[field]), text);

function newSystemFile({ system, name, plan, asked }: SystemContent): string {
  const [rto, rpo] = [asked?.answers.rto, asked?.answers.rpo].map((text) => text && parseTypedDuration(text));
  const head = formatYaml({ blackstart: 1, system, title: name, targets: asked === null ? undefined : { rto, rpo } });
  return withEntries(withPlan(`${head}\n`, plan), 'works', asked?.service.works ?? {});
}

/** Keeps existing scripts and answers files for `--save` runbooks working. */
function formerFile({ id, plan }: SystemContent): string {
  const unused = FORMER_VALUES.filter((name) => !(name in plan.entries.values)).map(
    (name) => [name, 'string'] as const,
  );
  const removed = FORMER_STEPS.filter((step) => !plan.steps.some((one) => one.id === step));
  const names = formatYaml({ unused_values: Object.fromEntries(unused), runbooks: { [id]: { removed } } });
  return `# Names used by runbooks from earlier versions. You can delete this file if no scripts depend on them.\n${names}\n`;
}

function parseWith({ path }: SystemFiles, beside: SystemTexts['beside'], text: string): ParsedRunbook {
  const planned = new Map([...beside].map(([file, own]) => [basename(file), Buffer.from(own)]));
  return parseRunbook(Buffer.from(text), path, (file) => planned.get(file) ?? readBesideOnDisk(path)(file));
}

/**
 * Inserts the new steps next to the last restore step, so a later step depends on them and they count towards the
 * recovery time.
 */
function extendRunbook(content: SystemContent, beside: SystemTexts['beside']): SystemTexts['runbook'] {
  const { path, plan, existing } = content;
  const old = readFileSync(path, 'utf8');
  const steps = existing?.runbook.steps ?? [];
  const last = steps.findLast(({ id, block }) => stageRequestOf(block) !== undefined || id.startsWith('restore'));
  const ways = [
    ...(last?.block.restores_service === true ? [] : [{ where: 'after', step: last } as const]),
    { where: 'before', step: last } as const,
  ].filter(({ step }) => step?.block.when === undefined);
  for (const { where, step } of ways) {
    const write = (untried: Untried | null): string | null =>
      withStepsAt(old, where, step?.id ?? '', formatSteps(plan.steps, untried).join('\n\n'));
    const text = write(null);
    if (text === null) continue;
    const { runbook } = parseWith(content, beside, text);
    const isAwaited = runbook?.steps.some(({ needs }) => needs.includes(plan.steps.at(-1)?.id ?? '')) !== false;
    if (isAwaited) return (untried) => write(untried) ?? text;
  }
  throw new EngineError('refused', `Nothing was saved: cannot determine where to add the restore step in ${path}.`, {
    hint: 'Save the backup as a new system, and call its runbook from the existing one.',
  });
}

/**
 * @throws EngineError `refused` if the generated files would be invalid, for example if a limit or name exceeds what
 * the format allows.
 */
export function writeSystem(content: SystemContent): SystemTexts {
  const { systemPath, formerPath, plan, existing, asked } = content;
  if (existing === null) requireWritable('your name (--by)', content.owner);
  for (const [section, entries] of Object.entries({ ...plan.entries, steps: plan.steps }))
    requireWritable(`the value of ${section}`, entries);
  const systemText = existing === null ? newSystemFile(content) : withPlan(readFileSync(systemPath, 'utf8'), plan);
  const beside = new Map([[systemPath, systemText]]);
  if (existing === null && asked === null) beside.set(formerPath, formerFile(content));
  const runbook: SystemTexts['runbook'] =
    existing === null ? (untried) => newRunbook(content, untried) : extendRunbook(content, beside);
  const fault = parseWith(content, beside, runbook(null)).findings.find(({ severity }) => severity === 'error');
  if (fault !== undefined) throw new EngineError('refused', `Nothing was saved. ${fault.message}`, { hint: fault.fix });
  return { beside, runbook };
}
