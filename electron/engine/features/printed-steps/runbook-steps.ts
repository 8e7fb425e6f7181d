/** Translates each step of a runbook into printed steps. */
import { HEALTH_CHECK } from '../../../contract/application.ts';
import { describeExpectation } from '../../../contract/describe-assertion.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Step } from '../../../contract/runbook.ts';
import { stageRequestOf, type StepBlock } from '../../../contract/step.ts';
import { joinWithAnd, toSentence } from '../../../contract/wording.ts';
import { valuesFilledInto } from '../../runbooks/format/template.ts';
import { TargetError } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { dryRunClaimPods } from './platforms/kubernetes/claim-pods.ts';
import { addVeleroRestore } from './platforms/kubernetes/velero-steps.ts';
import { describeProviderRestores } from '../../runbooks/system-file/platforms/kubernetes/provider-snapshots.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { addHealthCheck, PRINT_STATUS } from './health-check.ts';
import type { Procedure } from './procedure.ts';
import { ProgramSteps, type SourceStep } from './program-steps.ts';
import { addReview, describeOldSite, rebuildSteps } from './rebuild-steps.ts';
import { addRestore } from './restore-steps.ts';
import {
  followRunbook,
  NoPrintedCommand,
  POINT_OF_NO_RETURN,
  StepList,
  type PrintedStep,
  printedStep,
} from './printed-step.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';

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

export function stepsOf(procedure: Procedure, step: Step): PrintedStep[] {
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
  const head = { where, prose: values.show(step.prose) };
  try {
    const list = new StepList(title, { ...head, text: [...text] });
    if (written?.kind === 'rebuild') return rebuildSteps(procedure, list, step, written.do);
    dryRunClaimPods(procedure, list, step);
    if (isRebuild) addSiteFacts(procedure, list, step);
    if (isRebuild && block.when === 'snapshot_changed') addReview(procedure, list);
    else addWork(procedure, list, step);
    return list.steps;
  } catch (thrown) {
    // A name in a snapshot or a target can make a command impossible, which must not prevent the rest of the plan.
    const isKnown =
      thrown instanceof NoPrintedCommand || thrown instanceof EngineError || thrown instanceof TargetError;
    if (!isKnown) throw thrown;
    // Its commands are dropped, so a later step cannot rely on what they unpack.
    procedure.unpacked.clear();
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
    ...(isFinal === true ? [POINT_OF_NO_RETURN] : []),
    ...(teardown === true ? ['Do this even if an earlier step has failed.'] : []),
    ...(onFail?.goto === undefined ? [] : [`If it fails, continue at ${titleOf(procedure, onFail.goto)}.`]),
  ];
}

function addWork(procedure: Procedure, list: StepList, { block, written }: Step): void {
  const step: SourceStep = written ?? block;
  const programs = new ProgramSteps(procedure, list, step);
  const request = stageRequestOf(block);
  const only = request?.backup.only;
  if (step.kind === 'restore' && isVeleroPath(only)) addVeleroRestore(procedure, list, step.on, only);
  else if (step.kind === 'restore' && request !== undefined) addRestore(procedure, list, step, request);
  else if (step.kind === 'stop' || step.kind === 'start') programs.addStopOrStart(step);
  else if (step.kind === 'check') addCheck(procedure, list, programs, step);
  else list.say(...describeManual(procedure, step));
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
  { check }: Extract<SourceStep, { kind: 'check' }>,
): void {
  const { runbook, system, values } = procedure;
  if (check === HEALTH_CHECK && system?.works !== undefined) return addHealthCheck(procedure, list, system.works);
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
        `${followRunbook(step.runbook)}${given}. Then repeat “Load the shell functions” of this runbook, if it has that step, and continue here.`,
      ];
    }
    case 'secret':
      if (step.run === undefined) procedure.values.secretFile(step.secret);
      return step.run === undefined ? [`The secret is in the file "$RAM"/${step.secret}, from the first stage.`] : [];
    default:
      return [];
  }
}
