/** UI strings for the shared components. */
import type { TaskStage } from '../../../electron/contract/long-task.ts';
import type { CheckResult } from '../../../electron/contract/readiness.ts';
import type { StepView } from '../../../electron/contract/run.ts';
import type { SignatureState } from '../../../electron/contract/runbook.ts';
import type { ReadinessState, RunStatus } from '../../../electron/contract/vocabulary.ts';
import type { GlyphShape, GlyphTone } from './Glyph.tsx';
import { FAILED_BACKUP } from '../../../electron/contract/failed-backup.ts';
import { UNOPENED_SITE_MINUTES } from '../../../electron/contract/rebuilt-site.ts';
import { formatBytes, formatDuration, systemName } from '../../../electron/contract/wording.ts';
import type { Fix, SystemVerdict } from '../../../electron/contract/prerequisites.ts';
import { NOT_RESTORED } from '../../../electron/contract/recovery-time.ts';
import { WALK_LABELS, type WalkAnswer } from '../../../electron/contract/run/walk.ts';
import { RESULT_WORDS, type RunResult } from '../../../electron/contract/results.ts';

export const FORM = {
  browse: 'Choose…',
  browseFor: (label: string) => `Choose… ${label}`,
  needName: 'Enter your name.',
  needReason: 'Enter a reason.',
  reasonHint: 'Recorded in the audit log. Press Ctrl Enter to confirm.',
  needPassphrase: 'Enter the passphrase.',
  passphrase: 'Your Blackstart passphrase',
  choose: { value: '', label: 'Select' },
};

export const CONTROLS = {
  place: ({ line, column }: { line?: number | undefined; column?: number | undefined }) =>
    line === undefined ? '' : `line ${line}${column === undefined ? '' : `, column ${column}`}`,
  enter: 'Enter',
  command: 'Command',
  more: 'More',
  troubleshooting: 'Troubleshooting',
  escapeCloses: 'close',
  escapeContinues: 'continue in the background',
  escapeCancels: 'cancel',
};

export const FIELDS = {
  yourName: 'Your name',
  newPassphrase: 'New passphrase',
  passphraseHint:
    'At least 8 characters. Four random words are easy to type under stress. The passphrase cannot be shown again.',
  repeatPassphrase: 'Confirm passphrase',
  passphrasesDiffer: 'The passphrases do not match. Enter both again.',
  secretHint: (bytes: number) =>
    `${bytes === 0 ? '' : `${bytes} bytes. `}The secret is never displayed or logged. Only its length is recorded.`,
};

export const CONTENT = {
  bytesLeftOut: (bytes: number) =>
    `\r\n[${bytes.toLocaleString('en')} bytes omitted; open the full output to see them]\r\n`,
  saved: 'Saved:',
};

export interface StatusLabel {
  word: string;
  shape: GlyphShape;
  tone: GlyphTone;
}

export const RESULT_STATUS: Readonly<Record<RunResult | 'verified', StatusLabel>> = {
  passed: { word: RESULT_WORDS.passed, shape: 'sensed', tone: 'green' },
  verified: { word: RESULT_WORDS.verified, shape: 'sensed', tone: 'green' },
  failed: { word: RESULT_WORDS.failed, shape: 'failed', tone: 'red' },
  inconclusive: { word: RESULT_WORDS.inconclusive, shape: 'unknown', tone: 'amber' },
  complete: { word: RESULT_WORDS.complete, shape: 'sensed', tone: 'green' },
  incomplete: { word: RESULT_WORDS.incomplete, shape: 'failed', tone: 'red' },
  aborted: { word: RESULT_WORDS.aborted, shape: 'skipped', tone: 'grey' },
};

const CONFIRMED_KINDS: ReadonlySet<string> = new Set(['manual', 'decide', 'approve', 'notify', 'attest']);

type Judged = Pick<StepView, 'kind' | 'simulated' | 'by_hand' | 'is_verified' | 'check_result' | 'differs' | 'walked'>;

export const WALK_STATUS: Readonly<Record<WalkAnswer, StatusLabel>> = {
  done: { word: WALK_LABELS.done, shape: 'confirmed', tone: 'green' },
  talked: { word: WALK_LABELS.talked, shape: 'sim', tone: 'violet' },
  failed: { word: WALK_LABELS.failed, shape: 'failed', tone: 'red' },
};

/** Automated results and manual confirmations always use different icons. */
function doneLabel(step: Judged): StatusLabel {
  if (step.simulated) return { word: 'Simulated', shape: 'sim', tone: 'violet' };
  if (step.differs === 'not-ready') return { word: 'Differences', shape: 'failed', tone: 'red' };
  if (step.differs === 'at-risk') return { word: 'Differences', shape: 'needs', tone: 'amber' };
  if (step.check_result === 'failed') return { word: 'Done manually, check failed', shape: 'failed', tone: 'red' };
  if (step.check_result === 'unknown') return RESULT_STATUS.inconclusive;
  if (step.by_hand === true)
    return {
      word: `Done manually, ${step.is_verified === true ? 'verified' : 'not verified'}`,
      shape: 'confirmed',
      tone: 'green',
    };
  return CONFIRMED_KINDS.has(step.kind)
    ? { word: 'Done, confirmed', shape: 'confirmed', tone: 'green' }
    : { word: 'Done, automated', shape: 'sensed', tone: 'green' };
}

