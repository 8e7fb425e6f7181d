/** UI strings for the home screen. The headline comes from the engine. */
import type { Recoverable, SystemRow } from '../../../../electron/contract/home.ts';
import { formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatMinutes, systemName } from '../../wording.ts';

export const HOME = {
  loading: { title: 'Systems', detail: 'Loading your systems.' },
  start: 'Something is down…',
  afterPause: 'Open each system, and prove its backups again.',
  backToRun: 'Back to the open run',
};

const named = (system: string): string => systemName(system);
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
        ? `${first} is enrolled. A second person approves what cannot be undone.`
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
  hide: 'Keep the examples out of the systems, outages, action items, drills, the call tree and the kit',
  systems: 'Example systems',
};

export const SYSTEMS = {
  label: 'Systems',
  columns: [
    'System',
    'Could we recover it now?',
    'How long would it take?',
    'How much would be lost?',
    { hidden: 'Action' },
  ],
  about: ({ system, title, runbooks }: SystemRow) => {
    if (runbooks.length > 1) return `${runbooks.length} runbooks`;
    return title.toLowerCase() === systemName(system).toLowerCase() ? '' : title;
  },
  notKnown: 'Not known',
  noTarget: 'no target',
  target: (target: number, isOver: boolean) => `${isOver ? 'over the target of' : 'target'} ${formatDuration(target)}`,
  allowed: (target: number, isOver: boolean) =>
    isOver ? `over the ${formatDuration(target)} you allow` : `${formatDuration(target)} allowed`,
  recover: 'Recover…',
  recoverNamed: (system: string) => `Recover ${named(system)}…`,
};

export const MARK_UP = {
  open: 'Mark as up…',
  title: (system: string) => `Mark ${named(system)} as up`,
  consequence: 'Confirm that the system works again. The audit log records your name and the time.',
  submit: 'Mark as up',
};

export const ANSWER_LOOKS: Readonly<Record<Recoverable, Omit<StatusLabel, 'word'>>> = {
  down: { shape: 'failed', tone: 'red' },
  no: { shape: 'failed', tone: 'red' },
  unknown: { shape: 'unknown', tone: 'amber' },
  probably: { shape: 'unknown', tone: 'amber' },
  yes: { shape: 'sensed', tone: 'green' },
};

/** Open runs and incidents. */
export const OPEN_WORK = {
  runs: 'Open runs',
  open: 'Open',
  resume: 'Resume…',
  runClock: (since: number, target: number | null) =>
    `${formatMinutes(since)} since the outage${target === null ? '' : `, target ${formatDuration(target)}`}`,
  outage: (title: string) => `Open outage: ${title}`,
  back: (toRun: boolean): string => (toRun ? 'Back to the recovery' : 'Open the outage'),
  clock: (since: number, target: number | null) => {
    if (target === null) return 'Down for';
    return `${since > target ? 'Over the target' : 'Time left'} of ${formatDuration(target)}`;
  },
};
