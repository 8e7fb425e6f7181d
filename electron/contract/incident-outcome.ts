/** Judges how an incident ended. It is only a success if every system is verified, met its objectives and has no warning. */
import type { ClosingAnswers } from './closing.ts';
import { type Assessment, type IncidentSummary, type IncidentSystem, metRpo, metRto } from './incident-summary.ts';
import { describeFailedReboots, mergeNotes, nameSystems } from './incident-open-items.ts';
import { isComplete, isLateWithUpload } from './recovery-time.ts';
import type { RunView } from './run.ts';
import { judgeHealth } from './run/health.ts';
import {
  describeOpenFindings,
  describeOverrides,
  isRecoveryConfirmed,
  judgeResult,
  judgeRun,
  type RunOutcome,
} from './run/outcome.ts';
import { formatResultTitle, type Grade, type RunResult } from './results.ts';

function resultOf({ state, said }: IncidentSystem, run: RunView | undefined): Assessment['result'] {
  if (state === 'down') return 'down';
  if (run?.state === 'succeeded' && judgeRun(run)?.result === 'failure') return 'failed';
  const isConfirmed = run === undefined ? said === 'yes' : isRecoveryConfirmed(run, said);
  return state === 'back' && isConfirmed ? 'recovered' : 'unverified';
}

/** The system's figures can differ from its last run's, because of earlier attempts and the answers given at closing. */
function listWarnings(system: IncidentSystem, run: RunView | undefined): string[] {
  if (run === undefined) return ['The recovery was not started.'];
  const outcome = judgeRun(run);
  return [
    outcome === null && 'The run has not finished.',
    outcome?.result === 'failure' && outcome.summary,
    metRto(system) === false && run.rto.met !== false && 'The RTO was exceeded.',
    metRpo(system) === false && run.rpo.met !== false && 'The RPO was exceeded.',
    ...system.copies.flatMap(({ suspect }) => suspect ?? []),
    ...(outcome?.warnings ?? describeOverrides(run)),
  ].filter((warning) => warning !== false);
}

/** @param run The system's last run. */
export function assessSystem(system: IncidentSystem, run: RunView | undefined): Assessment {
  const result = resultOf(system, run);
  const health = run === undefined ? ({ check: '', state: 'not-run' } as const) : judgeHealth(run);
  const isDisputed = system.said === 'no' || system.said === 'partly';
  const runResult = run === undefined ? null : judgeResult(run);
  return {
    result,
    ...(runResult !== null && { run_result: runResult }),
    is_timed: result === 'recovered' && (run?.coverage === undefined || isComplete(run.coverage)),
    ...(isLateWithUpload(run) && { is_late_with_upload: true }),
    health: isDisputed ? { ...health, state: 'disputed' } : health,
    warnings: [...new Set(listWarnings(system, run))],
    overrides: run === undefined ? [] : describeOverrides(run),
  };
}

const namesOf = (systems: readonly IncidentSystem[]): string => nameSystems(systems.map(({ system }) => system));
const are = (systems: readonly IncidentSystem[]): string =>
  `${namesOf(systems)} ${systems.length === 1 ? 'is' : 'are'}`;

function describePlace({ systems, incident }: IncidentSummary): string {
  if (incident?.is_rehearsal === true) return ' in the sandbox';
  const [target, ...others] = new Set(systems.map(({ site }) => (site?.new === site?.old ? undefined : site?.new)));
  return target === undefined || others.length > 0 ? '' : ` on ${target}`;
}

function describeRecovered(summary: IncidentSummary): string {
  const { systems, incident } = summary;
  const sentences = [`${are(systems)} recovered${describePlace(summary)}.`];
  const late = systems.filter((system) => metRto(system) === false || metRpo(system) === false);
  if (late.length > 0) sentences.push(`${namesOf(late)} missed an objective.`);
  if (incident?.normal?.some(({ kind, is_done }) => kind === 'backup' && !is_done) === true)
    sentences.push('The new site has no verified backup yet.');
  return sentences.join(' ');
}

/** Reports of earlier releases have no assessments, and only list the open findings. */
export function listIncidentWarnings(summary: IncidentSummary): string[] {
  const { systems, attempts } = summary;
  const notes = systems.flatMap(({ system, assessment }) => {
    const texts = assessment?.warnings ?? describeOpenFindings(attempts.findLast((one) => one.system === system) ?? {});
    return texts.map((text) => ({ system, text }));
  });
  return [...describeFailedReboots(summary), ...mergeNotes(notes, systems)];
}

export type IncidentOutcome = Omit<RunOutcome, 'grade'>;

/** A rehearsal of several systems is no better than the worst of their runs. */
function gradeRehearsal({ systems }: IncidentSummary, asRecovery: RunResult): Grade {
  const results = [asRecovery, ...systems.map(({ assessment }) => assessment?.run_result)];
  const isLate = systems.some((system) => metRto(system) === false || metRpo(system) === false);
  if (isLate || results.includes('failed') || results.includes('incomplete')) return 'failed';
  return results.includes('inconclusive') ? 'inconclusive' : 'passed';
}

export function judgeIncident(summary: IncidentSummary): IncidentOutcome {
  const { systems, incident } = summary;
  const warnings = listIncidentWarnings(summary);
  const outcome = (result: RunOutcome['result'], state: RunResult, text: string): IncidentOutcome => {
    const judged = { ok: state === 'complete', warnings };
    const title =
      incident?.is_rehearsal === true
        ? formatResultTitle('Rehearsal', gradeRehearsal(summary, state), judged)
        : formatResultTitle('Recovery', state, judged);
    return { result, title, summary: text, ...judged };
  };
  const { down, failed, unverified } = Object.groupBy(systems, ({ assessment }) => assessment?.result ?? 'unverified');
  if (systems.length === 0) return outcome('failure', 'incomplete', 'The incident has no systems.');
  if (down !== undefined) return outcome('failure', 'incomplete', `${are(down)} not recovered.`);
  const partial = systems.filter(({ not_restored }) => not_restored !== undefined);
  if (partial.length > 0) return outcome('failure', 'incomplete', `${are(partial)} not fully restored.`);
  if (failed !== undefined) return outcome('failure', 'failed', `${namesOf(failed)} did not pass.`);
  if (unverified !== undefined)
    return outcome('warning', 'inconclusive', `${are(unverified)} not verified as fully working.`);
  return outcome(warnings.length > 0 ? 'warning' : 'success', 'complete', describeRecovered(summary));
}

/** A system that is neither verified nor down gets no proposal, so the operator must answer. */
export function proposeStatuses(summary: IncidentSummary): ClosingAnswers['works'] {
  const works: ClosingAnswers['works'] = {};
  const mayBeDown = describeFailedReboots(summary).length > 0;
  for (const { system, assessment } of summary.systems) {
    if (assessment?.result === 'down') works[system] = 'no';
    if (assessment?.result === 'recovered' && !mayBeDown) works[system] = 'yes';
  }
  return works;
}
