/** Writes the form of a step as fields. Of a stored step, it only changes what the user has changed. */
import { isDeepStrictEqual } from 'node:util';
import type { StepForm, StepItem } from '../../../../contract/editor/draft.ts';
import { COMMON_STEP_FIELDS } from '../../../../contract/step.ts';
import { isReadOnly } from '../../format/drafts/read-only-commands.ts';
import { valuesFilledInto, escapeTemplate } from '../../../base/shell/template.ts';
import { THIS_LAPTOP } from '../../system-file/resolved-targets.ts';
import { REMOVED_SECRET } from '../../../base/secrets/find-secrets.ts';
import { asTitle, toId } from '../runbook-text.ts';
import { type CommandNames, compileCommand, isValidShell } from './command-text.ts';
import type { RunbookEntries, SystemEntries, TestedBackup } from './definitions.ts';
import { readStepForm, readStoredFields } from './read-step.ts';
import { asFields, asText, type Fields, labelOfBlank, type Surroundings, withoutUndefined } from './surroundings.ts';
import { PLAIN_STATEMENTS } from '../../../../contract/run/confirm-statement.ts';
import { findFreeName } from '../../../base/platform/free-name.ts';

const ASSIGNED_SECRET = new RegExp(String.raw`(?<![\w-])([A-Z_][A-Z\d_]*)=(["']?)${REMOVED_SECRET}\2(?!\S)`, 'gu');
/** These judge or replace the work of a step, so they do not survive a change of its kind. */
const OF_THE_WORK = new Set([
  'verify',
  'capture',
  'undo',
  'modes',
  'point_of_no_return',
  'confirm_first',
  'is_health_check',
]);

export interface StepContext {
  around: Surroundings;
  runbook: RunbookEntries;
  system: SystemEntries;
  tested: ReadonlyMap<string, TestedBackup>;
  /** Those of all steps. */
  conditions: readonly string[];
  idOf(key: string): string | undefined;
  report(severity: 'error' | 'warning', message: string, fix: string): void;
}

const isCommand = ({ kind, command }: StepForm): boolean =>
  kind === 'command' || (kind === 'health-check' && command.trim() !== '');

const manual = ({ kind }: StepForm): Fields => ({
  kind: 'manual',
  confirm: kind === 'health-check' ? PLAIN_STATEMENTS.check : PLAIN_STATEMENTS.step,
});

/** The two forms of a command share their blanks, and a stored step keeps the names of its own. */
function namesFor(stored: Fields, { around, runbook }: StepContext): CommandNames {
  const blanks = new Map(valuesFilledInto(stored).map((name) => [labelOfBlank(around, name), name]));
  return {
    isKnown: (name) => runbook.isKnown(name),
    addBlank(label, isUnquoted) {
      const name = blanks.get(label) ?? runbook.addBlank(label);
      blanks.set(label, name);
      if (isUnquoted) runbook.refuseShellCharacters(name);
      return name;
    },
  };
}

/** A password that was assigned to a variable is asked for, and passed in the environment. */
function withAskedSecrets(text: string, { runbook }: StepContext): string {
  return text.replace(ASSIGNED_SECRET, (_, variable: string) => {
    runbook.addSecret(variable);
    return `${variable}="$${variable}"`;
  });
}

