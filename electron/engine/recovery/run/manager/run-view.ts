/**
 * Builds the run view, adding data that only the engine has: rendered templates, command previews and blob contents.
 */
import { stageRequestOf, hasHealthActions } from '../../../../contract/step.ts';
import { withoutUnsetSshOptions } from '../../../../contract/ssh-target.ts';
import type { RunView } from '../../../../contract/run.ts';
import { rememberSystemTitle } from '../../../../contract/wording.ts';
import type { Audience } from '../../../../contract/runbook.ts';
import { runbookOf } from '../state/plan.ts';
import { valuesInScope as namesOfScope, type RunState, type StepState } from '../state/state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { viewRun } from '../state/view.ts';
import { type RunViewSources, type StepProgress, viewStepProgress } from '../state/view-step.ts';
import type { JournalReader } from '../../../audit-log/journal/journal.ts';
import { type SecretStore, TYPED_BY_PERSON } from '../../../base/secrets/secret.ts';
import { Assertion, Argv } from '../../../../contract/assertion.ts';
import { evaluateExpression, valueTypes } from '../../../runbooks/format/expression.ts';
import { rowsOf, tableOf } from '../../../runbooks/format/table-rows.ts';
import { physicalFactsOf } from '../rules/physical-restore.ts';
import { isLeftOut, rowStepsOf } from '../steps/row-steps.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { describeAssertion } from '../../../../contract/describe-assertion.ts';
import { destructiveEffectOfStep } from '../rules/stage-gate.ts';
import { OPENED_ROW } from '../rules/interrupted-transfer.ts';
import { type RuleOut, createRuleOut, forecastLongestPath } from '../rules/longest-path.ts';
import { modeRule } from '../rules/mode-rules.ts';
import { type TemplateVariables, pastSandboxVariables } from '../rules/template-variables.ts';
import { findStepSecrets, secretFilePlaceholders, secretPlaceholder, selectPrograms } from '../steps/programs.ts';
import { readBlobText } from '../../../audit-log/journal/blob-text.ts';
import { withoutEmptyOptions } from '../../../base/shell/template.ts';
import { viewRunValues } from '../rules/run-values.ts';
import { listCommandTargets } from '../ad-hoc/command-targets.ts';
import { sampleValues } from '../rules/sample-values.ts';
import { listOpenWarnings } from '../rules/open-warnings.ts';
import { siteOf } from '../../../runbooks/system-file/site-of.ts';
import { defaultsOf } from '../../../runbooks/system-file/health-check-address.ts';
import { listEffectiveRestorePoints } from '../rules/stale-restore-points.ts';
import { listPutBackSteps } from '../rules/put-back.ts';
import { Finding, mergeFindings } from '../../../../contract/findings.ts';
import {
  describeHealth,
  describeOpenChecks,
  type HealthSummary,
  judgeChecks,
} from '../../../../contract/health-results.ts';
import { createFinding } from '../../../findings/create-finding.ts';
import { findingsOfComparison } from '../../../findings/of-comparison.ts';
import { findProbeSecrets } from '../steps/step-probe.ts';
import { describeUnrestored } from '../../../../contract/recovery-time.ts';
import { findJobsOnlyCheck, listLeftOut } from '../state/unrestored.ts';
import { listAtStepParams } from '../state/step-parameters.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import { findValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

export interface RunViewSource {
  runState: RunState;
  journal: Pick<JournalReader, 'blobs'>;
  secrets: Pick<SecretStore, 'get'>;
  templateVariables(scope: string): TemplateVariables;
  redactor(): { text(text: string): string };
  now(): ClockReading;
  checkpointWords: string | null;
  /** The disk error that currently blocks journaling. */
  diskProblem: string | null;
  lastOutputAt(step: string): string | null;
  commandOutput?(number: number): string | null;
  /** Returns descriptions of system clock changes during the run. */
  clockChanges(): readonly string[];
}

/** Returns null if the condition depends on a decision that is still open. */
function isWanted(runState: RunState, { when = 'true' }: Audience): boolean | null {
  const judged = evaluateExpression(when, valueTypes(runbookOf(runState.plan, '')), namesOfScope(runState, ''));
  return judged.kind === 'value' ? judged.value : null;
}

