/** Judges how an incident ended. It is only a success if every system is verified, met its objectives and has no warning. */
import type { ClosingAnswers } from './closing.ts';
import { type Assessment, type IncidentSummary, type IncidentSystem, metRpo, metRto } from './incident-summary.ts';
import { describeFailedReboots, mergeNotes, nameSystems } from './incident-open-items.ts';
import { isComplete, isLateWithUpload } from './recovery-time.ts';
import type { RunView } from './run.ts';
import { judgeHealth } from './run/health.ts';
import { findEndStater } from './run/recovery-end.ts';
import { conclude, type Flaw, type Judgement } from './run/conclusion.ts';
import { describeOpenFindings, describeOverrides, isRecoveryConfirmed, judgeRun } from './run/outcome.ts';

function resultOf(
  { state, said }: IncidentSystem,
  run: RunView | undefined,
  outcome: Judgement | null,
): Assessment['result'] {
  if (state === 'down') return 'down';
  if (outcome?.flaws.includes('incomplete') === true) return 'failed';
  const isConfirmed = run === undefined ? said === 'yes' : isRecoveryConfirmed(run, said);
  return state === 'back' && isConfirmed ? 'recovered' : 'unverified';
}

/** The system's figures can differ from its last run's, because of earlier attempts and the answers given at closing. */
function listWarnings(system: IncidentSystem, run: RunView | undefined, outcome: Judgement | null): string[] {
  if (run === undefined) return ['The recovery was not started.'];
  return [
    outcome === null && 'The run has not finished.',
    outcome?.flaws.some((flaw) => flaw === 'aborted' || flaw === 'incomplete') === true && outcome.summary,
    metRto(system) === false && run.rto.met !== false && 'The RTO was exceeded.',
    metRpo(system) === false && run.rpo.met !== false && 'The RPO was exceeded.',
    ...system.copies.flatMap(({ suspect }) => suspect ?? []),
    ...(outcome?.warnings ?? describeOverrides(run)),
  ].filter((warning) => warning !== false);
}

/** @param run The system's last run. */
export function assessSystem(system: IncidentSystem, run: RunView | undefined): Assessment {
  const outcome = run === undefined ? null : judgeRun(run);
  const result = resultOf(system, run, outcome);
  const health = run === undefined ? ({ check: '', state: 'not-run' } as const) : judgeHealth(run);
  const isStated = run !== undefined && findEndStater(run) !== undefined;
  const isDisputed = system.said === 'no' || system.said === 'partly';
  return {
    result,
    ...(outcome !== null && { run_result: outcome.verdict, flaws: outcome.flaws }),
    is_timed: result === 'recovered' && (run?.coverage === undefined || isComplete(run.coverage)) && !isStated,
    ...(isLateWithUpload(run) && { is_late_with_upload: true }),
    health: isDisputed ? { ...health, state: 'disputed' } : health,
    warnings: [...new Set(listWarnings(system, run, outcome))],
    overrides: run === undefined ? [] : describeOverrides(run),
  };
}

const namesOf = (systems: readonly IncidentSystem[]): string => nameSystems(systems.map(({ system }) => system));
const are = (systems: readonly IncidentSystem[]): string =>
  `${namesOf(systems)} ${systems.length === 1 ? 'is' : 'are'}`;

const hasMissedObjective = (system: IncidentSystem): boolean => metRto(system) === false || metRpo(system) === false;

function describePlace({ systems, incident }: IncidentSummary): string {
  if (incident?.is_rehearsal === true) return ' in the sandbox';
  const [target, ...others] = new Set(systems.map(({ site }) => (site?.new === site?.old ? undefined : site?.new)));
  return target === undefined || others.length > 0 ? '' : ` on ${target}`;
}

function describeRecovered(summary: IncidentSummary): string {
  const { systems, incident } = summary;
  const sentences = [`${are(systems)} recovered${describePlace(summary)}.`];
  const late = systems.filter(hasMissedObjective);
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

/** A run that was aborted after it had restored the service is only a warning. Earlier reports have no flaws. */
function listFlaws(system: IncidentSystem): (Flaw | false)[] {
  const { result = 'unverified', run_result: ofRun, flaws = [] } = system.assessment ?? {};
  return [
    (result === 'down' || result === 'failed' || system.not_restored !== undefined) && 'incomplete',
    result === 'unverified' && 'unverified',
    (hasMissedObjective(system) || ofRun === 'failed') && 'missed-objective',
    ofRun === 'inconclusive' && 'unmeasured',
    ...flaws.filter((flaw) => flaw !== 'aborted'),
  ];
}

function describeEnd(summary: IncidentSummary): string {
  const { systems } = summary;
  const { down, failed, unverified } = Object.groupBy(systems, ({ assessment }) => assessment?.result ?? 'unverified');
  if (systems.length === 0) return 'The incident has no systems.';
  if (down !== undefined) return `${are(down)} not recovered.`;
  const partial = systems.filter(({ not_restored }) => not_restored !== undefined);
  if (partial.length > 0) return `${are(partial)} not fully restored.`;
  if (failed !== undefined) return `${namesOf(failed)} did not pass.`;
  return unverified === undefined ? describeRecovered(summary) : `${are(unverified)} not verified as fully working.`;
}

/** An incident is no better than the worst of its systems. */
export function judgeIncident(summary: IncidentSummary): Judgement {
  const { systems, incident } = summary;
  return conclude({
    subject: incident?.is_rehearsal === true ? 'Rehearsal' : 'Recovery',
    flaws: systems.length === 0 ? ['incomplete'] : systems.flatMap(listFlaws),
    summary: describeEnd(summary),
    warnings: listIncidentWarnings(summary),
  });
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
