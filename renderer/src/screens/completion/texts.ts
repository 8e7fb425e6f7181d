/** UI strings for the completion screen. Its heading and warnings come from the contract. */
import type { NormalItem, NormalState } from '../../../../electron/contract/return-to-normal.ts';
import type { Health } from '../../../../electron/contract/run/health.ts';
import { formatDuration, pluralize, SPELLED_OUT } from '../../../../electron/contract/wording.ts';
import { RESULT_STATUS, type StatusLabel } from '../../components/texts.ts';
import { systemName } from '../../wording.ts';

type Objective = 'RTO' | 'RPO';

export const SUBSTITUTED: StatusLabel = { word: 'Substitute command', shape: 'sim', tone: 'violet' };

export const END = {
  close: 'Close incident…',
  report: 'Open report',
  startAgain: (system: string | null) => `Start new attempt${system === null ? '' : ` for ${systemName(system)}`}…`,
  viewStepsOf: (system: string) => `View the steps of ${systemName(system)}`,
  warnings: 'Warnings',
  saved: 'Runbook changes',
  kept: (system: string) => `${systemName(system)}: replaced and kept on the target`,
  result: 'Result',
  timeline: 'View timeline',
  recordDebrief: 'Record debrief…',
  deviations: 'Steps that deviated from the runbook',
  backToSummary: 'Back to summary',
};

export const FIGURES = {
  recoveryTime: 'Recovery time',
  dataLoss: 'Data loss',
  health: 'Health checks',
  notRecovered: 'Not recovered',
  noData: 'No data',
  statusOnly: 'No content was checked',
  noHealthCheck: 'None',
  notMeasured: 'Not measured',
  period: (from: string, to: string | null) =>
    to === null ? `The incident started at ${from} UTC` : `From the incident start at ${from} to ${to} UTC`,
  restoredTo: (time: string | null, statedBy: string | undefined) => {
    if (time === null) return '';
    return `Restored to ${time} UTC${statedBy === undefined ? '' : `, stated by ${statedBy}, not measured`}`;
  },
  objective: (name: Objective) => `Measured against each system’s ${SPELLED_OUT[name]}`,
  objectives: `Objectives: ${SPELLED_OUT.RTO} and ${SPELLED_OUT.RPO}.`,
  limit: (name: Objective, seconds: number | null) =>
    seconds === null ? `no ${name}` : `${name} ${formatDuration(seconds)}`,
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

export const WITHIN_RTO_BY_PEOPLE: StatusLabel = { word: 'Within RTO', shape: 'confirmed', tone: 'green' };

export const WITHIN_RPO_AS_STATED: StatusLabel = { word: 'Within RPO, as stated', shape: 'confirmed', tone: 'grey' };

export const noObjectiveLabel = (name: Objective): StatusLabel => ({
  word: `No ${name}`,
  shape: 'skipped',
  tone: 'grey',
});

export const HEALTH_LABELS = {
  passed: RESULT_STATUS.passed,
  expired: { word: 'Certificate expired', shape: 'unknown', tone: 'amber' },
  manual: { word: 'Confirmed', shape: 'confirmed', tone: 'green' },
  failed: RESULT_STATUS.failed,
  different: { word: 'Different', shape: 'needs', tone: 'amber' },
  disputed: { word: 'Not working', shape: 'failed', tone: 'red' },
  'not-run': { word: 'Not run', shape: 'unknown', tone: 'amber' },
  none: { word: 'No check', shape: 'unknown', tone: 'amber' },
  incomplete: RESULT_STATUS.inconclusive,
} as const satisfies Record<Health['state'], StatusLabel>;

const ITEM_BUTTONS: Readonly<Record<NormalItem['kind'], string>> = {
  differences: 'Review…',
  dns: 'Verify…',
  job: 'Release…',
  rotation: 'Rotate…',
  images: 'Move…',
  refresh: 'Refresh…',
  backup: 'Verify…',
  reboot: 'Reboot…',
  nightly: 'Schedule…',
  'new-standby': 'Set…',
  kit: 'Pack…',
  standby: 'Seed…',
  failback: 'Fail back…',
  manual: 'Confirm…',
};

export const ITEM_LABELS: Readonly<Record<NormalState | 'manual', StatusLabel>> = {
  open: { word: 'Open', shape: 'pending', tone: 'grey' },
  failed: RESULT_STATUS.failed,
  done: { word: 'Done', shape: 'sensed', tone: 'green' },
  manual: { word: 'Marked as done', shape: 'confirmed', tone: 'grey' },
};

export const NORMAL = {
  title: 'Return to normal',
  button: ({ kind, state }: NormalItem) => (state === 'done' ? 'View' : ITEM_BUTTONS[kind]),
  buttonFor: (button: string, title: string) => `${button} (${title})`,
  'back-up': { label: 'Back up now and verify', busy: 'Backing up…' },
  verify: { label: 'Verify the latest backups', busy: 'Testing…' },
  dns: { label: 'Resolve the names', busy: 'Resolving…' },
  verifyOnly: 'Only verify',
  job: { label: 'Release', busy: 'Releasing…' },
  images: { label: 'Move the images', busy: 'Moving…' },
  registry: {
    label: 'Permanent registry',
    placeholder: 'registry.example.com',
    hint: 'If it needs a login, run skopeo login first.',
  },
  findings: 'Open findings',
  needDecision: 'Decide the open findings first.',
  askingGit: 'Asking Git whether it has moved…',
  needGit: 'Wait for the answer from Git.',
  gitFailed: 'It is not known whether Git has moved: the comparison failed.',
  needRegistry: 'Enter the registry.',
  refresh: { label: 'Refresh', busy: 'Refreshing…' },
  reboot: { label: 'Reboot now', busy: 'Waiting for up to 10 min…' },
  standby: { label: 'Seed the standby', busy: 'Seeding…' },
  failback: { label: 'Fail back now', busy: 'Failing back…' },
  discardUnlogged: 'Discard the rows of these unlogged tables',
  preparation: 'Prepare for the next incident',
  confirm: { label: 'Mark as done', busy: 'Saving…' },
  manually: 'Mark as done instead…',
  close: 'Close',
  command: (site: string) => `Command for ${site}`,
  installsKeys: (systems: readonly string[]) =>
    `This first installs read-only access for ${systems.map(systemName).join(', ')} on the new site.`,
  reason: { label: 'Reason', hint: 'What was done, or why it is not needed. The audit log records it.' },
};

export const TONES = { success: 'green', warning: 'amber', failure: 'red' } as const;