export function createRunView(run: RunViewSource, isOwned: boolean): RunView {
  const { front, system } = run.runState.plan.snapshot.root.runbook;
  if (system !== undefined) rememberSystemTitle(front.system, system.title);
  const sources = createViewSources(run, isOwned);
  const view = viewRun(run.runState, {
    ...sources,
    forecast: forecastLongestPath(run.runState, sources.now, sources.ruledOut),
  });
  const warnings = listOpenWarnings(run.runState);
  const putBack = listPutBackSteps(run.runState);
  const copies = listEffectiveRestorePoints(run.runState);
  const findings = view.mode === 'live' ? listFindings(run, { ...view, copies }) : [];
  return {
    ...view,
    ...(putBack.length === 0 ? {} : { put_back: putBack }),
    copies,
    ...(findings.length === 0 ? {} : { findings }),
    ...(warnings.length === 0 ? {} : { open_warnings: warnings }),
    ...viewSite(run.runState),
    values: viewRunValues(run.runState),
    targets: viewTargets(run),
    ...(run.diskProblem === null ? {} : { disk_problem: run.diskProblem }),
    lookout: [
      ...(run.diskProblem === null ? [] : [run.diskProblem]),
      ...run.clockChanges(),
      ...view.lookout,
      ...warnings,
    ],
  };
}

function findUnrestored(runState: RunState): Finding[] {
  const names = listLeftOut(runState);
  if (names.length === 0 || runState.aborted !== null) return [];
  const text = describeUnrestored(names);
  const evidence = findValue(findJobsOnlyCheck(runState)?.captures ?? {}, 'jobs_only_warning');
  const draft = { code: 'not-restored', level: 'not-ready', subject: 'Missing data', text } as const;
  return [
    createFinding(runState.created.system, { ...draft, ...(evidence && { evidence }) }, `${runState.id} ${text}`),
  ];
}

/** Each run has its own, because an acceptance must not cover the next recovery. */
function findOpenChecks({ id, created, aborted }: RunState, health: HealthSummary | undefined): Finding[] {
  const text = describeOpenChecks(health);
  if (health === undefined || text === null || aborted !== null) return [];
  const level = judgeChecks(health) === 'failed' ? 'not-ready' : 'at-risk';
  const draft = { code: 'health-check', level, subject: 'Health checks', text, brief: describeHealth(health) } as const;
  return [createFinding(created.system, draft, id)];
}

function listFindings({ runState, journal }: RunViewSource, { system, copies, rebuild, coverage }: RunView): Finding[] {
  const compared = rebuild?.comparison === undefined ? [] : findingsOfComparison(system, rebuild.comparison);
  const ofBackups = copies.flatMap(({ name, suspect: text, findings = [] }) =>
    text === undefined
      ? findings
      : [
          createFinding(system, { code: 'suspect-backup', level: 'at-risk', subject: `Backup ${name}`, text }),
          ...findings,
        ],
  );
  const recorded = [...runState.findings.values()].flatMap(({ sha256 }) =>
    Finding.array().parse(JSON.parse(readBlobText(journal.blobs, sha256) ?? '[]')),
  );
  // The comparison has the later acceptances.
  const others = [...ofBackups, ...recorded].filter(({ id }) => !compared.some((one) => one.id === id));
  return mergeFindings([
    ...findUnrestored(runState),
    ...findOpenChecks(runState, coverage?.health),
    ...compared,
    ...others,
  ]);
}

function viewSite(runState: RunState): Pick<RunView, 'site'> {
  const { system, front } = runbookOf(runState.plan, '');
  if (runState.mode !== 'live' || system === undefined) return {};
  const now = siteOf(system.definition, namesOfScope(runState, ''));
  return now === null ? {} : { site: { old: siteOf(system.definition, defaultsOf(front)), new: now } };
}

function viewTargets(run: RunViewSource): RunView['targets'] {
  const { mode, finished, plan } = run.runState;
  if (mode !== 'live' || finished !== null) return [];
  const names = run.templateVariables('');
  return listCommandTargets(runbookOf(plan, '')).map(({ id, title, language }) => ({
    id,
    title: fillForDisplay(title, names),
    language,
  }));
}

/** An address that matches the system file is not shown as a run parameter. */
function paramsShown(runState: RunState, { values }: TemplateVariables): Record<string, string> {
  const {
    params,
    runbook: { front, system },
  } = runState.plan.snapshot.root;
  const entered = [...runState.ownValues].filter(([name]) => front.params?.[name]?.at_step === true);
  return Object.fromEntries(
    [...Object.entries(params), ...entered]
      .map(([name, text]) => [name, values[name] ?? text] as const)
      .filter(([name, text]) => system?.opened?.[name] === undefined || text !== front.params?.[name]?.default),
  );
}

