/** Computes a system's recoverability, expected recovery time and expected data loss. No side effects. */
import type { SystemRow } from '../../../contract/home.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import { timeInOutage } from '../../../contract/outage-words.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import { formatAgo, formatDuration, iso } from '../../../contract/wording.ts';
import { findFailure, findRecoverablePoint, newestProvenCopy, type SystemBackup } from './backup-history.ts';
import { findLeftDown } from '../../recovery/incident/left-down.ts';
import { describeAlarm, findAlarm, RANSOMWARE } from '../../../contract/comparison.ts';

type Answers = Pick<
  SystemRow,
  'recoverable' | 'answer' | 'because' | 'takes_s' | 'rto_s' | 'lost_s' | 'rpo_s' | 'is_left_down' | 'ransomware'
>;
type Known = Pick<SystemRow, 'system' | 'state' | 'why' | 'last_drill'>;

interface Facts {
  runbooks: readonly Runbook[];
  backups: readonly SystemBackup[];
  incidents: readonly IncidentView[];
  now: number;
}

export function answerForSystem(row: Known, { runbooks, backups, incidents, now }: Facts): Answers {
  const target = (which: 'rto' | 'rpo'): number | null =>
    optionalSeconds(runbooks.find(({ front }) => front.targets?.[which] !== undefined)?.front.targets?.[which]);
  const outage =
    incidents.find(
      ({ mode, closed, members }) =>
        mode === 'live' &&
        closed === null &&
        members.some(({ system, state }) => system === row.system && state !== 'recovered'),
    ) ?? findLeftDown(incidents, row.system);
  const copies = backups.filter(({ isNeeded }) => isNeeded).map(newestProvenCopy);
  const oldest = copies.length === 0 || copies.includes(null) ? null : Math.min(...copies.map((made) => made ?? 0));
  const since = outage === undefined ? now : Date.parse(outage.outage_at);
  const hasLateCopy = outage !== undefined && copies.some((made) => made !== null && made > since);
  const drill = row.last_drill?.run == null ? null : row.last_drill;
  // If all runbooks have the same RTO, use its current value. Otherwise use the RTO of the runbook that was measured.
  const rtos = new Set(runbooks.flatMap(({ front }) => optionalSeconds(front.targets?.rto) ?? []));
  const loss = measureLoss(backups, since, target('rpo'));
  const figures = {
    takes_s: drill?.rto_s ?? null,
    rto_s: rtos.size === 1 ? target('rto') : (drill?.rto_target_s ?? target('rto')),
    lost_s: hasLateCopy ? null : loss.seconds,
    rpo_s: target('rpo'),
  };
  const alarm = findRansomware(backups);
  if (outage !== undefined) {
    const down = whileDown(row, outage, now);
    return { ...figures, ...alarm, ...down, because: `${down.because} ${alarm?.because ?? ''}`.trim() };
  }
  if (alarm !== undefined) return { ...figures, ...alarm, recoverable: 'no', answer: RANSOMWARE };
  const proven =
    loss.words ?? (oldest === null ? '' : `The latest verified backup was created ${formatAgo(iso(oldest), now)}.`);
  return { ...figures, ...(judgeBackups(row, backups, proven) ?? judge(row, figures, proven, now)) };
}

function findRansomware(backups: readonly SystemBackup[]): Pick<Answers, 'ransomware' | 'because'> | undefined {
  return backups.flatMap((backup) => {
    const ransomware = findAlarm(findFailure(backup)?.evidence ?? {});
    return ransomware === undefined
      ? []
      : [{ ransomware, because: describeAlarm(`backup “${backup.title}”`, ransomware) }];
  })[0];
}

/** With several backups, uses the one with the greatest data loss. */
function measureLoss(
  backups: readonly SystemBackup[],
  since: number,
  rpo_s: number | null,
): { seconds: number | null; words?: string } {
  const points = backups.filter(({ isNeeded }) => isNeeded).map(findRecoverablePoint);
  const [worst] = points.toSorted((a, b) => (a?.at ?? 0) - (b?.at ?? 0));
  if (worst == null) return { seconds: null };
  const until = (end: number): number => Math.max(0, Math.round((end - worst.at) / 1000));
  if (worst.testedAt === null) return { seconds: until(since) };
  const lag = until(worst.testedAt);
  // A WAL archive keeps growing between tests, so the time since the last test is not necessarily data loss.
  const isUnknown = rpo_s !== null && lag <= rpo_s && until(since) > rpo_s;
  return {
    seconds: isUnknown ? null : until(since),
    words: `The WAL archive was ${formatDuration(lag)} behind when last tested.`,
  };
}

