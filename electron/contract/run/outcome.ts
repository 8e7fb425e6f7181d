/** Finds the flaws of a finished run. A run is only a plain success if nothing deviated from the runbook. */
import type { HealthCheckAnswer } from '../closing.ts';
import { describeLateBackup } from '../restore-points.ts';
import { exampleOfDemo } from '../demo.ts';
import type { RunView, StepView } from '../run.ts';
import { formatDuration, pluralize, systemName, toSentence, shorten } from '../wording.ts';
import {
  formatRecoveryTime,
  hasFailedComparison,
  recoveryTimeOf,
  type RunCoverage,
  describeLinkCondition,
  secondsOverRto,
  describeUnrestored,
  hasUnrestored,
} from '../recovery-time.ts';
import { describeComparisons, nameOpenDifferences } from '../comparison-view.ts';
import { findingsFor } from '../findings.ts';
import type { ProductionComparison } from '../production-comparison.ts';
import { findEndStater } from './recovery-end.ts';
import { conclude, type Flaw, type Judgement } from './conclusion.ts';
import { describeOpenChecks, judgeChecks } from '../health-results.ts';

const DEVIATION_LABELS = {
  failed: 'failed',
  unknown: 'had an unknown outcome',
  overridden: 'overridden',
  manual: 'completed manually',
  skipped: 'skipped',
  simulated: 'simulated',
  talked: 'only talked through',
  impossible: 'not possible',
  substituted: 'run with a substitute command',
  'not-run': 'not run',
} as const;
type Deviation = keyof typeof DEVIATION_LABELS;

/** Returns null if a step ran as written or is on a branch that was not taken. Only meaningful once it has ended. */
export function deviationOf({ state, simulated, by_hand, substituted, off_path, walked }: StepView): Deviation | null {
  if (off_path === true) return null;
  if (walked?.answer === 'talked') return 'talked';
  if (walked?.answer === 'failed') return 'impossible';
  switch (state) {
    case 'succeeded':
      if (simulated) return 'simulated';
      return by_hand === true ? 'manual' : substituted === true ? 'substituted' : null;
    case 'failed':
    case 'unknown':
    case 'overridden':
    case 'skipped':
      return state;
    default:
      return 'not-run';
  }
}

/** Returns the steps on the branch that was taken. A call that went as written is represented by its child steps. */
export function countedSteps({ steps }: Pick<RunView, 'steps'>): StepView[] {
  const taken = steps.filter(({ off_path }) => off_path !== true);
  return taken.filter((step) => {
    const children = step.kind === 'call' ? taken.filter(({ id }) => id.startsWith(`${step.id}/`)) : [];
    return children.length === 0 || (deviationOf(step) !== null && children.every((one) => deviationOf(one) === null));
  });
}

/** The RTO clock also stops at a simulated step, and at the end of a run whose health check was skipped. */
export function isServiceRecovered({
  steps,
  state,
  rto,
  coverage,
}: Pick<RunView, 'steps' | 'state' | 'rto' | 'coverage'>): boolean {
  if (coverage?.lacks_server === true) return false;
  const restoring = steps.filter(({ restores_service, off_path }) => restores_service === true && off_path !== true);
  if (restoring.length > 0) return restoring.some((step) => hasStepRun(step) || deviationOf(step) === 'talked');
  return state === 'succeeded' && rto.achieved_s !== null && !steps.some(isGap);
}

/** If the runbook names no decisive step, any step that does work can be the one. */
function isGap(step: StepView): boolean {
  const deviation = deviationOf(step);
  if (step.kind === 'notify' || (step.kind === 'approve' && deviation === 'simulated')) return false;
  return deviation !== null && deviation !== 'manual' && deviation !== 'substituted' && deviation !== 'talked';
}

/** A step that was skipped or left after an attempt has failed as well. */
function hasStepFailed(step: StepView): boolean {
  const deviation = deviationOf(step);
  if (deviation === 'impossible') return true;
  return deviation === 'overridden' || deviation === 'failed' || (deviation === 'skipped' && step.attempts > 0);
}

const hasStepRun = ({ state, simulated }: StepView): boolean => state === 'succeeded' && !simulated;

