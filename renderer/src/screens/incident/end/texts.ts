/** UI strings for the result of an incident. */
import type { IncidentMode, IncidentView } from '../../../../../electron/contract/incident-view.ts';
import { formatDuration, pluralize, SPELLED_OUT } from '../../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../../components/texts.ts';
import { nameSystems, systemName } from '../../../wording.ts';

type Systems = readonly { system: string }[];
type Objective = 'RTO' | 'RPO';

const are = (systems: Systems): string => `${nameSystems(systems)} ${systems.length === 1 ? 'is' : 'are'}`;

function describePlace({ mode, members }: IncidentView): string {
  if (mode === 'rehearsal') return ' in the sandbox';
  const [target, ...others] = new Set(members.map((member) => member.target));
  return target === undefined || others.length > 0 ? '' : ` on ${target.replace(/^.*@/u, '')}`;
}

export const VERDICT = {
  noun: (mode: IncidentMode) => (mode === 'live' ? 'Recovery' : 'Rehearsal'),
  complete: (noun: string) => `${noun} complete`,
  withWarnings: (noun: string) => `${noun} complete with warnings`,
  notVerified: (noun: string) => `${noun} not verified`,
  incomplete: (noun: string) => `${noun} incomplete`,
  down: (down: Systems, all: Systems) =>
    all.length === 0 ? 'The incident has no systems.' : `${are(down)} not recovered.`,
  unverified: (systems: Systems) => `${are(systems)} not verified as fully working.`,
  recovered: (incident: IncidentView, systems: Systems, late: Systems) =>
    `${are(systems)} recovered${describePlace(incident)}.${late.length === 0 ? '' : ` ${nameSystems(late)} missed an objective.`}`,
  warning: (systems: Systems, warning: string) =>
    `${systems.map(({ system }) => systemName(system)).join(', ')}: ${warning}`,
  notStarted: 'The recovery was not started.',
  unfinished: 'The run has not finished.',
  partly: 'It was closed as partly recovered.',
  missed: (objective: Objective) => `The ${objective} was exceeded.`,
};

export const END = {
  close: 'Close and sign report…',
  report: 'Open report',
  startAgain: (system: string | null) => `Start new attempt${system === null ? '' : ` for ${systemName(system)}`}…`,
  viewSteps: 'View steps',
  viewStepsOf: (system: string) => `View the steps of ${systemName(system)}`,
  warnings: 'Warnings',
  saved: 'Runbook changes',
  kept: (system: string) => `${systemName(system)}: replaced and kept on the target`,
  paused: (system: string) => `${systemName(system)}: paused at the handover`,
};

export const FIGURES = {
  recoveryTime: 'Recovery time',
  dataLoss: 'Data loss',
  health: 'Health checks',
  notRecovered: 'Not recovered',
  notMeasured: 'Not measured',
  period: (from: string, to: string | null) =>
    to === null ? `The incident started at ${from} UTC` : `From the incident start at ${from} to ${to} UTC`,
  restoredTo: (time: string | null) => (time === null ? '' : `Restored to ${time} UTC`),
  objective: (name: Objective) => `Targets are each system’s ${SPELLED_OUT[name]}`,
  target: (seconds: number | null) => (seconds === null ? 'no target' : `target ${formatDuration(seconds)}`),
  count: (some: number, all: number) => `${some} of ${all}`,
  healthNote: (manual: number, sandbox: boolean) =>
    manual > 0
      ? `${pluralize(manual, 'system was', 'systems were')} confirmed manually`
      : `Checked ${sandbox ? 'in the sandbox' : 'automatically by the runbooks'}`,
};

export function objectiveLabel(name: Objective, isMet: boolean | null): StatusLabel {
  if (isMet === null) return { word: `${name} not verified`, shape: 'unknown', tone: 'grey' };
  return isMet
    ? { word: `${name} met`, shape: 'sensed', tone: 'green' }
    : { word: `${name} missed`, shape: 'failed', tone: 'red' };
}

export const noObjectiveLabel = (name: Objective): StatusLabel => ({
  word: `No ${name}`,
  shape: 'skipped',
  tone: 'grey',
});

export const HEALTH_LABELS = {
  passed: { word: 'Passed', shape: 'sensed', tone: 'green' },
  expired: { word: 'Certificate expired', shape: 'unknown', tone: 'amber' },
  manual: { word: 'Confirmed', shape: 'confirmed', tone: 'green' },
  failed: { word: 'Failed', shape: 'failed', tone: 'red' },
  different: { word: 'Different', shape: 'needs', tone: 'amber' },
  disputed: { word: 'Not working', shape: 'failed', tone: 'red' },
  notRun: { word: 'Not run', shape: 'unknown', tone: 'amber' },
  none: { word: 'No check', shape: 'unknown', tone: 'amber' },
  incomplete: { word: 'Incomplete', shape: 'unknown', tone: 'amber' },
} as const satisfies Record<string, StatusLabel>;