/** Returns the progress of one step in a run that this process owns, or null if the step does not exist. */
export function createStepProgress(run: RunViewSource, path: string): StepProgress | null {
  const { runState } = run;
  const step = runState.steps.get(path);
  if (step === undefined) return null;
  const sources = createViewSources(run, true);
  const spans = runState.stretches.filter((stretch) => stretch.step === path);
  return viewStepProgress(runState, step, { sources, now: sources.now, spans });
}

/**
 * The result is only valid for the current run state. Collecting a scope's variables scans all of its steps, so they
 * are cached.
 */
function createViewSources(run: RunViewSource, isOwned: boolean): RunViewSources & { ruledOut: RuleOut } {
  const namesByScope = new Map<string, TemplateVariables>();
  const gatherNames = (scope: string): TemplateVariables => {
    const known = run.templateVariables(scope);
    // For display only, keep the names of resources that have been removed.
    const values = { ...known.values, ...pastSandboxVariables(run.runState, scope) };
    if (run.runState.mode === 'tabletop')
      return { ...known, values, samples: sampleValues(runbookOf(run.runState.plan, scope)) };
    for (const [name] of listAtStepParams(run.runState, scope)) values[name] ??= `‹${name}›`;
    return { ...known, values };
  };
  const shownNames = (scope: string): TemplateVariables => {
    const names = namesByScope.get(scope) ?? gatherNames(scope);
    namesByScope.set(scope, names);
    return names;
  };
  const describedByScope = new Map<string, TemplateVariables>();
  const describedNames = (scope: string): TemplateVariables => {
    const names = describedByScope.get(scope) ?? withPendingValues(run.runState, scope, shownNames(scope));
    describedByScope.set(scope, names);
    return names;
  };
  const shown = (text: string, scope: string): string =>
    text.includes('{{') ? fillForDisplay(text, shownNames(scope)) : text;
  return {
    now: run.now(),
    alive: isOwned,
    load: (blob) => readBlobText(run.journal.blobs, blob.sha256),
    fill: (step, text) => shown(text, step.plan.scope),
    preview: (step) => preview(run, step, shownNames(step.plan.scope)),
    rows(step) {
      const { block, scope } = step.plan;
      if (step.rowsBegun.length > 0 && !hasHealthActions(block)) return { rows: rowsInJournal(run, step) };
      return rowsOf(block).length === 0 ? {} : { rows: rowsShown(run, step, shownNames(scope), describedNames(scope)) };
    },
    environment: (step) => environmentShown(run, step, shownNames(step.plan.scope)),
    typedSecrets: (step) =>
      findTypedSecrets(run, step).map(
        (name) => runbookOf(run.runState.plan, step.plan.scope).front.secrets?.[name]?.prompt ?? name,
      ),
    ruledOut: createRuleOut(run.runState),
    wanted: (audience) => isWanted(run.runState, audience),
    simulates: (step) => modeRule(run.runState, step).do === 'simulate',
    destroys: (step) => destructiveEffectOfStep(run.runState, step),
    words: ({ plan: { scope } }, assertion) => {
      const words = describeAssertion(Assertion.parse(fillNestedTemplates(assertion, (text) => shown(text, scope))));
      // A numeric bound that has no value still contains its template.
      return run.runState.mode === 'tabletop' ? shown(words, scope) : words;
    },
    params: () => paramsShown(run.runState, shownNames('')),
    commandOutput: (number) => run.commandOutput?.(number) ?? null,
    lastOutput: (step) => run.lastOutputAt(step.plan.path),
    checkpointWords: run.checkpointWords,
  };
}

/** Returns the secrets used by the step that the user typed in. */
export function findTypedSecrets(
  { runState, secrets }: Pick<RunViewSource, 'runState' | 'secrets'>,
  step: StepState,
): string[] {
  const ofPrograms = findStepSecrets(step.plan.block, selectPrograms(runState, step).stages);
  return [...new Set([...ofPrograms, ...findProbeSecrets(runState, step)])].filter(
    (name) => secrets.get(name)?.source === TYPED_BY_PERSON,
  );
}

function preview(run: RunViewSource, step: StepState, names: TemplateVariables): string[][] {
  const { stages } = selectPrograms(run.runState, step);
  return showPrograms(run, step, names, stages);
}