/** A failure that led to a fallback does not count if the fallback has passed. */
function findFailedStep({ steps }: RunView, isWanted: (step: StepView) => boolean): StepView | undefined {
  const wanted = steps.filter(isWanted);
  const isRepeated = (index: number): boolean => wanted.slice(index + 1).some(hasStepRun);
  return wanted.find((step, index) => hasStepFailed(step) && !(step.state === 'failed' && isRepeated(index)));
}

/** A live rebuild can reach its cutover although its health check or its comparison with production has failed. */
function describeFailedCheck(view: RunView): string | null {
  const { health, comparison } = view.coverage ?? {};
  if (judgeChecks(health) === 'failed') return describeOpenChecks(health);
  const failed =
    findFailedStep(view, ({ verb }) => verb === 'compare') ??
    findFailedStep(view, (step) => step.restores_service === true && step.check_result === undefined);
  if (failed !== undefined) return `“${failed.title}” did not pass.`;
  return comparison?.has_failed === true ? 'The comparison with production failed.' : null;
}

const hasFailedCheck = (view: RunView): boolean => describeFailedCheck(view) !== null;

/** A service can answer although its restore was only simulated, or although nobody has checked it. */
function describeOmittedStep({ steps, coverage }: RunView): string | null {
  const taken = steps.filter(({ off_path }) => off_path !== true);
  const omitted = taken.find((step) =>
    step.is_restore === true ? step.simulated : step.verb === 'compare' && step.by_person === true,
  );
  return omitted === undefined ? describeOpenChecks(coverage?.health) : `“${omitted.title}” did not run.`;
}

export const isRecoveryVerified = (view: RunView): boolean =>
  isServiceRecovered(view) &&
  !hasFailedCheck(view) &&
  describeOmittedStep(view) === null &&
  !hasUnrestored(view.coverage);

/** At the closing, the operator can dispute a recovery or confirm what no step has checked, but not undo a failed check. */
export function isRecoveryConfirmed(view: RunView, said: HealthCheckAnswer | null): boolean {
  return said === null ? isRecoveryVerified(view) : said === 'yes' && !hasFailedCheck(view);
}

export const DATA_NOT_VERIFIED =
  'The restored data was not verified: not everything was compared with production, and no health check found its content.';

/** The step that compares always succeeds. In a live recovery without a baseline, the operator checks the data instead. */
export function isDataUnverified(coverage: RunCoverage | undefined): boolean {
  if (coverage?.comparison === undefined || coverage.is_content_verified) return false;
  const { uncompared, has_baseline: hasBaseline } = coverage.comparison;
  return uncompared.length > 0 && (hasBaseline || coverage.scope !== 'live');
}

/** Returns the services to show as down. A recovery replaces what its runbook lists as lost, and nothing else. */
export function servicesStillDown(view: RunView): string[] {
  if (view.mode !== 'live' && view.finished_at !== null) return [];
  return isServiceRecovered(view) ? view.dead.filter((name) => view.lost?.includes(name) !== true) : view.dead;
}

const isLossUnknown = ({ rpo }: RunView): boolean =>
  rpo.target_s !== null && rpo.achieved_s === null && rpo.has_no_data !== true;

function describeStatements(view: RunView): string[] {
  const staters = { 'recovery time': findEndStater(view), 'data loss': view.rpo.stated_by };
  return Object.entries(staters).flatMap(([figure, by]) =>
    by === undefined ? [] : `The ${figure} is as stated by ${by}, and was not measured.`,
  );
}

/** The whole result of an attended rehearsal rests on people, which its title says. */
const restsOnStatement = (view: RunView): boolean =>
  view.coverage?.scope !== 'attended' &&
  ((view.rpo.target_s !== null && view.rpo.stated_by !== undefined) ||
    (view.rto.target_s !== null && findEndStater(view) !== undefined));

export function objectiveWarnings(view: RunView): string[] {
  const { rto, rpo, wrong_clock: wrongClock } = view;
  const link = describeLinkCondition(recoveryTimeOf(view));
  const excess = ({ achieved_s, target_s }: RunView['rto']): string =>
    formatDuration(Math.ceil((achieved_s ?? 0) - (target_s ?? 0)));
  return [
    wrongClock !== undefined && wrongClock,
    ...describeStatements(view),
    rto.met === false &&
      `The recovery time exceeded the RTO by ${formatDuration(Math.ceil(secondsOverRto(view)))}${link}.`,
    rpo.met === false && `The data loss exceeded the RPO by ${excess(rpo)}.`,
    rpo.has_late_copy === true
      ? describeLateBackup(rpo.has_future_copy).warning
      : isLossUnknown(view) && !hasUnrestored(view.coverage) && 'The data loss was not measured.',
  ].filter((warning) => warning !== false);
}