export function stepStatusLabel(
  step: Judged & Pick<StepView, 'state' | 'waiting_for' | 'point_of_no_return'>,
): StatusLabel {
  if (step.walked !== undefined) return WALK_STATUS[step.walked.answer];
  switch (step.state) {
    case 'pending':
      return step.point_of_no_return
        ? { word: 'Not started; irreversible', shape: 'ponr', tone: 'amber' }
        : { word: 'Not started', shape: 'pending', tone: 'grey' };
    case 'waiting':
      return step.waiting_for === 'third-party'
        ? { word: 'Third party', shape: 'blocked', tone: 'grey' }
        : { word: 'Action needed', shape: 'needs', tone: 'amber' };
    case 'running':
      return { word: 'Running', shape: 'running', tone: 'blue' };
    case 'succeeded':
      return doneLabel(step);
    case 'failed':
      return RESULT_STATUS.failed;
    case 'skipped':
      return { word: 'Skipped', shape: 'skipped', tone: 'grey' };
    case 'deferred':
      return { word: 'Deferred', shape: 'deferred', tone: 'grey' };
    case 'overridden':
      return { word: 'Overridden', shape: 'overridden', tone: 'amber' };
    case 'unknown':
      return { word: 'Outcome unknown', shape: 'unknown', tone: 'amber' };
    case 'not_executed':
      return { word: 'Not run', shape: 'skipped', tone: 'grey' };
  }
}

export const RUN_LABELS: Readonly<Record<RunStatus, StatusLabel>> = {
  running: { word: 'Running', shape: 'running', tone: 'blue' },
  waiting: { word: 'Action needed', shape: 'needs', tone: 'amber' },
  succeeded: RESULT_STATUS.complete,
  failed: { word: 'Step failed', shape: 'failed', tone: 'red' },
  aborted: RESULT_STATUS.aborted,
  interrupted: { word: 'Interrupted', shape: 'unknown', tone: 'amber' },
};

export const NOT_RESTORED_LABEL: StatusLabel = { word: NOT_RESTORED, shape: 'failed', tone: 'red' };

export const FAILED_BACKUP_LABEL: StatusLabel = { word: FAILED_BACKUP, shape: 'failed', tone: 'amber' };

export const READINESS_LABELS: Readonly<Record<ReadinessState, StatusLabel>> = {
  READY: { word: 'Checks passed', shape: 'sensed', tone: 'green' },
  READY_WITH_OVERRIDES: { word: 'Checks passed with overrides', shape: 'overridden', tone: 'amber' },
  NEEDS_VERIFICATION: RESULT_STATUS.inconclusive,
  NOT_READY: { word: 'Not ready', shape: 'failed', tone: 'red' },
};

export function checkStatusLabel(check: Pick<CheckResult, 'outcome' | 'expired' | 'kind' | 'checked_at'>): StatusLabel {
  if (check.outcome === 'overridden') return { word: 'Overridden', shape: 'overridden', tone: 'amber' };
  if (check.checked_at === null) return { word: 'Not checked', shape: 'pending', tone: 'grey' };
  if (check.expired) return { word: 'Expired', shape: 'stale', tone: 'amber' };
  switch (check.outcome) {
    case 'pass':
      return check.kind === 'attest'
        ? { word: 'Confirmed manually', shape: 'confirmed', tone: 'green' }
        : RESULT_STATUS.passed;
    case 'warn':
      return { word: 'Warning', shape: 'needs', tone: 'amber' };
    case 'fail':
      return RESULT_STATUS.failed;
    case 'unknown':
      return RESULT_STATUS.inconclusive;
  }
}

export const SIGNATURE_LABELS: Readonly<Record<SignatureState['state'], StatusLabel>> = {
  signed: { word: 'Signed', shape: 'sensed', tone: 'green' },
  unsigned: { word: 'Unsigned', shape: 'unknown', tone: 'amber' },
  untrusted: { word: 'Unknown signer', shape: 'unknown', tone: 'amber' },
  outdated: { word: 'Outdated version', shape: 'stale', tone: 'amber' },
  altered: { word: 'Modified', shape: 'failed', tone: 'red' },
};

export const STORE = {
  title: (isNew: boolean) => (isNew ? 'Choose a passphrase' : 'Unlock the credential file'),
  why: 'The keys and passwords of your systems are stored in an encrypted credential file on this laptop.',
  newHint: (isOnly: boolean) =>
    `At least 8 characters. It cannot be reset.${isOnly ? ' It also starts recoveries and signs reports, so you need no other.' : ''}`,
  whose: (owner: string | undefined) => `The passphrase of ${owner ?? 'the credential file'}.`,
  shared: 'Several people use this laptop, and each has a separate personal passphrase',
  missingName: 'Enter your name',
  passphrase: 'Passphrase',
  missing: 'Enter the passphrase',
  submit: 'Continue',
};

