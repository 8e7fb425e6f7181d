/** UI strings for a running incident. */
import type { IncidentMember, IncidentView, OperatorNeed } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { isRecoveryVerified, judgeRun } from '../../../../electron/contract/run/outcome.ts';
import { formatDuration, pluralize, toSentence } from '../../../../electron/contract/wording.ts';
import { RESULT_STATUS, NOT_RESTORED_LABEL, RUN_LABELS, type StatusLabel } from '../../components/texts.ts';
import { formatHourMinute, formatMinutes, nameSystems, systemName } from '../../wording.ts';
import { describeDoneSteps, describeRunningSteps } from '../run/comms/texts.ts';
import { isDeferredStepDue } from '../run/waiting-label.ts';
import type { IncidentRuns } from './use-incident.ts';
import { CUTOVER_TEXTS } from '../../../../electron/contract/cutover.ts';
import { hasUnrestored } from '../../../../electron/contract/recovery-time.ts';

export const LOADING = { title: 'Incident', loading: 'Loading incident…' };

export const INCIDENT = {
  menu: 'Incident',
  /** A description such as "Shop is down" is no longer true once everything has recovered. */
  title({ title, mode, members, total }: IncidentView) {
    const [first, ...others] = members;
    if (mode !== 'live' || first === undefined || total.recovered < total.of) return title;
    return `Recovery of ${others.length === 0 ? systemName(first.system) : `${total.of} systems`}`;
  },
  addSystems: 'Add systems…',
  handOver: 'Hand over incident…',
  services: 'Service status',
  report: 'Open report',
  close: 'Close incident…',
  other: (title: string) => `Other open incident: ${title}`,
  detail: ({ closed }: IncidentView, operator: string | undefined) =>
    closed !== null ? `Closed by ${closed.by}` : operator === undefined ? undefined : `Operator: ${operator}`,
  goTo: (system: string) => `Go to ${systemName(system)}`,
  alsoWaits: (system: string) => `${systemName(system)} needs input`,
  toggleSteps: (showsSteps: boolean) => (showsSteps ? 'All systems' : 'All steps'),
  empty: { title: 'This incident has no systems', detail: 'Add the systems that are down.' },
};

export const INTERRUPTED = {
  title: 'The recovery was interrupted',
  detail: 'Blackstart stopped before all systems had recovered. No recorded data was lost.',
  howToResume: (isLive: boolean) =>
    `Nothing continues until you resume. ${isLive ? 'One passphrase resumes' : 'This resumes'} every run, and the remaining systems then start in order.`,
  resume: 'Resume recovery…',
  dialog: { title: 'Resume recovery', label: 'Resume recovery' },
};

export const CLOCKS = {
  label: 'Incident clocks',
  deadline: (system: string, time: string, late: number) =>
    `Deadline for ${systemName(system)}: ${time} UTC.${late === 0 ? '' : ` ${pluralize(late, 'system is', 'systems are')} expected late.`}`,
  loss: (system: string | null, point: string | null) =>
    [system !== null && `Highest so far: ${systemName(system)}.`, point !== null && `Restore point ${point} UTC.`]
      .filter((part) => part !== false)
      .join(' '),
  recovered: 'Systems recovered',
  count: (some: number, all: number) => `${some} of ${all}`,
  finish: (time: string | null) => (time === null ? 'No time estimate' : `Estimated finish ${time} UTC`),
  failed: (count: number) => `Blocked by ${pluralize(count, 'failure', 'failures')}`,
  interrupted: 'Interrupted',
};

export const NEEDS = {
  label: 'Action needed',
  title: (count: number) =>
    count === 0 ? 'No action needed' : `${pluralize(count, 'system needs', 'systems need')} you now`,
  none: 'Approvals, manual steps and failures of all systems appear here.',
  resumeFirst: 'Resume the recovery to continue.',
  upcoming: 'Upcoming prompts, UTC',
  stop: (system: string, title: string) => `${systemName(system)}: ${title}`,
};