const MAX_REASON_LENGTH = 300;

const briefly = (text: string): string => shorten(toSentence(text), MAX_REASON_LENGTH);

/** Says of each overridden step why it had failed, and why the operator continued. */
export function describeOverrides(view: Pick<RunView, 'steps'>): string[] {
  return countedSteps(view)
    .filter((step) => deviationOf(step) === 'overridden')
    .map(({ title, failure, reason }) => {
      const sentences = [`“${title}” was overridden.`];
      if (failure !== undefined) sentences.push(`Failure: ${briefly(failure)}`);
      if (reason !== undefined) sentences.push(`Reason given: ${briefly(reason)}`);
      return sentences.join(' ');
    });
}

function stepWarnings(view: RunView): string[] {
  const deviations = countedSteps(view).map(deviationOf);
  return Object.entries(DEVIATION_LABELS).flatMap(([deviation, label]) => {
    if (deviation === 'overridden') return describeOverrides(view);
    const count = deviations.filter((one) => one === deviation).length;
    const isActive = deviation === 'failed' || deviation === 'unknown';
    const subject = isActive ? pluralize(count, 'step', 'steps') : pluralize(count, 'step was', 'steps were');
    return count === 0 ? [] : [`${subject} ${label}.`];
  });
}

/** Rehearsals and the reports of earlier releases only have a comparison. */
export function describeOpenFindings(
  run: Pick<RunView, 'findings'> & { comparison?: ProductionComparison | undefined },
): string[] {
  if (run.findings === undefined) return [nameOpenDifferences(run.comparison) ?? []].flat();
  return findingsFor('return-to-normal', run.findings).map(({ text }) => text);
}

const FOR_PEOPLE: ReadonlySet<StepView['kind']> = new Set(['manual', 'approve', 'notify']);

/** If a runbook leaves everything but its restores to people, its rehearsal can show no more than that they work. */
function isWholeDataRehearsal(view: RunView): boolean {
  if (view.coverage?.scope !== 'data' || hasFailedCheck(view) || describeOmittedStep(view) !== null) return false;
  return countedSteps(view).every((step) => {
    const deviation = deviationOf(step);
    return deviation === null || (deviation === 'simulated' && FOR_PEOPLE.has(step.kind));
  });
}

function describeFailedWalk(view: RunView): string {
  const [first, ...others] = view.steps.filter((step) => deviationOf(step) === 'impossible');
  if (first === undefined) return describeFailedCheck(view) ?? 'A health check did not pass.';
  const rest = others.length === 0 ? '' : ` and ${pluralize(others.length, 'other step', 'other steps')}`;
  return `“${first.title}”${rest} could not be done.`;
}

function describeFailure(view: RunView, said: HealthCheckAnswer | null): string | null {
  const name = systemName(view.system);
  if (view.state !== 'succeeded') {
    const when = isServiceRecovered(view) ? 'after' : 'before';
    const goal = view.mode === 'live' ? 'recovered' : 'restored in the sandbox';
    const reason = view.aborted === undefined ? '' : ` Reason: ${toSentence(view.aborted)}`;
    return `The run was aborted ${when} ${name} was ${goal}.${reason}`;
  }
  if (view.left_behind !== undefined) return 'The sandbox was not fully removed.';
  const losses = new Set(view.restored.flatMap(({ lacks }) => lacks ?? []));
  const { not_restored: unrestored } = view.coverage ?? {};
  if (unrestored !== undefined) return [describeUnrestored(unrestored), ...losses].join(' ');
  // Earlier releases recorded only this finding.
  const corrupt = view.findings?.filter(({ code }) => code === 'corrupt-files') ?? [];
  if (corrupt.length > 0) return corrupt.map(({ text }) => text).join(' ');
  if (hasFailedComparison(view.coverage))
    return nameOpenDifferences(view.rebuild?.comparison) ?? 'The rebuild differs from production.';
  if (view.coverage?.walk?.has_failed === true) return describeFailedWalk(view);
  return said === 'no' ? `${name} is not recovered.` : null;
}

