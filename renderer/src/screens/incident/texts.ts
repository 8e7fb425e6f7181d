/** UI strings for the incident screen. */
import type { CriticalPathPart, IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import { type StatusLabel, RUN_LABELS } from '../../components/texts.ts';
import { formatDayTime, formatHourMinute, formatMinutes, systemName } from '../../wording.ts';

export const INCIDENT = {
  title: 'Is more than one system down?',
  introduction: 'Put them into one outage. Blackstart then shows their order, and when the last one is back.',
  openIncident: 'Choose the systems…',
  goTo: (system: string) => `Go to ${system}`,
  addShortcut: 'Add systems',
  empty: 'This outage has no systems yet. Add the systems that are down, in the order to recover them.',
  report: 'Report',
  closeIncident: 'Close the outage…',
  addSystems: 'Add systems…',
  otherIncidents: 'Other open outages',
  columns: ['Outage', 'Down since, UTC', 'State', 'Total'],
  state: (state: string, recovered: number, total: number) => `${state}, ${recovered} of ${total} back`,
  total: (duration: string, met: boolean | null) =>
    `${duration}${met === null ? '' : met ? ', every target met' : ', missed'}`,
  reportFormats: { html: 'HTML document', json: 'JSON' },
  backToIncident: 'Back to the outage',
};

export const LOADING = { title: 'Outage', loading: 'Loading the outage.' };

export const ATTEMPTS = {
  label: 'Attempts',
  columns: ['Attempt', 'State', 'Ended, UTC'],
  attempt: (number: number, title: string) => `${number}. ${title}`,
};

export function headline({ opened, closed, total, state }: IncidentView, now: number): string {
  if (closed !== null)
    return `Closed by ${closed.by}, ${formatDayTime(closed.at, now)} UTC${closed.reason === null ? '.' : `: “${closed.reason}”`}`;
  const back =
    total.achieved_s === null
      ? `${total.recovered} of ${pluralize(total.of, 'system is', 'systems are')} back`
      : `All are back, ${formatDuration(total.achieved_s)} after the outage`;
  return `${back}. ${state === 'open' ? `Opened by ${opened.by}, ${formatDayTime(opened.at, now)} UTC.` : ''}`;
}

/** Labels of the primary button. */
export const NEXT_ACTION = {
  report: 'Report',
  addSystems: 'Add systems…',
  closeIncident: 'Close the outage…',
  start: (name: string) => `Start ${name}…`,
  startAgain: (name: string) => `Start ${name} again…`,
  goTo: (name: string) => `Go to ${name}`,
  waitsFor: (systems: string) => `It waits for ${systems}.`,
};

export const OVER: ReadonlySet<string> = new Set(['succeeded', 'aborted']);

export function memberStatusLabel({ state, run }: IncidentMember): StatusLabel {
  switch (state) {
    case 'blocked':
      return { word: 'Waits for another system', shape: 'blocked', tone: 'grey' };
    case 'ready':
      return { word: 'Can start', shape: 'needs', tone: 'amber' };
    case 'ended':
      return { word: 'Run ended, not back', shape: 'failed', tone: 'red' };
    case 'recovered':
      return {
        word: run !== null && !OVER.has(run.state) ? 'Back, steps remain' : 'Back',
        shape: 'sensed',
        tone: 'green',
      };
    case 'open':
      return RUN_LABELS[run?.state ?? 'running'];
  }
}

export const CLOCKS = {
  label: 'Clocks of the outage',
  totalRecoveryTime: 'Total recovery time',
  elapsed: (isClosed: boolean) => (isClosed ? 'Closed before all systems were back' : 'Since the outage'),
  outage: (time: string, target: number | null) =>
    `outage ${time} UTC${target === null ? '' : `, longest target ${formatDuration(target)}`}`,
  systemsBack: 'Systems back',
  ofTotal: (total: number) => `of ${total}`,
  outlook: (endangered: number) =>
    endangered === 0 ? 'every target can be met' : `${endangered} expected to miss the target`,
  everyTargetMet: 'every target met',
  missed: (missed: number) => (missed > 0 ? `${missed} missed` : 'not met'),
  lastSystem: (isBack: boolean) => (isBack ? 'Last system back' : 'Last system expected back'),
  time: (time: string) => `${time} UTC`,
  afterOutage: (duration: string) => `${duration} after the outage`,
  forecast: (seconds: number | null) =>
    seconds === null
      ? 'not known: a system has no time estimate'
      : `${formatDuration(seconds)} after the outage, from planned and measured times`,
};

/** Labels on a system's card. */
export const MEMBER = {
  criticalPath: 'on the critical path',
  startedEarly: (systems: string, by: string, reason: string) =>
    `Started before ${systems} was back. Reason from ${by}: “${reason}”`,
  takenOver: (from: string) => `Taken over from ${from}`,
  openNamed: (isInterrupted: boolean, name: string) => `${isInterrupted ? 'Resume' : 'Open'} the run of ${name}`,
  open: (isInterrupted: boolean) => (isInterrupted ? 'Resume…' : 'Open the run'),
  startNamed: (name: string) => `Start ${name}`,
  start: (isEnded: boolean) => (isEnded ? 'Start again…' : 'Start…'),
  startAnywayNamed: (name: string) => `Start anyway: ${name}`,
  startAnyway: 'Start anyway…',
  orderNamed: (name: string) => `Change order: ${name}`,
  order: 'Change order…',
  removeNamed: (name: string) => `Remove: ${name}`,
  remove: 'Remove…',
  notBack: 'not back',
};

function describeSlack(seconds: number | null): string {
  return seconds === null ? '' : ` (${formatMinutes(Math.abs(seconds))} ${seconds < 0 ? 'past' : 'before'} the target)`;
}

/** Describes a system's current step, or the dependencies that it is waiting for. */
export function describeMember(view: IncidentView, member: IncidentMember): string {
  const { state, run, recovered_at, begins_at, forecast_at, slack_s } = member;
  const current = run?.current ?? null;
  const forecast =
    forecast_at === null ? '' : ` Expected back at ${formatHourMinute(forecast_at)}${describeSlack(slack_s)}.`;
  if (state === 'blocked')
    return `Waits for ${missingDependencyNames(view, member)}${begins_at === null ? '' : `. Earliest start: ${formatHourMinute(begins_at)}`}.${forecast}`;
  if (state === 'ready') return `Not started yet.${forecast}`;
  if (state === 'ended') return `Its run ended, but the system is not back.${forecast}`;
  const step = current === null ? '' : `Step ${current.number} of ${run?.steps ?? 0}: ${current.title}.`;
  if (state === 'recovered')
    return `Back at ${recovered_at === null ? '' : formatHourMinute(recovered_at)} UTC. ${step === '' ? 'Its run has ended.' : step}`;
  return `${step}${forecast}`;
}

/** Returns the caption for the elapsed time. `spent` is null if the incident was closed before the system recovered. */
export function describeTarget(
  { achieved_s, target_s, met }: IncidentMember,
  late: boolean,
  spent: number | null,
): string {
  const what = spent === null ? '' : achieved_s === null ? 'down so far · ' : 'recovery time · ';
  if (target_s === null) return `${what}no target`;
  const target = formatDuration(target_s);
  if (met === true) return `${what}within the target of ${target}`;
  return late || achieved_s !== null ? `${what}over the target of ${target}` : `${what}target ${target}`;
}

export const CRITICAL_PATH = {
  title: 'Critical path: what delays the full recovery',
  label: 'Critical path',
  period: (from: string, to: string) => `chart from ${from} to ${to} UTC`,
  targetMark: 'Target',
  critical: 'done, on the critical path',
  planned: 'forecast',
  notCritical: 'not on the critical path',
  target: 'target',
  unknown: 'Not known yet: at least one system has no time estimate.',
  span: (from: string, to: string, isMeasured: boolean) => `${from} to ${to}${isMeasured ? '' : ', forecast'}`,
};

/** Explains why a system is on the critical path: first what depends on it, then what it depends on. */
export function describePathPart(
  { critical, members }: Pick<IncidentView, 'critical' | 'members'>,
  part: CriticalPathPart,
): string {
  const names = critical.map(({ system }) => systemName(system));
  const index = critical.indexOf(part);
  const [before, next] = [names[index - 1], names[index + 1]];
  const last = part.measured ? 'It was the last system back.' : 'It is expected to be back last.';
  const role = next === undefined ? last : `${next} depends on it.`;
  const state = members.find(({ runbook }) => runbook === part.runbook)?.state;
  if (state === 'ready') return `Its recovery can start now. ${role}`;
  if (state === 'ended') return `${role} Its recovery must start again.`;
  if (state === 'blocked') return before === undefined ? role : `${role} It can start when ${before} is back.`;
  const delay = part.idle_s < 60 ? 'right' : formatMinutes(part.idle_s);
  return `${role} Its recovery started ${delay} after ${before === undefined ? 'the outage' : `${before} was back`}.`;
}

export const OPEN_INCIDENT = {
  dialog: { title: 'Open an outage of several systems', label: 'Open the outage' },
  none: 'None.',
  noRunbook: 'No system to choose. Add its runbook under This laptop, Runbooks.',
  whatHappened: { label: 'What happened', placeholder: 'Data centre lost' },
  mode: 'Mode',
  systems: 'Tick the systems that are down, in the order to recover them',
  describeWhatHappened: 'Describe what happened.',
  needOutage: 'Enter when the outage began.',
};

export const MODES = [
  { value: 'live', label: 'Live', detail: 'Systems are really down.' },
  { value: 'rehearsal', label: 'Rehearsal', detail: 'Real programs on temporary copies.' },
] as const;

/** The dialog that adds systems or changes their order. */
export const MEMBERS = {
  addTitle: 'Add systems',
  orderTitle: (system: string) => `When to recover ${system}`,
  systems: 'Other systems that are down',
  beforeThese: 'Must be back before these systems start',
  beforeIt: 'Systems that must be back first',
  positionInOrder: { label: 'Position in the order', hint: 'If empty, it comes last.' },
  invalidPosition: 'Enter 1 or more.',
  chooseSystem: 'Choose a system.',
  needPosition: 'The position must be 1 or more.',
  submit: (isNew: boolean) => (isNew ? 'Add systems' : 'Save the order'),
};

export const REMOVE_MEMBER = {
  title: (system: string) => `Remove ${system} from the outage`,
  consequence: 'Other systems no longer wait for it. You can add it again.',
  reason: 'Why is it not a part of this outage?',
  submit: 'Remove the system',
};

export function missingDependencyNames(
  { members }: Pick<IncidentView, 'members'>,
  { lacking }: Pick<IncidentMember, 'lacking'>,
): string {
  return lacking.map((id) => systemName(members.find(({ runbook }) => runbook === id)?.system ?? id)).join(' and ');
}