const NEED_LABELS: Readonly<Record<OperatorNeed['kind'], string>> = {
  start: 'Ready to run',
  approval: 'Approval',
  decision: 'Decision',
  confirmation: 'Manual step',
  secret: 'Secret',
  answer: 'Step failed',
  outcome: 'Outcome unknown',
  'point-of-no-return': 'Irreversible step',
  attestation: 'Sign-off',
  message: 'Notification',
  'third-party': 'Third party',
  'host-key': 'Host key',
  parameter: 'Parameter',
  'confirm-first': 'Command to review',
  walk: 'Rehearsal step',
  'failed-start': 'Start failed',
  'ended-run': 'Aborted',
};

export function describeNeed({ needs_operator: need, state }: IncidentMember, view: RunView | undefined): string {
  if (state === 'ended' && view?.state === 'succeeded') return NOT_RESTORED_LABEL.word;
  if (need === undefined) return state === 'ended' ? NEED_LABELS['ended-run'] : 'Ready to start';
  if (need.cutover !== undefined) return 'Cutover';
  const step = view?.steps.find(({ id }) => id === need.step);
  if (step !== undefined && isDeferredStepDue(step)) return 'Deferred step';
  return need.kind === 'start' && step?.destructive !== undefined ? 'Destructive command' : NEED_LABELS[need.kind];
}

export const ROWS = {
  label: 'Systems',
  columns: ['System', 'Status', 'Target', 'Stage', 'Step', 'Now', { numeric: 'RTO' }],
  steps: (done: number, all: number) => `${done} of ${all}`,
  timeLeft: (seconds: number) => `${formatMinutes(Math.abs(seconds))} ${seconds < 0 ? 'over' : 'left'}`,
  target: (seconds: number | null) => (seconds === null ? '(no RTO)' : `(RTO ${formatDuration(seconds)})`),
};

function recoveredLabel({ run }: IncidentMember, view: RunView | undefined): StatusLabel {
  if (run !== null && run.finished_at === null && run.state !== 'running') return RUN_LABELS[run.state];
  if (hasUnrestored(view?.coverage)) return NOT_RESTORED_LABEL;
  if (view === undefined) return RESULT_STATUS.inconclusive;
  const outcome = judgeRun(view);
  if (outcome === null) return isRecoveryVerified(view) ? RUN_LABELS.running : RESULT_STATUS.inconclusive;
  if (outcome.verdict !== 'passed' && outcome.verdict !== 'complete') return RESULT_STATUS[outcome.verdict];
  if (!isRecoveryVerified(view)) return RESULT_STATUS.inconclusive;
  return outcome.result === 'success'
    ? { word: 'Recovered', shape: 'sensed', tone: 'green' }
    : { word: 'Recovered, warning', shape: 'overridden', tone: 'amber' };
}

export function memberStatusLabel(incident: IncidentView, member: IncidentMember, view?: RunView): StatusLabel {
  if (member.needs_operator?.kind === 'failed-start') return { word: 'Start failed', shape: 'failed', tone: 'red' };
  if (member.needs_operator?.cutover?.is_due === false) return { word: 'Waiting', shape: 'blocked', tone: 'grey' };
  switch (member.state) {
    case 'blocked':
      return { word: 'Waiting', shape: 'blocked', tone: 'grey' };
    case 'ready':
      return member.is_planned === true && incident.needs_resume !== true
        ? { word: 'Starting', shape: 'pending', tone: 'grey' }
        : { word: 'Ready to start', shape: 'needs', tone: 'amber' };
    case 'ended':
      return { word: 'Not recovered', shape: 'failed', tone: 'red' };
    case 'recovered':
      return recoveredLabel(member, view);
    case 'open':
      return RUN_LABELS[view?.resumable === true ? 'interrupted' : (member.run?.state ?? 'running')];
  }
}

