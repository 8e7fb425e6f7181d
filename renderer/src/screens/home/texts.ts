/** The texts of Home. Its headline comes from the engine. */
import type { HomeView, SystemRow } from '../../../../electron/contract/home.ts';
import { formatAgo, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { formatAgainstTarget, formatMinutes, formatShortDay, systemName } from '../../wording.ts';

export const HOME = {
  loading: { title: 'Home', detail: 'Loading your systems.' },
  start: 'Start recovery…',
  backToIncident: 'Back to the incident',
  backToRun: 'Back to the open run',
};

const named = (system: string): string => escapeInvisible(systemName(system));
const progress = (done: number, all: number): string => (all < 2 ? '' : ` ${done} of ${all} systems done.`);

export const FIRST_STEPS = {
  label: 'First things to do',
  done: 'done',
  next: 'next',
  needsRunbook: 'needs a runbook',
  prove: {
    title: 'Prove a backup',
    detail: 'Restore one on this laptop and count what came back.',
    action: 'Prove a backup…',
  },
  drill: {
    title: 'See a recovery',
    detail: 'Bring an invented service back from its backup. Nothing real is touched.',
    action: 'Run the First drill (5 min)',
  },
  runbook: {
    title: 'Add your runbook',
    detail: (systems: number) =>
      systems === 0
        ? 'Blackstart checks it and shows what to correct.'
        : `${pluralize(systems, 'system has', 'systems have')} a runbook.`,
    action: 'Add a runbook…',
  },
  people: {
    title: 'Enrol two people',
    detail: ([first, ...others]: readonly string[]) => {
      if (first === undefined) return 'One runs the recovery. The other approves what cannot be undone.';
      return others.length === 0
        ? `${escapeInvisible(first)} is enrolled. A second person approves what cannot be undone.`
        : `${others.length + 1} people are enrolled.`;
    },
    action: 'Enrol a person…',
  },
  check: {
    title: 'Run the checks',
    detail: (done: number, all: number) => `See whether backups, keys and tools are there.${progress(done, all)}`,
    action: (system: string) => `Check ${named(system)}…`,
  },
  rehearse: {
    title: 'Rehearse a recovery',
    detail: (done: number, all: number) => `Recover into temporary copies, against the clock.${progress(done, all)}`,
    action: (system: string) => `Rehearse ${named(system)}…`,
  },
};

export const EXAMPLES = {
  summary: (count: number, hidden: boolean) =>
    `Examples (${pluralize(count, 'system', 'systems')}${hidden ? '' : '; the warnings in the menu include them'})`,
  introduction: (systems: readonly string[]) => `These come with Blackstart: ${systems.map(named).join(', ')}.`,
  read: 'Read their runbooks',
  drill: 'Try the First drill',
  hide: 'Keep the examples out of Home, readiness, outages, incidents, action items, drills, the call tree and the kit',
  systems: 'Example systems',
};

const RECOVERY_KINDS: Readonly<Record<string, string>> = { live: 'Live recovery', rehearsal: 'Rehearsal' };

export const SYSTEMS = {
  label: 'Systems',
  columns: ['System', 'Would it recover?', 'Test of the backup', 'Last recovery and its target', 'Next due'],
  runbooks: (count: number) => pluralize(count, 'runbook', 'runbooks'),
  notProven: 'not proven',
  checked: (at: string, now: number) => `checked ${formatAgo(at, now)}`,
  key: (at: string | null, now: number) => `key proven${at === null ? '' : ` ${formatShortDay(at, now)}`}`,
  noRecovery: 'none yet',
  rto: 'Back in',
  rpo: 'Data lost',
  recovery: ({ kind, title, at }: NonNullable<SystemRow['last_drill']>, missed: boolean, now: number) =>
    `${RECOVERY_KINDS[kind] ?? escapeInvisible(title)} · ${formatShortDay(at, now)}${missed ? ', target missed' : ''}`,
  nothingDue: 'nothing planned',
  late: (days: number) => pluralize(days, 'day late', 'days late'),
  dueIn: (title: string, days: number) => `${escapeInvisible(title)}, in ${pluralize(days, 'day', 'days')}`,
};

/** Runs and incidents that nobody has ended. */
export const OPEN_WORK = {
  runs: 'Open runs',
  open: 'Open',
  resume: 'Resume…',
  runClock: (since: number, target: number | null) =>
    `${formatMinutes(since)} since the outage${target === null ? '' : `, target ${formatDuration(target)}`}`,
  incident: (title: string) => `Open incident: ${title}`,
  liveIncident: 'incident',
  openIncident: (title: string) => `Open the incident ${title}`,
  incidentClock: (since: number, forecast: number | null) =>
    `${formatMinutes(since)} since the outage${forecast === null ? '' : `, expected downtime ${formatDuration(forecast)}`}`,
  memberClock: (achieved: number | null, target: number | null) => {
    if (achieved !== null) return formatAgainstTarget(achieved, target);
    return target === null ? 'no target' : `target ${formatDuration(target)}`;
  },
  noSystems: 'No system is in it yet.',
};

export const KIT: Readonly<Record<HomeView['kit'][number]['state'], StatusLabel>> = {
  good: { shape: 'sensed', tone: 'green', word: 'Good' },
  due: { shape: 'stale', tone: 'amber', word: 'Needs attention' },
  bad: { shape: 'failed', tone: 'red', word: 'Not good' },
  unknown: { shape: 'unknown', tone: 'amber', word: 'Unknown' },
};

/** The three cards below the systems. */
export const SUMMARIES = {
  laptop: { title: 'This laptop', empty: 'Nothing measured yet' },
  drills: { title: 'Drills due', empty: 'None' },
  items: { title: 'Open action items', empty: 'None' },
  more: (count: number) => `and ${count} more`,
  late: (count: number) => `${count} late`,
  drillDue: ({ overdue_days, at }: HomeView['drills'][number], now: number) =>
    `${overdue_days > 0 ? 'late, ' : ''}${formatShortDay(at, now)}`,
  itemCount: (open: number, overdue: number) => `${open} open${overdue > 0 ? `, ${overdue} overdue` : ''}`,
  itemDue: ({ due, severity, overdue_days }: HomeView['findings'][number], now: number) => {
    if (due === null) return severity;
    return overdue_days > 0
      ? pluralize(overdue_days, 'day overdue', 'days overdue')
      : `due ${formatShortDay(due, now)}`;
  },
};
