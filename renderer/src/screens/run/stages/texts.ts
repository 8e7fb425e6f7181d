/** UI strings for the step list. The UI says "stage", because "line" could mean a line of a file or of output. */
import { STAGE_STATUS_LABELS, type StageStatus } from '../../../../../electron/contract/run/stages.ts';
import { formatRoughDuration, pluralize } from '../../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../../components/texts.ts';

const LOOKS: Readonly<Record<StageStatus, Omit<StatusLabel, 'word'>>> = {
  pending: { shape: 'pending', tone: 'grey' },
  ready: { shape: 'needs', tone: 'amber' },
  running: { shape: 'running', tone: 'blue' },
  waiting: { shape: 'needs', tone: 'amber' },
  blocked: { shape: 'blocked', tone: 'grey' },
  failed: { shape: 'failed', tone: 'red' },
  unknown: { shape: 'unknown', tone: 'amber' },
  done: { shape: 'sensed', tone: 'green' },
  partial: { shape: 'overridden', tone: 'amber' },
  different: { shape: 'needs', tone: 'amber' },
  simulated: { shape: 'sim', tone: 'violet' },
  'not-run': { shape: 'skipped', tone: 'grey' },
  'not-restored': { shape: 'failed', tone: 'red' },
  'not-needed': { shape: 'skipped', tone: 'grey' },
};

export function lineStatusLabel(status: StageStatus): StatusLabel {
  return { word: STAGE_STATUS_LABELS[status], ...LOOKS[status] };
}

/** The stage list. */
export const LINES = {
  lines: 'Stages',
  from: (time: string) => `starts ~${time}`,
  earlier: (count: number) => pluralize(count, 'earlier step', 'earlier steps'),
  later: (count: number) => pluralize(count, 'more step', 'more steps'),
  stepsLeftOut: (count: number) => `${count} not run`,
  target: (time: string) => `planned ${time}`,
  confirmed: 'Signed off',
  inParallel: 'In parallel',
  ifNeeded: 'only if needed',
  noUndo: 'irreversible',
  stops: 'needs input',
  simulated: 'simulated',
  leftOut: 'skipped in this run',
  notify: (count: number) => `${pluralize(count, 'notification', 'notifications')} to send:`,
  openNotification: 'Open pending notification',
  cleanup: 'Cleanup:',
  warnings: (count: number) => `${pluralize(count, 'warning', 'warnings')}:`,
  nextLine: 'Next stage',
  previousLine: 'Previous stage',
  nextStep: 'Next step',
  previousStep: 'Previous step',
  switchPace: (isByLines: boolean) => (isByLines ? 'Switch to step mode' : 'Switch to stage mode'),
  shortcuts: 'Keyboard shortcuts',
};

export const PROGRESS = {
  percent: (done: number) => `${done} %`,
  size: (done: string, total: string) => `${done} of ${total}`,
  available: (done: string, total: string) => `${done} of ${total} available`,
  rows: (done: number, total: number) => `${done} of ${total} done`,
};

/** The panel next to the stage list. */
export const LINE_PANEL = {
  title: (title: string) => `Stage: ${title}`,
  introduction: (stops: number) =>
    `The steps in this stage run automatically once you start it. The run pauses ${stops === 0 ? '' : 'before manual or irreversible steps, and '}if a step fails.`,
  allStages:
    'All stages of the rebuild run automatically once you start this one. The run pauses before manual steps, and if a step fails.',
  nextPrompt: (seconds: number, title: string) =>
    `Next prompt${seconds < 60 ? '' : ` in about ${formatRoughDuration(seconds)}`}: ${title}`,
  onlyRead: 'simulated: do not perform',
  startLine: (title: string) => `Start the stage “${title}”`,
  nothingAhead: 'No remaining steps need input. Keep monitoring for failures.',
  afterThat: 'Upcoming, UTC',
  thenRuns: 'The stage then continues automatically',
  watched: (isRunning: boolean, number: number, title: string) =>
    `${isRunning ? 'Running' : 'Last run'}: step ${number}, ${title}`,
  elsewhere: (hasFailed: boolean, number: number, title: string) =>
    `Step ${number} ${hasFailed ? 'failed' : 'also needs input'}: ${title}`,
  goThere: 'Go to step',
};