function nameLacking({ members }: IncidentView, lacking: readonly string[]): string {
  return nameSystems(members.filter(({ runbook }) => lacking.includes(runbook)));
}

/** A shared cutover goes by the name of its server or cluster. */
export function nameAsker({ system, site, needs_operator: need }: IncidentMember): string {
  return site !== undefined && (need?.cutover?.runs.length ?? 0) > 1 ? site : systemName(system);
}

export const describeHeld = (held: readonly IncidentMember[]): string => `Holds up ${nameSystems(held)}`;

export function describeTarget({ mode }: IncidentView, { target, site }: IncidentMember): string {
  if (mode === 'rehearsal') return 'Sandbox';
  return target ?? (site === undefined ? 'In place' : `In place: ${site}`);
}

/** Says what a system is doing, or what it waits for. */
export function describeMember(incident: IncidentView, member: IncidentMember): string {
  const { state, run, lacking, recovered_at, needs_operator: need } = member;
  if (need?.kind === 'failed-start') return 'The run could not start';
  if (state === 'ended') return 'The run ended without recovering the system';
  if (need?.cutover?.is_due === false) return CUTOVER_TEXTS.held(need.cutover.unfinished);
  if (need !== undefined) return need.text;
  if (state === 'blocked') return `Waiting for ${nameLacking(incident, lacking)}`;
  if (state === 'ready') return 'Not started yet';
  return run?.current?.title ?? (recovered_at === null ? '' : `Done at ${formatHourMinute(recovered_at)} UTC`);
}

/** The handover notes allow 4000 characters. */
const toNotes = (lines: readonly string[]): string => lines.join('\n').slice(0, 4000) || 'Nothing.';

/** Proposes the notes of a handover. */
export function describeStatus(incident: IncidentView, runs: IncidentRuns): { done: string; running: string } {
  const done: string[] = [];
  const running: string[] = [];
  for (const member of incident.members) {
    const name = incident.members.length === 1 ? '' : `${systemName(member.system)}: `;
    const view = runs.get(member.run?.id ?? '')?.view;
    if (view === undefined) running.push(`${name}${describeMember(incident, member)}.`);
    else if (view.finished_at !== null) done.push(`${name}${memberStatusLabel(incident, member, view).word}.`);
    else {
      done.push(name + describeDoneSteps(view));
      running.push(name + describeRunningSteps(view));
    }
  }
  return { done: toNotes(done), running: toNotes(running) };
}

export const MEMBER = {
  start: ({ state, needs_operator: need }: IncidentMember) =>
    need?.code === 'waiting' ? 'Start anyway…' : state === 'ended' ? 'Start new attempt…' : 'Start…',
  retry: 'Retry',
  startAnyway: 'Start anyway…',
  changeSettings: 'Start with other settings…',
  remove: 'Remove from incident…',
  viewRun: 'View run',
  abortReason: (reason: string) => `Abort reason: ${toSentence(reason)}`,
  startsWhen: (isAutomatic: boolean) =>
    isAutomatic
      ? 'This system starts automatically when its dependencies have recovered.'
      : 'Start this system when its dependencies have recovered.',
};

export const START_MEMBER = {
  title: ({ system, state }: IncidentMember) => `Start ${systemName(system)} ${state === 'ended' ? 'again' : 'anyway'}`,
  early: (incident: IncidentView, { system, lacking }: IncidentMember) =>
    `${systemName(system)} depends on ${nameLacking(incident, lacking)}, which ${lacking.length === 1 ? 'has' : 'have'} not recovered yet.`,
  sameSettings: 'The run uses the restore point and the target that were selected for this incident.',
  reason: 'Reason for starting',
  submit: (system: string) => `Start ${systemName(system)}`,
};

export const REMOVE_MEMBER = {
  title: (system: string) => `Remove ${systemName(system)} from the incident`,
  consequence: 'Other systems will no longer wait for it. You can add it again later.',
  reason: 'Reason for removal',
  submit: 'Remove system',
};