export const REBUILT_SITE = {
  open: 'Open rebuilt site',
  preview: 'Open',
  previewOf: (name = 'rebuilt site') => `Open ${name}`,
  opening: 'Opening…',
  show: 'Show',
  remove: 'Remove',
  several: (system: string, count: number) => `${count} rebuilt sites of ${systemName(system)} are running.`,
  running: (system: string, isOpen: boolean) =>
    isOpen
      ? `The rebuilt site of ${systemName(system)} is running until you close its window.`
      : `The rebuilt site of ${systemName(system)} is running. It is removed after ${UNOPENED_SITE_MINUTES} minutes unless you open it.`,
};

export const IMAGE_SERVER = {
  title: 'Image server',
  serving: 'Serving images',
  notServing: 'Image server is off',
  close: 'Close',
  start: { button: 'Start…', title: 'Start the image server', label: 'Start' },
  stop: { button: 'Stop…', title: 'Stop the image server', label: 'Stop' },
  address: { label: 'Address of this laptop', hint: 'If you change it, the nodes need the setting again.' },
  notNeeded: 'No cluster needs it, so its login is deleted. Then remove the setting from each node:',
};

export const PUBLIC_KEY = {
  copy: 'Copy public key',
  status: (isCopied: boolean, created: string | null) =>
    [
      isCopied ? 'Copied.' : 'Copy the key below.',
      'Add it in your provider’s console, or to ~/.ssh/authorized_keys on the server.',
      ...(created === null ? [] : [`The key was created as ${created}, without a passphrase.`]),
    ].join(' '),
};

export const VERDICT_LOOKS: Readonly<Record<SystemVerdict, Omit<StatusLabel, 'word'>>> = {
  down: { shape: 'failed', tone: 'red' },
  'not-ready': { shape: 'failed', tone: 'red' },
  'at-risk': { shape: 'needs', tone: 'amber' },
  'not-checked': { shape: 'unknown', tone: 'amber' },
  'data-only': { shape: 'half', tone: 'grey' },
  'not-rehearsed': { shape: 'pending', tone: 'grey' },
  ready: { shape: 'sensed', tone: 'green' },
};

export const FINDING_LOOKS = {
  ...VERDICT_LOOKS,
  note: { shape: 'alive', tone: 'grey' },
  accepted: { shape: 'overridden', tone: 'grey' },
} as const;

export const FINDINGS = {
  title: 'Findings',
  since: (time: string) => `Since ${time}`,
  buttonFor: (button: string, subject: string) => `${button} (${subject})`,
  actions: {
    open: 'View details',
    check: 'Run checks',
    refresh: 'Refresh snapshot',
    rehearse: 'Rehearse…',
    add: 'Scan and add…',
    'add-backup': 'Select backup…',
    'add-sandbox': 'Set up sandbox…',
    'choose-sandbox': 'Set up sandbox…',
    'open-kit': 'Open kit…',
    keys: 'Open Keys',
    compare: 'View comparison',
  } satisfies Record<Fix['action'], string>,
  accept: {
    button: 'Accept…',
    title: 'Accept this finding',
    label: 'Accept finding',
    effect: 'It no longer affects the verdict, until it changes. The audit log records your name and the reason.',
  },
  withdraw: {
    button: 'Withdraw…',
    title: 'Withdraw this acceptance',
    label: 'Withdraw acceptance',
    effect: 'The finding is open again. The audit log records your name.',
  },
  ransomware: 'Accept only if you know who changed these files or rows. The backup will then be listed as verified.',
  newReference:
    'This becomes the reference backup for later comparisons, which cannot be undone. The audit log records your name.',
  reason: { label: 'Reason', hint: 'Why this loss or risk is acceptable' },
};

export const HOST_KEY_TRUST = {
  accept: 'Trust host key',
  accepted: 'The host key is trusted. Try again.',
};

export const TASK = {
  continues: 'You can use the other screens meanwhile. Closing Blackstart cancels it.',
  states: { pending: 'waiting', running: 'running', done: 'done' },
  doing: ({ doing, done_bytes: done, total_bytes: total }: TaskStage) =>
    [doing, done === null || total === null ? '' : `${formatBytes(Math.min(done, total))} of ${formatBytes(total)}`]
      .filter((part) => part !== '')
      .join(', '),
  time: (spentMs: number, leftMs: number | null) =>
    leftMs === null ? formatDuration(Math.round(spentMs / 1000)) : `${formatDuration(Math.ceil(leftMs / 1000))} left`,
  count: (done: number, total: number) => `${done} of ${total} done`,
  cancel: 'Cancel',
  stopping: 'Stopping…',
  ended: (title: string) => `Finished: ${title}`,
};
