/** Determines how much of a real recovery a run carried out. */
import { exampleOfDemo } from '../../../../contract/demo.ts';
import { IS_ISOLATED } from '../../../../contract/rebuild.ts';
import type { RunCoverage } from '../../../../contract/recovery-time.ts';
import { sum } from '../../../../contract/sum.ts';
import type { SentData } from '../../../../contract/transfer-forecast.ts';
import { comparisonOf, type RunState, stepAndCallers, type StepState } from './state.ts';
import {
  actionsOf,
  isRebuild as rebuilds,
  stageRequestOf,
  sendsImagesToCluster,
  capturesOf,
} from '../../../../contract/step.ts';
import {
  healthCheckOf,
  isHealthCheck,
  judgeChecksOfStep,
  listHealthReports,
  listImpliedHealth,
  summariseHealthOf,
} from './health-results.ts';
import { lacksServer, listUnrestored } from './unrestored.ts';
import { purposeOfVerb, SCRIPT_NOUNS } from '../../../../contract/team-scripts.ts';
import { summariseWalk } from './walk.ts';
import { isVeleroPath } from '../../../../contract/velero.ts';
import { FIND_IN_VELERO } from '../../../runbooks/system-file/cluster/velero-actions.ts';

/** A call is represented by its steps. The others take no machine time. */
const NO_WORK: ReadonlySet<string> = new Set(['call', 'approve', 'decide', 'notify']);

/** A person's "Done" does not turn a step that rehearsals leave out into one that has run. */
const hasRun = ({ state, simulated, walked, plan }: StepState): boolean =>
  state === 'succeeded' && !simulated && (walked === null || plan.block.modes?.rehearsal !== 'simulate');
const hasRunAsWritten = (step: StepState): boolean => hasRun(step) && step.byHand === null;

const purposeOf = ({ plan }: StepState) => purposeOfVerb(plan.block.at?.verb);

function isPartOfRecovery(run: RunState, step: StepState): boolean {
  return (
    !NO_WORK.has(step.plan.block.kind) &&
    stepAndCallers(run, step).every(
      ({ offPath, plan: { block } }) => !offPath && block.teardown !== true && (block.modes?.live ?? 'run') === 'run',
    )
  );
}

type StepEnd = Pick<
  StepState,
  'state' | 'attempts' | 'missing' | 'stopped' | 'captures' | 'rowsDone' | 'exitCodes' | 'fault' | 'isLinkLost'
> & {
  plan: Pick<StepState['plan'], 'block'>;
};

/** A streamed backup is opened before it is read. Its store can still fail then, without any rejection by the target. */
function isUnread({ captures, rowsDone, exitCodes, fault, plan: { block } }: StepEnd): boolean {
  const { stage, title = '' } = actionsOf(block).find((action) => action.stage !== undefined) ?? {};
  if (stage === undefined) return false;
  if (!(`${stage.prefix}_copy` in captures)) return true;
  return !rowsDone.includes(title) && exitCodes.length === 0 && fault === null;
}

/**
 * A missing program, a stop, a lost link, an unsuitable target or a backup that cannot be read says nothing about
 * the system. A backup that was read, but that its target rejects, does.
 */
export function showsSystemFault(step: StepEnd): boolean {
  const { state, attempts, missing, stopped, captures, isLinkLost } = step;
  const { block } = step.plan;
  const lacksVelero = isVeleroPath(stageRequestOf(block)?.backup.only) && !step.rowsDone.includes(FIND_IN_VELERO);
  const isOfTarget =
    block.at?.verb === 'check-target' ||
    sendsImagesToCluster(block) ||
    lacksVelero ||
    (IS_ISOLATED in capturesOf(block) && !(IS_ISOLATED in captures));
  const hasBegun = !isOfTarget && !isLinkLost && !isUnread(step);
  return (state === 'failed' || state === 'overridden') && attempts > 0 && missing.length === 0 && !stopped && hasBegun;
}

export const findFaultyStep = (run: RunState, steps = run.order): StepState | undefined =>
  steps.find((step) => (isHealthCheck(run, step) ? judgeChecksOfStep(run, step) === 'failed' : showsSystemFault(step)));

