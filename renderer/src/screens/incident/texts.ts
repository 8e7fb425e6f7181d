/** UI strings for the incident screen. */
import type { CriticalPathPart, IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { formatDuration, pluralize, SPELLED_OUT } from '../../../../electron/contract/wording.ts';
import { type StatusLabel, RUN_LABELS } from '../../components/texts.ts';
import { formatDayTime, formatHourMinute, formatMinutes, systemName } from '../../wording.ts';

export const INCIDENT = {
  title: 'Recover multiple systems',
  introduction: 'Group the affected systems into one incident to see the recovery order and the estimated finish time.',
  openIncident: 'Select systems…',
  goTo: (system: string) => `Go to ${system}`,
  addShortcut: 'Add systems',
  empty: 'This incident has no systems yet. Add the affected systems in recovery order.',
  report: 'Report',
  closeIncident: 'Close incident…',
  addSystems: 'Add systems…',
  otherIncidents: 'Other open incidents',
  columns: ['Incident', 'Started, UTC', 'Status', 'Total'],
  state: (state: string, recovered: number, total: number) => `${state}, ${recovered} of ${total} recovered`,
  total: (duration: string, met: boolean | null) =>
    `${duration}${met === null ? '' : met ? ', all RTOs met' : ', RTO missed'}`,
};

export const LOADING = { title: 'Incident', loading: 'Loading incident…' };

export const ATTEMPTS = {
  label: 'Attempts',
  columns: ['Attempt', 'Status', 'Ended, UTC'],
  attempt: (number: number, title: string) => `${number}. ${title}`,
};

export function headline({ opened, closed, total, state }: IncidentView, now: number): string {
  if (closed !== null)
    return `Closed by ${closed.by}, ${formatDayTime(closed.at, now)} UTC${closed.reason === null ? '.' : `: “${closed.reason}”`}`;
  const back =
    total.achieved_s === null
      ? `${total.recovered} of ${pluralize(total.of, 'system', 'systems')} recovered`
      : `All systems recovered in ${formatDuration(total.achieved_s)}`;
  return `${back}. ${state === 'open' ? `Opened by ${opened.by}, ${formatDayTime(opened.at, now)} UTC.` : ''}`;
}

/** Labels of the primary button. */
export const NEXT_ACTION = {
  report: 'Report',
  addSystems: 'Add systems…',
  closeIncident: 'Close incident…',
  start: (name: string) => `Start ${name}…`,
  startAgain: (name: string) => `Retry ${name}…`,
  goTo: (name: string) => `Go to ${name}`,
  waitsFor: (systems: string) => `Waiting for ${systems}.`,
};

export const OVER: ReadonlySet<string> = new Set(['succeeded', 'aborted']);

export function memberStatusLabel({ state, run }: IncidentMember): StatusLabel {
  switch (state) {
    case 'blocked':
      return { word: 'Waiting for dependency', shape: 'blocked', tone: 'grey' };
    case 'ready':
      return { word: 'Ready to start', shape: 'needs', tone: 'amber' };
    case 'ended':
      return { word: 'Ended, not recovered', shape: 'failed', tone: 'red' };
    case 'recovered':
      return {
        word: run !== null && !OVER.has(run.state) ? 'Recovered, steps remain' : 'Recovered',
        shape: 'sensed',
        tone: 'green',
      };
    case 'open':
      return RUN_LABELS[run?.state ?? 'running'];
  }
}

export const CLOCKS = {
  label: 'Incident clocks',
  totalRecoveryTime: 'Total recovery time',
  elapsed: (isClosed: boolean) => (isClosed ? 'Closed before full recovery' : 'Since incident start'),
  outage: (time: string, target: number | null) =>
    `started ${time} UTC${target === null ? '' : `, longest RTO ${formatDuration(target)}`}`,
  systemsBack: 'Systems recovered',
  ofTotal: (total: number) => `of ${total}`,
  outlook: (endangered: number) =>
    endangered === 0
      ? `every ${SPELLED_OUT.RTO} can still be met`
      : `${endangered} expected to miss the ${SPELLED_OUT.RTO}`,
  everyTargetMet: `every ${SPELLED_OUT.RTO} met`,
  missed: (missed: number) => (missed > 0 ? `${missed} missed the ${SPELLED_OUT.RTO}` : `${SPELLED_OUT.RTO} not met`),
  lastSystem: (isBack: boolean) => (isBack ? 'Last system recovered' : 'Last system (estimated)'),
  time: (time: string) => `${time} UTC`,
  afterOutage: (duration: string) => `${duration} after incident start`,
  forecast: (seconds: number | null) =>
    seconds === null
      ? 'unknown: a system has no time estimate'
      : `${formatDuration(seconds)} after incident start, based on planned and measured times`,
};

/** Labels on a system's card. */
export const MEMBER = {
  criticalPath: 'on the critical path',
  startedEarly: (systems: string, by: string, reason: string) =>
    `Started before recovery of ${systems}. Reason given by ${by}: “${reason}”`,
  takenOver: (from: string) => `Taken over from ${from}`,
  openNamed: (isInterrupted: boolean, name: string) => `${isInterrupted ? 'Resume' : 'Open'} run for ${name}`,
  open: (isInterrupted: boolean) => (isInterrupted ? 'Resume…' : 'Open run'),
  startNamed: (name: string) => `Start ${name}`,
  start: (isEnded: boolean) => (isEnded ? 'Retry…' : 'Start…'),
  startAnywayNamed: (name: string) => `Start anyway: ${name}`,
  startAnyway: 'Start anyway…',
  orderNamed: (name: string) => `Change order: ${name}`,
  order: 'Change order…',
  removeNamed: (name: string) => `Remove: ${name}`,
  remove: 'Remove…',
  notBack: 'not recovered',
};

function describeSlack(seconds: number | null): string {
  return seconds === null ? '' : ` (${formatMinutes(Math.abs(seconds))} ${seconds < 0 ? 'over' : 'under'} RTO)`;
}

/** Describes a system's current step, or the dependencies that it is waiting for. */
export function describeMember(view: IncidentView, member: IncidentMember): string {
  const { state, run, recovered_at, begins_at, forecast_at, slack_s } = member;
  const current = run?.current ?? null;
  const forecast =
    forecast_at === null ? '' : ` Estimated recovery at ${formatHourMinute(forecast_at)}${describeSlack(slack_s)}.`;
  if (state === 'blocked')
    return `Waiting for ${missingDependencyNames(view, member)}${begins_at === null ? '' : `. Earliest start: ${formatHourMinute(begins_at)}`}.${forecast}`;
  if (state === 'ready') return `Not started.${forecast}`;
  if (state === 'ended') return `The run ended without recovering the system.${forecast}`;
  const step = current === null ? '' : `Step ${current.number} of ${run?.steps ?? 0}: ${current.title}.`;
  if (state === 'recovered')
    return `Recovered at ${recovered_at === null ? '' : formatHourMinute(recovered_at)} UTC. ${step === '' ? 'The run has finished.' : step}`;
  return `${step}${forecast}`;
}

/** Returns the caption for the elapsed time. `spent` is null if the incident was closed before the system recovered. */
export function describeTarget(
  { achieved_s, target_s, met }: IncidentMember,
  late: boolean,
  spent: number | null,
): string {
  const what = spent === null ? '' : achieved_s === null ? 'downtime so far · ' : 'recovery time · ';
  if (target_s === null) return `${what}no RTO set`;
  const target = formatDuration(target_s);
  if (met === true) return `${what}within the ${target} RTO`;
  return late || achieved_s !== null ? `${what}exceeds the ${target} RTO` : `${what}RTO ${target}`;
}

export const CRITICAL_PATH = {
  title: 'Critical path to full recovery',
  label: 'Critical path',
  period: (from: string, to: string) => `${from} to ${to} UTC`,
  targetMark: 'RTO',
  critical: 'done, on the critical path',
  planned: 'forecast',
  notCritical: 'not on the critical path',
  target: 'RTO',
  unknown: 'Unknown: at least one system has no time estimate.',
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
  const last = part.measured ? 'It was the last system to recover.' : 'It is expected to recover last.';
  const role = next === undefined ? last : `${next} depends on it.`;
  const state = members.find(({ runbook }) => runbook === part.runbook)?.state;
  if (state === 'ready') return `Recovery can start now. ${role}`;
  if (state === 'ended') return `${role} Recovery must be retried.`;
  if (state === 'blocked')
    return before === undefined ? role : `${role} Recovery can start once ${before} has recovered.`;
  const delay = part.idle_s < 60 ? 'immediately' : formatMinutes(part.idle_s);
  return `${role} Recovery started ${delay} after ${before === undefined ? 'the incident began' : `${before} recovered`}.`;
}

export const OPEN_INCIDENT = {
  dialog: { title: 'Open a multi-system incident', label: 'Open incident' },
  none: 'None.',
  noRunbook: 'No systems are available. Add a runbook under Systems.',
  whatHappened: { label: 'Summary', placeholder: 'Data centre lost' },
  mode: 'Mode',
  systems: 'Affected systems (select in recovery order)',
  describeWhatHappened: 'Enter a summary.',
  needOutage: 'Enter the incident start time.',
};

export const MODES = [
  { value: 'live', label: 'Live recovery', detail: 'Production systems are down.' },
  { value: 'rehearsal', label: 'Rehearsal', detail: 'Runs real commands in a sandbox.' },
] as const;

/** The dialog that adds systems or changes their order. */
export const MEMBERS = {
  addTitle: 'Add systems',
  orderTitle: (system: string) => `Recovery order for ${system}`,
  systems: 'Other affected systems',
  beforeThese: 'Dependencies of these systems',
  beforeIt: 'Dependencies to recover first',
  positionInOrder: { label: 'Position in recovery order', hint: 'Leave empty to recover last.' },
  invalidPosition: 'Enter 1 or more.',
  chooseSystem: 'Select a system.',
  needPosition: 'The position must be 1 or more.',
  submit: (isNew: boolean) => (isNew ? 'Add systems' : 'Save order'),
};

export const REMOVE_MEMBER = {
  title: (system: string) => `Remove ${system} from the incident`,
  consequence: 'Other systems will no longer wait for it. You can add it again later.',
  reason: 'Reason for removal',
  submit: 'Remove system',
};

export function missingDependencyNames(
  { members }: Pick<IncidentView, 'members'>,
  { lacking }: Pick<IncidentMember, 'lacking'>,
): string {
  return lacking.map((id) => systemName(members.find(({ runbook }) => runbook === id)?.system ?? id)).join(' and ');
}
