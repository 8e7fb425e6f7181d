/**
 * Derives the results of a run's health checks from its steps. Every judgement of a run's health reads these results,
 * so a step that was overridden, skipped or completed manually cannot hide one.
 */
import {
  addSummaries,
  HealthReport,
  type HealthRow,
  type HealthSummary,
  hasOpenChecks,
  judgeChecks,
  type OpenResult,
  summariseHealth,
} from '../../../../contract/health-results.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import { runbookOf } from './plan.ts';
import { type RunState, paramsInScope, type StepState } from './state.ts';
import { actionsOf } from '../../../../contract/step.ts';

export function healthCheckOf(run: RunState, { plan }: StepState): 'content' | 'status' | undefined {
  return runbookOf(run.plan, plan.scope).steps.find(({ id }) => id === plan.block.id)?.health_check;
}

export function isHealthCheck(run: RunState, step: StepState): boolean {
  const { is_health_check: isDeclared = false, at } = step.plan.block;
  return isDeclared || at?.verb === 'client-checks' || healthCheckOf(run, step) !== undefined;
}

type Result = Pick<HealthRow, 'result' | 'detail'>;

const PASSED: Result = { result: 'passed', detail: '' };
const FAILED: Result = { result: 'failed', detail: 'The system did not pass the check. See the output of the step.' };
const NOT_RUN: Result = { result: 'skipped', detail: 'The rehearsal did not run this step.' };
const NO_RESULT: Result = { result: 'unknown', detail: 'The step ended without a result.' };
const SKIPPED: Result = { result: 'unknown', detail: 'The step was skipped.' };
const UNSEEN: Result = { result: 'unknown', detail: 'It was completed manually, and Blackstart has not seen it pass.' };

/** Returns what the end of a step says about its checks, or null if it has not ended. */
function judgeEnd(step: StepState): Result | null {
  const { state, byHand, pasted, walked, plan } = step;
  const unless = (otherwise: Result): Result => (step.hasFailed || walked?.answer === 'failed' ? FAILED : otherwise);
  switch (state) {
    case 'succeeded':
      if (step.simulated) return NOT_RUN;
      // A person's word is all that a manual check asks for. It cannot replace a command.
      return byHand === null || pasted !== null || plan.block.kind === 'manual' ? PASSED : unless(UNSEEN);
    case 'skipped':
      return step.isSkippedByPerson ? unless(SKIPPED) : NOT_RUN;
    case 'failed':
    case 'overridden':
      return unless(NO_RESULT);
    case 'unknown':
      return step.abandonedByGoto ? NO_RESULT : null;
    case 'not_executed':
      return step.bypassed ? SKIPPED : null;
    case 'pending':
    case 'waiting':
    case 'running':
    case 'deferred':
      return null;
  }
}

/** A check that was left for a fallback does not count once a later check has passed. */
function isReplaced(run: RunState, step: StepState): boolean {
  if (!step.abandonedByGoto && !step.bypassed) return false;
  return run.order.slice(step.plan.index + 1).some((later) => isHealthCheck(run, later) && judgeEnd(later) === PASSED);
}

/** Derives the rows that a step has not recorded, so that no check is missing from the results. */
function listImpliedRows(run: RunState, step: StepState, recorded: HealthSummary | undefined): HealthRow[] {
  const end = judgeEnd(step);
  if (end === null) return [];
  const { block, title: ofStep, scope } = step.plan;
  const implied = ('implied_checks' in block ? block.implied_checks : undefined) ?? [];
  const ofActions = recorded === undefined ? actionsOf(block).flatMap(({ health_check: check }) => check ?? []) : [];
  const own = [...ofActions, ...implied.filter(({ skipped }) => skipped === undefined)].map(({ title }) => title);
  const toRow = (title: string, result: Result): HealthRow => {
    const params = paramsInScope(run, scope);
    const name = title.replace(/\{\{(\w+)\}\}/gu, (_whole, param: string) => params[param] ?? `‹${param}›`);
    return { check: name, name, origin: 'user', ...result };
  };
  const isOpen = end !== PASSED && end !== NOT_RUN;
  const isListed = isOpen || (run.mode === 'rehearsal' && block.at?.verb === undefined);
  const lacksRow = isOpen && own.length === 0 && isHealthCheck(run, step) && !hasOpenChecks(recorded);
  const rows = [...new Set(lacksRow ? [ofStep] : own)].map((title) => toRow(title, end));
  const leftOut = implied.flatMap(({ title, skipped }) =>
    skipped === undefined ? [] : toRow(title, { result: 'skipped', detail: skipped }),
  );
  return isListed ? [...rows, ...leftOut] : [];
}

/** A step that is repeated, or that a new target has reset, no longer has its results. */
function resultsOfStep(run: RunState, step: StepState) {
  const { state, offPath, plan } = step;
  if (run.mode === 'tabletop' || state === 'pending' || state === 'running' || offPath || isReplaced(run, step))
    return { reports: [], implied: [], summaries: [] };
  const recorded = run.healthChecked?.[plan.path];
  const implied = listImpliedRows(run, step, recorded?.summary);
  return {
    reports: recorded === undefined ? [] : [recorded.report],
    implied,
    summaries: [recorded?.summary ?? [], implied.length === 0 ? [] : summariseHealth(implied)].flat(),
  };
}

/** Returns undefined if none of the steps has a result. */
export function summariseHealthOf(run: RunState, steps = run.order): HealthSummary | undefined {
  const summaries = steps.flatMap((step) => resultsOfStep(run, step).summaries);
  return summaries.length === 0 ? undefined : summaries.reduce(addSummaries);
}

export const judgeChecksOfStep = (run: RunState, step: StepState): OpenResult | undefined =>
  judgeChecks(summariseHealthOf(run, [step]));

export const listHealthReports = (run: RunState): BlobReference[] =>
  run.order.flatMap((step) => resultsOfStep(run, step).reports);

export const listImpliedHealth = (run: RunState): HealthRow[] =>
  run.order.flatMap((step) => resultsOfStep(run, step).implied);

export function loadHealthReport(
  blobs: readonly BlobReference[],
  implied: readonly HealthRow[],
  load: (blob: BlobReference) => string | null,
): HealthReport | undefined {
  const texts = blobs.flatMap((blob) => load(blob) ?? []);
  const reports = texts.map((text) => HealthReport.parse(JSON.parse(text)));
  if (reports.length === 0 && implied.length === 0) return undefined;
  return { ...reports.at(-1), rows: [...reports.flatMap(({ rows }) => rows), ...implied] };
}
