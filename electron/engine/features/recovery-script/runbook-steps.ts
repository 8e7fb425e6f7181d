/** Translates each step of a runbook into printed steps. */
import { HEALTH_CHECK } from '../../../contract/application.ts';
import { selectChecks } from '../../runbooks/system-file/select-checks.ts';
import { describeExpectation } from '../../../contract/describe-assertion.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Step } from '../../../contract/runbook.ts';
import { actionsOf, stageRequestOf, type StepBlock } from '../../../contract/step.ts';
import { joinWithAnd, toSentence } from '../../../contract/wording.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { TargetError } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { dryRunClaimPods } from '../../platforms/kubernetes/script/claim-pods.ts';
import { addVeleroRestore } from '../../platforms/kubernetes/script/velero-steps.ts';
import { describeProviderRestores } from '../../runbooks/system-file/cluster/provider-snapshots.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { addHealthChecks, PRINT_STATUS } from '../../script-writer/health-check.ts';
import type { Procedure } from '../../script-writer/procedure.ts';
import { ProgramSteps, type SourceStep } from './program-steps.ts';
import { addReview, describeOldSite, rebuildSteps } from './rebuild-steps.ts';
import { addRestore } from './restore-steps.ts';
import {
  NoPrintedCommand,
  StepList,
  inPhase,
  type Phase,
  type PrintedStep,
  printedStep,
} from '../../script-writer/printed-step.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { NOT_READ_ONLY } from '../../../contract/run/command-prompts.ts';

/** These conditions of a rebuild have a fixed value without Blackstart, whose check refuses an occupied target. */
const FIXED_CONDITIONS = new Map([
  ['is_live', true],
  ['snapshot_changed', true],
  ['target_occupied', false],
  ['lacks_baseline', true],
]);

function fixedValueOf(condition: string, { facts: { snapshot } }: Procedure): boolean | undefined {
  // Jobs have no data that a person could log in to and confirm.
  const hasOnlyJobs = snapshot !== null && modelOf(snapshot).hasOnlyJobs === true;
  return condition === 'lacks_baseline' && hasOnlyJobs ? false : FIXED_CONDITIONS.get(condition);
}

/** The standard steps of a rebuild divide it into phases. Any other step stays between its neighbours. */
function phaseOf({ isRebuild, runbook: { steps } }: Procedure, step: Step): Phase {
  if (!isRebuild) return 'restore';
  const at = steps.indexOf(step);
  const indexOf = (name: string): number =>
    steps.findLastIndex(({ id, block }) => id === name || block.at?.verb === name);
  const isAfter = (name: string): boolean => indexOf(name) !== -1 && at > indexOf(name);
  if (at <= indexOf('check-target')) return 'check';
  if (at <= indexOf('fence')) return 'fence';
  if (at === indexOf('check-old-site') && at === indexOf('fence') + 1) return 'probe';
  if (at === indexOf('update-system-file') || isAfter('update-system-file') || isAfter('cutover')) return 'release';
  if (at === indexOf('hand-over') || isAfter('hand-over')) return 'cutover';
  return isAfter('start') ? 'verify' : 'restore';
}

/** The script asks for these confirmations once, for all its systems. */
const isSharedConfirmation = ({ isRebuild }: Procedure, { id, block }: Step): boolean =>
  isRebuild &&
  block.kind === 'manual' &&
  block.checklist === undefined &&
  (['fence', 'cutover'].includes(id) || ['snapshot_changed', 'lacks_baseline'].includes(block.when ?? ''));

/** The commands of a standard step fail unless they have worked. */
function isSelfChecking({ written }: Step): boolean {
  return written?.kind === 'rebuild' || (written?.kind === 'restore' && (written.verify ?? []).length === 0);
}

export function stepsOf(procedure: Procedure, step: Step): PrintedStep[] {
  const usual = translate(procedure, step, false);
  const backup = usual[0]?.backup;
  const ofCopy =
    backup === undefined
      ? []
      : translate(procedure, step, true).map((one) => ({ ...one, backup: { ...backup, isCopy: true } }));
  const isEmpty = ({ prose, text, commands }: PrintedStep): boolean =>
    prose.length + text.length + commands.length === 0;
  if (isSharedConfirmation(procedure, step) && usual.every(isEmpty)) return [];
  return inPhase(phaseOf(procedure, step), [...usual, ...ofCopy]);
}