export function measureCoverage(run: RunState): RunCoverage {
  const isDemo = exampleOfDemo(run.plan.snapshot.root.runbook.front.id) !== undefined;
  // A demo has one count of simulated steps, which includes approvals and notifications.
  const counted = run.order.filter((step) => (isDemo ? !step.offPath : isPartOfRecovery(run, step)));
  const healthCheck = counted.findLast((step) => healthCheckOf(run, step) !== undefined);
  const isRebuild = rebuilds({ steps: counted.map(({ plan }) => plan) });
  // An old site that still answers says nothing about the rebuild.
  const ofNewSite = counted.filter(
    ({ plan, state }) => plan.block.at?.verb !== 'check-old-site' || state !== 'overridden',
  );
  // Without a script, a rehearsal does not provision or switch DNS either, so leaving these out does not make it partial.
  const scripts = ofNewSite.filter((step) => step.simulated && purposeOf(step) !== undefined);
  const unrehearsed = scripts.flatMap((step) => purposeOf(step) ?? []).map((purpose) => SCRIPT_NOUNS[purpose]);
  const tested = ofNewSite.filter((step) => !scripts.includes(step));
  const untested = tested.filter((step) => !(isRebuild ? hasRunAsWritten : hasRun)(step)).length;
  const isHealthy = healthCheck !== undefined && hasRunAsWritten(healthCheck);
  const comparison = comparisonOf(run);
  const hasStarted = healthCheck === undefined ? comparison !== undefined : isHealthy;
  const { procedure, definition } = run.plan.snapshot.root.runbook.system ?? {};
  const isRemote = Object.values(run.plan.snapshot.root.runbook.front.scratch ?? {}).some(
    (spec) => spec.kind === 'namespace' || (spec.kind === 'host' && spec.on !== undefined),
  );
  const unrestored = listUnrestored(run);
  const health = summariseHealthOf(run);
  const walk = summariseWalk(run);
  return {
    scope: run.mode === 'live' ? 'live' : scopeOfRehearsal(run, counted, { untested, hasStarted, isRebuild }),
    ...(walk && { walk }),
    untested_steps: untested,
    ...(unrehearsed.length > 0 && { unrehearsed }),
    is_rebuild: isRebuild,
    ...(isRemote ? { is_remote: true } : {}),
    ...(isDemo ? { is_demo: true } : {}),
    snapshot: run.order.findLast(({ captures }) => 'snapshot_id' in captures)?.captures['snapshot_id'] ?? null,
    is_content_verified: isHealthy && healthCheckOf(run, healthCheck) === 'content',
    failed_step: findFaultyStep(run, counted)?.plan.title ?? null,
    ...(unrestored.length > 0 && { not_restored: unrestored }),
    ...(lacksServer(run) && { lacks_server: true }),
    ...(procedure === undefined ? {} : { procedure, depends_on: definition?.depends_on ?? [] }),
    ...(comparison === undefined ? {} : { comparison }),
    ...(health === undefined
      ? {}
      : { health, health_reports: listHealthReports(run), implied_health: listImpliedHealth(run) }),
    ...transfersOf(run),
  };
}

/** The time of a live run includes its upload, so it needs no forecast. */
function transfersOf(run: RunState): Pick<RunCoverage, 'transfer' | 'sent' | 'packing' | 'commands'> {
  const { mode, created, restoredCopies, sentImages, stepCommands } = run;
  const { transfer } = created;
  if (transfer === undefined) return {};
  const data = [...restoredCopies.values()].flatMap(({ sent_bytes: bytes, sent_ms: ms, sent_until: until }) =>
    bytes === undefined || ms === undefined || until === undefined ? [] : { bytes, ms, until: Date.parse(until) },
  );
  const sent = [...data, ...sentImages];
  if (mode === 'live') return { sent };
  const { unpacked } = transfer;
  // A repeated step only counts what was left to send.
  if (unpacked === undefined || run.order.some(({ attempts }) => attempts > 1)) return { sent, transfer };
  const packing = {
    software: ratioOf(sentImages, unpacked.software),
    data: transfer.is_lower_bound ? 1 : ratioOf(data, unpacked.data),
  };
  return { sent, transfer, packing, commands: stepCommands };
}

function ratioOf(sent: readonly SentData[], expected: number): number {
  const bytes = sum(sent.map((one) => one.bytes));
  return bytes === 0 || expected === 0 ? 1 : Number((bytes / expected).toPrecision(3));
}

function scopeOfRehearsal(
  run: RunState,
  steps: readonly StepState[],
  { untested, hasStarted, isRebuild }: { untested: number; hasStarted: boolean; isRebuild: boolean },
): RunCoverage['scope'] {
  const done = steps.filter(hasRun);
  const isRestore = (step: StepState): boolean => step.plan.block.at?.does === 'restore';
  const isPreparation = ({ plan }: StepState): boolean => ['manual', 'secret'].includes(plan.block.kind);
  const isAnswered = run.order.some(({ walked }) => walked !== null);
  const isMeasured = untested === 0 && (hasStarted || done.some(isRestore));
  if (isAnswered && !isMeasured && steps.every((step) => hasRun(step) || step.walked !== null)) return 'attended';
  const isDataOnly = untested > 0 || done.every((step) => isRestore(step) || isPreparation(step));
  if (!hasStarted && done.some(isRestore) && isDataOnly) return 'data';
  const isEmulated = run.plan.snapshot.root.runbook.front.rehearsal_emulates !== undefined;
  return untested > 0 || isEmulated || (isRebuild && !hasStarted) ? 'partial' : 'full';
}
