/** Could this system be recovered now, how long would it take, and how much would be lost? Pure. */
import type { SystemRow } from '../../../contract/home.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import { timeInOutage } from '../../../contract/outage-words.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import { formatAgo, iso } from '../../../contract/wording.ts';
import { newestProvenCopy, type SystemBackup } from './backup-history.ts';
import { findLeftDown } from '../../recovery/incident/left-down.ts';

type Answers = Pick<
  SystemRow,
  'recoverable' | 'answer' | 'because' | 'takes_s' | 'rto_s' | 'lost_s' | 'rpo_s' | 'is_left_down'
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
  // A target that all its runbooks share is today's. Of different ones, that of the measured runbook counts.
  const rtos = new Set(runbooks.flatMap(({ front }) => optionalSeconds(front.targets?.rto) ?? []));
  const figures = {
    takes_s: drill?.rto_s ?? null,
    rto_s: rtos.size === 1 ? target('rto') : (drill?.rto_target_s ?? target('rto')),
    lost_s: oldest === null || hasLateCopy ? null : Math.max(0, Math.round((since - oldest) / 1000)),
    rpo_s: target('rpo'),
  };
  if (outage !== undefined) return { ...figures, ...whileDown(row, outage, now) };
  const isInDoubt = row.state !== 'NOT_READY' && backups.some(hasOnlyDoubtedCopy);
  return { ...figures, ...(isInDoubt ? IN_DOUBT : judge(row, figures, oldest, now)) };
}

const hasOnlyDoubtedCopy = (backup: SystemBackup): boolean =>
  backup.isNeeded && backup.marks.at(-1)?.isDoubted === true && newestProvenCopy(backup) === null;

const IN_DOUBT = {
  recoverable: 'unknown',
  answer: 'Not known',
  because: 'Its newest copy differs much from the one before, and nobody has accepted that. No other copy is proven.',
} as const;

function whileDown(
  { system }: Known,
  { members, outage_at, closed }: IncidentView,
  now: number,
): Pick<Answers, 'recoverable' | 'answer' | 'because' | 'is_left_down'> {
  const down = { recoverable: 'down', answer: `Down since ${timeInOutage(outage_at, iso(now))} UTC` } as const;
  if (closed !== null) {
    const because = `It was still down when ${closed.by} closed the incident. Recover it, or mark it as up.`;
    return { ...down, because, is_left_down: true };
  }
  const { run, state } = members.find((one) => one.system === system && one.state !== 'recovered') ?? {};
  const step = run?.current;
  const doing =
    step?.state === 'failed' || step?.state === 'unknown'
      ? 'did not work and needs you'
      : step?.state === 'running'
        ? 'is running'
        : 'waits for you';
  const because =
    step == null
      ? state === 'ended'
        ? 'The last attempt was stopped.'
        : 'Its recovery has not started.'
      : `Step ${step.number} of ${run?.steps ?? 0} ${doing}.`;
  return { ...down, because };
}

function judge(
  { state, why, last_drill: drill }: Known,
  { lost_s, rpo_s, takes_s, rto_s }: Pick<Answers, 'lost_s' | 'rpo_s' | 'takes_s' | 'rto_s'>,
  copy: number | null,
  now: number,
): Pick<Answers, 'recoverable' | 'answer' | 'because'> {
  const proven = copy === null ? '' : `The newest proven copy was made ${formatAgo(iso(copy), now)}.`;
  const isTooOld = lost_s !== null && rpo_s !== null && lost_s > rpo_s;
  if (state === 'NOT_READY')
    return {
      recoverable: 'no',
      answer: isTooOld ? 'No, too much would be lost' : copy === null ? 'No' : 'Not as planned',
      because: `${why} ${proven}`.trim(),
    };
  if (state === 'NEEDS_VERIFICATION')
    return { recoverable: 'unknown', answer: 'Not known', because: `${why} ${proven}`.trim() };
  if (isTooOld)
    return {
      recoverable: 'unknown',
      answer: 'Not known',
      because: `${proven} A newer one may exist, and nobody has proven it.`,
    };
  const checked = state === 'READY' ? proven || 'Its checks have passed.' : why;
  if (drill?.run == null)
    return { recoverable: 'probably', answer: 'Probably', because: `${checked} Its runbook was never rehearsed.` };
  const tried = `${drill.kind === 'live' ? 'Recovered' : 'Rehearsed'} ${formatAgo(drill.at, now)}.`;
  if (takes_s !== null && rto_s !== null && takes_s > rto_s)
    return { recoverable: 'probably', answer: 'Yes, but too slowly', because: `${checked} ${tried}` };
  return state === 'READY'
    ? { recoverable: 'yes', answer: 'Yes', because: `${checked} ${tried}` }
    : { recoverable: 'probably', answer: 'Probably', because: `${checked} ${tried}` };
}