const isDemo = ({ runbook }: RunView): boolean => exampleOfDemo(runbook.id) !== undefined;

const isServiceShown = (view: RunView, said: HealthCheckAnswer | null): boolean =>
  isRecoveryConfirmed(view, said) || (said === null && isWholeDataRehearsal(view));

/** For a run that has reached its end with its data. A demo's sample data shows nothing about any system. */
function listFlaws(view: RunView, said: HealthCheckAnswer | null): (Flaw | false)[] {
  const { rto, rpo, coverage } = view;
  const check = hasFailedCheck(view) && 'failed-check';
  if (isDemo(view)) return [check, 'unmeasured'];
  return [
    check,
    !isServiceShown(view, said) && 'unverified',
    (rto.met === false || rpo.met === false) && 'missed-objective',
    // The answer at the closing confirms a recovery, but is no evidence for a test.
    !isServiceShown(view, null) && 'unmeasured',
    (isDataUnverified(coverage) || isLossUnknown(view) || restsOnStatement(view)) && 'unmeasured',
  ];
}

function describeEnd(view: RunView, said: HealthCheckAnswer | null, hasWarnings: boolean): string {
  const { mode, rebuild, coverage } = view;
  const name = systemName(view.system);
  if (isDemo(view))
    return `This was a demo on sample data. It does not show that ${name} or any of your systems can be recovered.`;
  if (!isServiceShown(view, said)) {
    const goal = mode === 'live' ? 'is recovered' : 'works';
    const cause = describeFailedCheck(view) ?? describeOmittedStep(view) ?? '';
    return `The run finished without verifying that ${name} ${goal}. ${cause}`.trim();
  }
  if (!isRecoveryConfirmed(view, said))
    return `The data of ${name} was restored. This does not show that ${name} works.`;
  if (coverage?.scope === 'attended')
    return `People walked through the plan for ${name}. Blackstart has not verified what they confirmed.`;
  const where = rebuild?.server == null ? '' : ` on ${rebuild.server.replace(/^.*@/u, '')}`;
  const time = formatRecoveryTime(recoveryTimeOf(view));
  const recovered = mode === 'live' ? `${name} is recovered${where}.` : `Recovery time of ${name}: ${time}.`;
  if (hasWarnings) return recovered;
  const compared = rebuild?.comparison === undefined ? '' : ` ${describeComparisons([rebuild.comparison])}`;
  return `${recovered} All steps succeeded.${compared}`;
}

/** Returns null while the run is unfinished, and for a tabletop exercise, which has its own result. */
export function judgeRun(view: RunView): Judgement | null {
  if (view.finished_at === null || view.mode === 'tabletop') return null;
  const { mode, state, coverage } = view;
  const subject = mode === 'live' ? 'Recovery' : 'Rehearsal';
  const warnings = [
    ...(view.left_behind ?? []).map((left) => toSentence(`Cleanup did not finish for ${left}`)),
    ...objectiveWarnings(view),
    ...stepWarnings(view),
    ...(view.open_warnings ?? []),
  ];
  const said = view.closing?.works[view.system] ?? null;
  const failure = describeFailure(view, said);
  if (failure !== null)
    return conclude({ subject, flaws: [state === 'succeeded' ? 'incomplete' : 'aborted'], summary: failure, warnings });
  warnings.unshift(...describeOpenFindings({ findings: view.findings, comparison: view.rebuild?.comparison }));
  if (isDataUnverified(coverage)) warnings.unshift(DATA_NOT_VERIFIED);
  if (said === 'partly') warnings.unshift('It was closed as partly recovered.');
  const findings = { flaws: listFlaws(view, said), summary: describeEnd(view, said, warnings.length > 0), warnings };
  const judgement = conclude({ subject, ...findings });
  if (mode === 'live' || !judgement.ok) return judgement;
  if (isDemo(view)) return conclude({ subject: 'Demo', ...findings });
  if (coverage?.scope === 'data') return conclude({ subject: 'Data restore', ...findings });
  const isByPeople = coverage?.scope === 'attended' && judgement.verdict === 'passed';
  return isByPeople ? { ...judgement, title: 'Rehearsal passed, confirmed by people' } : judgement;
}

/** Also answers for a run that still has steps to do after its service is back. */
export const isRecovered = (view: RunView): boolean => judgeRun(view)?.ok ?? isRecoveryVerified(view);