function supervisionOf(
  procedure: Procedure,
  step: Step,
  hasRules: boolean,
): Pick<PrintedStep, 'isManual' | 'isJudged'> {
  const isJudged = !isSelfChecking(step) && !isSharedConfirmation(procedure, step);
  return { isJudged, isManual: isJudged || hasRules || !procedure.isRebuild };
}

function translate(procedure: Procedure, step: Step, isCopy: boolean): PrintedStep[] {
  const { block, written } = step;
  const { values, resolver, isRebuild } = procedure;
  const fixed = isRebuild ? fixedValueOf(block.when ?? '', procedure) : undefined;
  if (fixed === false || ['skip', 'simulate'].includes(block.modes?.live ?? '')) return [];
  const title = values.show(step.title);
  const isLocal =
    block.at === undefined || block.kind === 'manual' || resolver.place(block.at.name).definition === 'laptop';
  const where = isLocal ? null : procedure.describe(resolver.place(block.at?.name ?? ''));
  const text = [
    ...(block.when === undefined || fixed === true ? [] : [`Only if this holds: ${values.showCondition(block.when)}`]),
    ...describeRules(procedure, block),
  ];
  const head = { where, prose: values.show(step.prose), ...supervisionOf(procedure, step, text.length > 0) };
  try {
    const list = new StepList(title, { ...head, text: [...text] });
    if (written?.kind === 'rebuild') return rebuildSteps(procedure, list, step, written.do);
    for (const { name, meaning, example } of values.blanksOf(block)) list.ask(name, meaning, example);
    dryRunClaimPods(procedure, list, step);
    if (isRebuild) addSiteFacts(procedure, list, step);
    if (!isSharedConfirmation(procedure, step)) addWork(procedure, list, step, isCopy);
    return list.steps;
  } catch (thrown) {
    // A name in a snapshot or a target can make a command impossible, which must not prevent the rest of the plan.
    const isKnown =
      thrown instanceof NoPrintedCommand || thrown instanceof EngineError || thrown instanceof TargetError;
    if (!isKnown) throw thrown;
    const why = thrown instanceof NoPrintedCommand ? thrown.message : `This step has no command. ${thrown.message}`;
    return [printedStep(title, { ...head, text: [...text, why], isGap: true })];
  }
}

function addSiteFacts(procedure: Procedure, list: StepList, step: Step): void {
  if (step.id === 'provider-snapshot')
    list.say(
      ...describeProviderRestores(procedure.system?.snapshot),
      'Then log in, and check that its tables have rows.',
    );
  if (step.block.when === 'snapshot_changed') addReview(procedure, list);
  if (step.id === 'fence') list.say(...describeOldSite(procedure));
}

const titleOf = ({ runbook, values }: Procedure, id: string): string =>
  `“${values.show(runbook.steps.find((step) => step.id === id)?.title ?? id)}”`;

function describeRules(procedure: Procedure, block: StepBlock): string[] {
  const { role, point_of_no_return: isFinal, teardown, on_fail: onFail } = block;
  const approval = block.kind === 'approve' ? block : block.approve;
  return [
    ...(role === undefined ? [] : [`Role: ${role}.`]),
    ...(approval === undefined
      ? []
      : [`Get the approval of ${approval.quorum} of these first: ${approval.by.join(', ')}.`]),
    ...(isFinal === true ? ['POINT OF NO RETURN: check the target before you run this.'] : []),
    ...(isFinal !== true && block.confirm_first === true ? [NOT_READ_ONLY] : []),
    ...(teardown === true ? ['Do this even if an earlier step has failed.'] : []),
    ...(onFail?.goto === undefined ? [] : [`If it fails, continue at ${titleOf(procedure, onFail.goto)}.`]),
  ];
}

const describeRdsActions = ({ values }: Procedure, block: Step['block']): string[] =>
  actionsOf(block).flatMap(({ rds, by_hand: text = '' }) => (rds === undefined ? [] : values.show(text)));