/** A failed or suspect backup takes precedence over checks that passed earlier. */
function judgeBackups(
  { state }: Known,
  backups: readonly SystemBackup[],
  proven: string,
): Pick<Answers, 'recoverable' | 'answer' | 'because'> | null {
  if (state === 'NOT_READY') return null;
  const failed = backups.filter((backup) => findFailure(backup) !== null);
  const worst = failed.find(({ isNeeded }) => isNeeded) ?? failed[0];
  if (worst === undefined) return backups.some(hasOnlyDoubtedCopy) ? IN_DOUBT : null;
  const because = `Backup “${worst.title}” failed its last restore test. ${proven}`.trim();
  if (worst.isNeeded || failed.length === backups.length)
    return { recoverable: 'no', answer: proven === '' ? 'No' : 'Not as planned', because };
  return state === 'NEEDS_VERIFICATION' ? null : { recoverable: 'probably', answer: 'Probably', because };
}

const hasOnlyDoubtedCopy = (backup: SystemBackup): boolean =>
  backup.isNeeded && backup.marks.at(-1)?.isDoubted === true && newestProvenCopy(backup) === null;

const IN_DOUBT = {
  recoverable: 'unknown',
  answer: 'Not verified',
  because:
    'The latest backup differs significantly from the previous one, and the changes have not been accepted. No other backup is verified.',
} as const;

function whileDown(
  { system }: Known,
  { members, outage_at, closed }: IncidentView,
  now: number,
): Pick<Answers, 'recoverable' | 'answer' | 'because' | 'is_left_down'> {
  const down = { recoverable: 'down', answer: `Down since ${timeInOutage(outage_at, iso(now))} UTC` } as const;
  if (closed !== null) {
    const because = `The system was still down when ${closed.by} closed the incident. Recover it or mark it as up.`;
    return { ...down, because, is_left_down: true };
  }
  const { run, state } = members.find((one) => one.system === system && one.state !== 'recovered') ?? {};
  const step = run?.current;
  const doing =
    step?.state === 'failed' || step?.state === 'unknown'
      ? 'did not succeed and needs attention'
      : step?.state === 'running'
        ? 'is running'
        : 'is waiting for input';
  const because =
    step == null
      ? state === 'ended'
        ? 'The last recovery attempt was aborted.'
        : 'Recovery has not started.'
      : `Step ${step.number} of ${run?.steps ?? 0} ${doing}.`;
  return { ...down, because };
}

function judge(
  { state, why, last_drill: drill }: Known,
  { lost_s, rpo_s, takes_s, rto_s }: Pick<Answers, 'lost_s' | 'rpo_s' | 'takes_s' | 'rto_s'>,
  proven: string,
  now: number,
): Pick<Answers, 'recoverable' | 'answer' | 'because'> {
  const isTooOld = lost_s !== null && rpo_s !== null && lost_s > rpo_s;
  if (state === 'NOT_READY')
    return {
      recoverable: 'no',
      answer: isTooOld ? 'No, RPO exceeded' : proven === '' ? 'No' : 'Not as planned',
      because: `${why} ${proven}`.trim(),
    };
  if (state === 'NEEDS_VERIFICATION')
    return { recoverable: 'unknown', answer: 'Not verified', because: `${why} ${proven}`.trim() };
  if (isTooOld)
    return {
      recoverable: 'unknown',
      answer: 'Not verified',
      because: `${proven} A newer backup may exist, but none has been verified.`,
    };
  const checked = state === 'READY' ? proven || 'The checks passed.' : why;
  if (drill?.run == null)
    return { recoverable: 'probably', answer: 'Probably', because: `${checked} The runbook has never been rehearsed.` };
  const tried = `${drill.kind === 'live' ? 'Recovered' : 'Rehearsed'} ${formatAgo(drill.at, now)}.`;
  if (takes_s !== null && rto_s !== null && takes_s > rto_s)
    return { recoverable: 'probably', answer: 'Yes, but RTO exceeded', because: `${checked} ${tried}` };
  return state === 'READY'
    ? { recoverable: 'yes', answer: 'Yes', because: `${checked} ${tried}` }
    : { recoverable: 'probably', answer: 'Probably', because: `${checked} ${tried}` };
}