function listSecretsOf(texts: readonly string[], stored: Fields, { runbook }: StepContext): Fields | undefined {
  const kept = Object.entries(asFields(stored['env'])).filter(([, value]) => typeof value !== 'string');
  const variables = [...texts.join('\n').matchAll(/\$\{?([A-Za-z_]\w*)/gu)].map(([, name = '']) => name);
  const used = variables.filter((name) => runbook.hasSecret(name.toLowerCase()));
  const entries = [...used.map((name) => [name, { secret: name.toLowerCase() }] as const), ...kept];
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function addHost({ host }: StepForm, { system, report }: StepContext): string | undefined {
  const name = system.addHost(host);
  if (name === null) report('error', `"${host}" is no host.`, 'Enter it as USER@HOST or USER@HOST:PORT.');
  return name ?? undefined;
}

/** Returns the rule for a step without a form. `run` lifts the confinement, so it does not pass to another command. */
function ruleWithoutForm(step: StepItem, stored: Fields, { around }: StepContext): unknown {
  const rule = asFields(stored['modes'])['rehearsal'];
  if (!step.isRehearsedAsLive) return rule === 'skip' ? rule : 'simulate';
  const before = step.stored && readStepForm(step.stored, around);
  return rule === 'run' && step.command === before?.command && step.host === before.host ? rule : undefined;
}

function writeCommand(step: StepItem, stored: Fields, context: StepContext): Fields {
  const { report } = context;
  const live = withAskedSecrets(step.command, context);
  const rehearsal = withAskedSecrets(step.rehearsal, context).trim();
  if (live.trim() === '') {
    report('error', 'This step has no command.', 'Enter one, or make it a manual step.');
    return manual(step);
  }
  if (`${live}${rehearsal}`.includes(REMOVED_SECRET)) {
    const fix = 'To let it run, read the password from a file or assign it to a variable.';
    report('warning', 'Its command has a password, so it is saved as a manual step without that.', fix);
    return manual(step);
  }
  if (![live, rehearsal].every(isValidShell))
    report('warning', 'Its command is not valid shell code.', 'Check its quotes, or make it a manual step.');
  const names = namesFor(stored, context);
  const run = compileCommand(live, names);
  const on = addHost(step, context);
  const instead =
    rehearsal === ''
      ? ruleWithoutForm(step, stored, context)
      : { run: compileCommand(rehearsal, names), ...(on && { on: THIS_LAPTOP }) };
  const modes = withoutUndefined({ ...asFields(stored['modes']), rehearsal: instead });
  return {
    kind: 'run',
    on,
    run,
    // The text of the command has these now.
    pipe: undefined,
    cwd: undefined,
    stdin: 'file' in asFields(stored['stdin']) ? undefined : stored['stdin'],
    env: listSecretsOf([live, rehearsal], stored, context),
    point_of_no_return: step.isIrreversible || undefined,
    confirm_first: step.isIrreversible || isReadOnly(run) ? undefined : true,
    modes: Object.keys(modes).length === 0 ? undefined : modes,
  };
}

/** Conditions and answers files name an answer by its id, so a new answer never gets that of a saved one. */
function writeDecision({ title, answers }: StepItem, stored: Fields, context: StepContext): Fields {
  const saved = asFields(stored['options']);
  const options: Fields = {};
  const isTaken = (id: string): boolean => Object.hasOwn(options, id) || Object.hasOwn(saved, id);
  for (const { label, goto, id = findFreeName(toId(label, 'answer'), isTaken) } of answers) {
    const target = goto === null ? undefined : context.idOf(goto);
    if (goto !== null && target === undefined) {
      const message = `The answer "${label}" jumps to a step that is no longer in this runbook.`;
      context.report('error', message, 'Select the step that follows this answer.');
    }
    const isSameLabel = label === asFields(saved[id])['label'];
    options[id] = withoutUndefined({ label: isSameLabel ? label : escapeTemplate(label), goto: target });
  }
  for (const [id, option] of Object.entries(saved)) {
    const isNamed = context.conditions.some((condition) => condition.split(/["']/u).includes(id));
    if (!isNamed || Object.hasOwn(options, id)) continue;
    const message = `The condition of a step still names the removed answer "${asText(asFields(option)['label'])}".`;
    context.report('warning', message, 'No other answer takes its place. Undo the removal, or remove that step.');
  }
  const question = stored['question'] ?? asTitle(title);
  return { kind: 'decide', question, as: stored['as'] ?? context.runbook.addValue(title), options };
}

function writeRestore(step: StepItem, stored: Fields, context: StepContext): Fields {
  const { system, tested, report } = context;
  const target = step.target.trim();
  const known = tested.get(step.backup);
  if (known === undefined || target === '') {
    report('error', 'This restore needs a backup and a target.', 'Select the backup, and enter a folder or database.');
    return manual(step);
  }
  const backup = system.has('backups', step.backup) ? step.backup : system.add('backups', known.name, known.entry);
  const addTarget = (): string =>
    system.add('places', backup, { [known.targetKind]: escapeTemplate(target), on: addHost(step, context) });
  const on = system.has('places', target) ? target : addTarget();
  return { kind: 'restore', backup, on, ...(stored['kind'] !== 'restore' && { point_of_no_return: true }) };
}

function writeWork(step: StepItem, stored: Fields, context: StepContext): Fields {
  const { runbook } = context;
  if (isCommand(step)) return writeCommand(step, stored, context);
  switch (step.kind) {
    case 'approval':
      return { kind: 'approve', by: [runbook.addApprover(step.owner)] };
    case 'notification':
      return { kind: 'notify', audience: runbook.addAudience(step.audience) };
    case 'decision':
      return writeDecision(step, stored, context);
    case 'restore':
      return writeRestore(step, stored, context);
    default:
      return { ...manual(step), ...(stored['kind'] === 'manual' && { confirm: stored['confirm'] }) };
  }
}

/** Returns the part of the form that the kind uses. */
function workOf(form: StepForm): unknown[] {
  const { kind, command, host, rehearsal, isRehearsedAsLive, isIrreversible, owner, audience, backup, target } = form;
  if (isCommand(form)) return ['command', command, host, rehearsal, isRehearsedAsLive, isIrreversible];
  const used = { approval: [owner], notification: [audience], decision: [], restore: [backup, target] };
  const own = Object.entries(used).find(([name]) => name === kind);
  return own === undefined ? [kind === 'other' ? kind : 'manual'] : [kind, ...own[1]];
}

const withoutWork = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([name]) => name in COMMON_STEP_FIELDS && !OF_THE_WORK.has(name)));

function changeWork(step: StepItem, before: StepForm | null, stored: Fields, context: StepContext): Fields {
  // A decision also changes with the steps that it jumps to.
  const isSame = before !== null && step.kind !== 'decision' && isDeepStrictEqual(workOf(step), workOf(before));
  if (isSame || (before !== null && step.kind === 'other')) return stored;
  const own = before !== null && workOf(step)[0] === workOf(before)[0] ? stored : withoutWork(stored);
  const work = writeWork(step, own, context);
  return { ...(work['kind'] === own['kind'] ? own : withoutWork(own)), ...work };
}

export function writeStepFields(step: StepItem, context: StepContext): Fields {
  const stored = step.stored === null ? { id: context.idOf(step.key) } : readStoredFields(step.stored);
  if (step.stored?.isListed === true) return stored;
  const before = step.stored === null ? null : readStepForm(step.stored, context.around);
  const fields = { ...changeWork(step, before, stored, context) };
  for (const name of valuesFilledInto(fields)) context.runbook.markSecretBlank(name, step.secretBlanks);
  const isHealthCheck = step.kind === 'health-check';
  if (isHealthCheck !== (before?.kind === 'health-check') || (isHealthCheck && fields['is_health_check'] !== true))
    fields['is_health_check'] = isHealthCheck || undefined;
  if (step.owner !== before?.owner) fields['role'] = escapeTemplate(step.owner.trim()) || undefined;
  if (step.condition !== (before?.condition ?? '')) fields['when'] = step.condition || undefined;
  if (step.planned !== before?.planned) fields['budget'] = step.planned ?? undefined;
  if (step.restoresService !== before?.restoresService) fields['restores_service'] = step.restoresService || undefined;
  return fields;
}