function addWork(procedure: Procedure, list: StepList, { block, written }: Step, isCopy: boolean): void {
  const step: SourceStep = written ?? block;
  const programs = new ProgramSteps(procedure, list, step);
  const request = stageRequestOf(block);
  const only = request?.backup.only;
  if (step.kind === 'restore' && isVeleroPath(only)) addVeleroRestore(procedure, list, step.on, only);
  else if (step.kind === 'restore' && request !== undefined) addRestore(procedure, list, step, { request, isCopy });
  else if (step.kind === 'stop' || step.kind === 'start') programs.addStopOrStart(step);
  else if (step.kind === 'check') addCheck(procedure, list, programs, step);
  else list.say(...describeManual(procedure, step), ...describeRdsActions(procedure, block));
  programs.addCommands();
  const { alternate, undo, capture = {} } = step;
  if (alternate !== undefined) {
    const { when_dead: down, manual, run, step: other = '' } = alternate;
    const instead =
      run === undefined
        ? toSentence(manual === undefined ? `Follow ${titleOf(procedure, other)}` : procedure.values.show(manual))
        : `Run: ${programs.lineOf(run)}`;
    list.say(`If ${down.join(' or ')} is down, do this instead. ${instead}`);
  }
  const undoneOn = written?.undo?.on;
  if (undo !== undefined && Object.keys(capture).length === 0)
    list.say(`To undo it, run: ${programs.lineOf(undo.run, undoneOn)}`);
  const used = valuesFilledInto(procedure.runbook.steps.map((one) => one.written ?? one.block));
  for (const [name, { json, regex }] of Object.entries(capture)) {
    const part =
      json === undefined ? (regex === undefined ? '' : `the match of /${regex}/ in `) : `the field ${json} of `;
    const isTested = procedure.runbook.steps.some((one) => one.block.when?.split(/\W+/u).includes(name));
    if (used.includes(name) || isTested) list.ask(name, `${part}the output`);
  }
  if (step.kind === 'decide') list.ask(step.as, `your choice: ${Object.keys(step.options).join(' or ')}`);
}

function addCheck(
  procedure: Procedure,
  list: StepList,
  programs: ProgramSteps,
  { check, ...step }: Extract<SourceStep, { kind: 'check' }>,
): void {
  const { runbook, system, values } = procedure;
  const direct = selectChecks(system, 'checks' in step ? step.checks : undefined);
  if (check === HEALTH_CHECK && direct.length > 0) return addHealthChecks(procedure, list, direct);
  const named = runbook.checks.find(({ id }) => id === check);
  const probe = typeof check === 'string' ? (named?.written ?? named?.block) : check;
  if (probe?.kind === 'command') {
    list.run(programs.lineOf(probe.run, 'on' in probe && typeof probe.on === 'string' ? probe.on : undefined));
    const expected = probe.verify.flatMap((one) => ('run' in one || 'sql' in one ? [] : describeExpectation(one)));
    if (expected.length > 0) list.expect(toSentence(values.show(expected.join(', and '))));
  } else if (probe?.kind === 'http') {
    list.run(procedure.line(['curl', '-gsS', ...PRINT_STATUS, values.fill(probe.url)])).expect(`${probe.status}.`);
  } else if (probe?.kind === 'attest') list.say(`Confirm: ${values.show(probe.statement)}`);
  else {
    const what = named === undefined ? '' : `: ${values.show(named.block.title)}`;
    list.say(toSentence(`Only Blackstart can run this check. Verify it manually${what}`));
  }
}

function describeManual(procedure: Procedure, step: SourceStep): string[] {
  const show = (text: string): string => procedure.values.show(text);
  switch (step.kind) {
    case 'manual':
      return [
        ...(step.checklist ?? []).map(show),
        `Confirm: ${show(step.confirm.replace(/:? \{\{operator_\w+\}\}$/u, '.'))}`,
      ];
    case 'decide':
      return [
        show(step.question),
        ...Object.entries(step.options).map(
          ([id, { label, goto }]) =>
            `${id}: ${toSentence(show(label))}${goto === undefined ? '' : ` Continue at ${titleOf(procedure, goto)}.`}`,
        ),
      ];
    case 'wait':
      return step.for === undefined ? [] : [`Wait for ${step.for}.`];
    case 'notify': {
      const audience = procedure.runbook.audiences.find(({ id }) => id === step.audience);
      return [
        `Notify ${audience?.title ?? step.audience}.`,
        ...(step.template === undefined ? [] : [show(step.template)]),
      ];
    }
    case 'call': {
      const params = Object.entries(step.params ?? {}).map(([name, value]) => `${name} = ${show(value)}`);
      const given = params.length === 0 ? '' : `, with ${joinWithAnd(params)}`;
      return [
        `In another terminal, run the recovery script that has the runbook ${step.runbook}, with that argument${given}.`,
      ];
    }
    case 'secret':
      if (step.run === undefined) procedure.values.secretFile(step.secret);
      return step.run === undefined ? [`The secret is in the file "$RAM"/${step.secret}, from the first stage.`] : [];
    default:
      return [];
  }
}