function showPrograms(
  run: RunViewSource,
  step: StepState,
  names: TemplateVariables,
  stages: readonly (readonly string[])[],
): string[][] {
  if (stages.length === 0) return [];
  const files = secretFilePlaceholders(findStepSecrets(step.plan.block, stages), run.secrets);
  return stages.map((argv) =>
    withoutUnsetSshOptions(withoutEmptyOptions(argv, names.values).map((word) => shownText(run, word, names, files))),
  );
}

const PENDING_VALUES = {
  room: 'staging path',
  new: 'temporary name',
  kept: 'name for the previous data',
  loaded: 'temporary name',
  replaced: 'existing database',
  existing: 'existing database',
  version: 'extension version',
  cron: 'whether the dump uses pg_cron',
  options: 'database options',
  accounts: 'accounts of the owner',
  restored: 'folder that the target has restored',
  files: 'number of files',
  attributes: 'whether the files have attributes',
  owners: 'source of the owners',
  main_owner: 'owner in the backup',
  writer: 'owner in production',
  file_access: 'mode and owner in production',
  encoding: 'encoding of the backup',
  form: 'folder or files',
  mode: 'mode in the backup',
  transfer: 'name of the transfer',
  acl_option: 'form of the ACLs',
};

/** A restore only learns these values as it runs, but the operator reads its commands before that. */
function withPendingValues({ order }: RunState, scope: string, names: TemplateVariables): TemplateVariables {
  const values = { ...names.values };
  const requests = order.flatMap(({ plan }) => (plan.scope === scope ? (stageRequestOf(plan.block) ?? []) : []));
  for (const { prefix } of requests)
    for (const [name, label] of Object.entries(PENDING_VALUES)) values[`${prefix}_${name}`] ??= `‹${label}›`;
  return { ...names, values };
}

/** @param described `names`, with a label for each pending value. */
function rowsShown(
  run: RunViewSource,
  whole: StepState,
  names: TemplateVariables,
  described: TemplateVariables,
): RunView['steps'][number]['rows'] {
  const table = tableOf(whole.plan.block);
  // A restore that has succeeded did not need the other actions, such as the extraction of what the target has restored.
  const hasOpened = whole.rowsDone.includes(OPENED_ROW) || physicalFactsOf(whole) !== undefined;
  const hasRestored = whole.state === 'succeeded' && whole.byHand === null && hasOpened;
  return rowStepsOf(whole, names)
    .filter((row) => !isLeftOut(row, names) && (row.isDone || !hasRestored))
    .map(({ name, isDone, step, action }, index) => ({
      name,
      done: isDone,
      values: Object.fromEntries(
        Object.entries(table[index] ?? {}).map(([column, text]) => [column, shownText(run, text, names, {})]),
      ),
      // A health check does its work in its poll.
      commands:
        action?.health_check !== undefined && action.wait_until !== undefined
          ? showPrograms(run, step, described, [action.wait_until.run])
          : preview(run, step, described),
      env: environmentShown(run, step, names),
    }));
}

const loadedCommands = new WeakMap<BlobReference, string[][]>();

function rowsInJournal(run: RunViewSource, { rowsBegun, rowsDone }: StepState): RunView['steps'][number]['rows'] {
  const load = (blob: BlobReference): string[][] =>
    Argv.array().parse(JSON.parse(readBlobText(run.journal.blobs, blob.sha256) ?? '[]'));
  // An action without a command of its own only appears until it has one.
  return rowsBegun
    .map(({ row, commands }) => ({ name: row, commands: loadedCommands.getOrInsertComputed(commands, load) }))
    .filter(({ name, commands }, index, all) => commands.length > 0 || all[index + 1]?.name !== name)
    .map((row) => ({ ...row, done: rowsDone.includes(row.name), values: {}, env: {} }));
}

function environmentShown(
  run: RunViewSource,
  { plan: { block } }: StepState,
  names: TemplateVariables,
): Record<string, string> {
  if (block.kind !== 'run' && block.kind !== 'secret') return {};
  return Object.fromEntries(
    Object.entries(block.env ?? {}).map(([name, value]) => [
      name,
      typeof value === 'string'
        ? shownText(run, value, names, secretFilePlaceholders(findStepSecrets(block, []), run.secrets))
        : secretPlaceholder(value.secret, run.secrets),
    ]),
  );
}

function shownText(
  run: RunViewSource,
  text: string,
  names: TemplateVariables,
  files: Readonly<Record<string, string>>,
): string {
  return run.redactor().text(
    fillForDisplay(
      text.replace(/\{\{(secret_file:[a-z0-9_]+)\}\}/gu, (whole, name: string) => files[name] ?? whole),
      names,
    ),
  );
}
