/** UI strings for the readiness checks on the system screen. */
import type { ReactNode } from 'react';
import type { CheckResult, Evidence, ReadinessReport } from '../../../../electron/contract/readiness.ts';
import type { VerificationLevel } from '../../../../electron/contract/vocabulary.ts';
import {
  formatAgo,
  formatRoughDuration,
  capitalize,
  formatBytes,
  formatDuration,
  formatUtcDateTime,
  pluralize,
} from '../../../../electron/contract/wording.ts';
import { rich } from '../../rich.ts';
import { formatDayTime } from '../../wording.ts';
import { FORM } from '../../components/texts.ts';
import { isFailedBackup } from '../../../../electron/contract/failed-backup.ts';
import { timeSourceName } from '../../../../electron/contract/time-sources.ts';

export const READINESS = {
  title: 'Checks',
  expiredShortcut: 'Run only expired and new checks',
  changeValues: 'Parameters…',
  checkWhatExpired: 'Run expired checks',
  checkAll: (seconds: number | null) =>
    seconds === null ? 'Run all checks' : `Run all checks (about ${formatDuration(seconds)})`,
  runbook: 'Runbook',
  openIn: (count: number, title: string) =>
    `“${title}” has ${pluralize(count, 'required check', 'required checks')} left to pass.`,
  showOpen: 'Show its checks',
  forgetShortcut: 'Clear cached secrets',
  cachedSecrets: (names: ReactNode, isOne: boolean) =>
    rich`Cached in memory for these checks: ${names}. ${isOne ? 'It is' : 'They are'} never written to disk and will be cleared when you close Blackstart.`,
  forget: (isOne: boolean) => (isOne ? 'Clear secret' : 'Clear secrets'),
  servicesDown: 'Services down',
  serviceNeeded: (because: string, count: number) =>
    `${because}; required by ${pluralize(count, 'step or check', 'steps or checks')}`,
  openServiceStatus: 'Open service status',
  noChecks: 'This runbook has no checks.',
};

export const DOWN = { word: 'Down', shape: 'dead', tone: 'red' } as const;
export const WHY_DOWN = {
  marked: 'is marked as down',
  scenario: 'is assumed to be down, so the recovery cannot use it',
} as const;

/** The check table and the detail panel. */
export const CHECKS = {
  checks: 'Checks',
  columns: [{ hidden: 'Status' }, 'Check', 'Result', { numeric: 'Valid for' }],
  checking: { word: 'Checking', shape: 'running', tone: 'blue' },
  proveShortcut: 'Run a restore test of this backup',
  selectedCheck: 'Selected check',
  severity: (severity: string) => (severity === 'blocker' ? 'required for recovery' : 'warning only'),
  checked: ({ duration_ms, expires_at }: CheckResult, time: string, now: number) =>
    `Checked ${time} UTC${duration_ms === null || duration_ms < 1000 ? '' : `, took ${formatDuration(duration_ms / 1000)}`}${expires_at === null ? '' : `, expires ${formatDayTime(expires_at, now)} UTC`}`,
  whatToDo: 'Suggested fix',
  signOff: 'Sign off…',
  run: (busy: boolean) => (busy ? 'Checking…' : 'Run check'),
  proveThisBackup: 'Run restore test',
  provideSecret: 'Provide secret…',
  overrideCheck: 'Override check…',
} as const;

export function validFor(check: CheckResult, now: number): string {
  if (check.checked_at === null) return 'not checked';
  if (check.outcome === 'fail') return 'failed';
  if (check.outcome === 'unknown') return 'unknown';
  if (check.outcome === 'overridden') return 'overridden';
  if (check.expires_at === null) return '–';
  const left = Date.parse(check.expires_at) - now;
  if (left <= 0) return `expired ${formatAgo(check.expires_at, now)}`;
  return check.expired ? 'expired' : formatRoughDuration(left / 1000);
}

/** Verification levels and restore speed. */
export const BACKUP = {
  created: (time: string) => `created ${time}`,
  label: (title: string, level: string | null) => `Restore test of ${title}: ${level ?? 'not verified'}`,
  hint: 'A backup is verified once it reaches “Restored”',
  failed: 'failed',
  notVerified: 'not tested',
  notAsked: 'not part of this test',
  fetched: (duration: string) => `Fetched in ${duration}. `,
  restored: (fetched: string, size: string, duration: string, rate: string) =>
    `${fetched}Restored ${size} in ${duration} (${rate}/s).`,
  projected: (size: string, duration: string) => `At this rate, ${size} would take ${duration}`,
  overTarget: (factor: string | number, target: string) => `${factor} times the ${target} RTO`,
  withinTarget: (share: number, target: string) =>
    `${share < 0.01 ? 'less than 1' : Math.round(share * 100)} % of the ${target} RTO`,
};
export const LEVEL_MEANINGS: Readonly<Record<VerificationLevel, string>> = {
  seen: 'backup exists',
  listed: 'contents can be listed',
  intact: 'checksums match',
  restored: 'on this laptop',
  asserted: 'data checks passed',
  'key-proven': 'key decrypts the data',
};

/** The dialog that signs off or overrides a check. */
export const SIGN_OFF = {
  title: (title: string) => `Override: ${title}`,
  consequence:
    'An override does not make the check pass. The check is marked as overridden, with your name and reason, until it runs again.',
  reason: (override: boolean) => (override ? 'Reason for override' : 'Evidence'),
  hint: FORM.reasonHint,
  needReason: (isOverride: boolean) => (isOverride ? 'Enter a reason.' : 'Describe the evidence.'),
  submit: (override: boolean) => (override ? 'Override check' : 'Sign off'),
};

export const SECRET = {
  dialog: { title: 'Provide a secret for the checks', label: 'Provide secret' },
  introduction:
    'The secret is cached in memory for this runbook’s checks until you select “Clear secret” or close Blackstart. It is never written to disk.',
  whichSecret: 'Secret name',
  secret: 'Secret',
  noSecrets: 'This runbook uses no secrets.',
  needSecret: 'Type or paste the secret.',
  tooShort: 'The secret must be at least 6 bytes long to be masked in output.',
};

export const VALUES = {
  title: 'Check parameters',
  resetToRunbook: 'Reset to defaults',
  useTheseValues: 'Apply',
  empty: 'This runbook has no parameters.',
};

/** Returns true if the check has never run or its result has expired. */
export function isStale(check: CheckResult): boolean {
  return check.checked_at === null || check.expired;
}

/** Returns a summary such as `11 of 13 checks passed, 1 overridden, 1 expired.` */
export function summariseChecks({ checks }: Pick<ReadinessReport, 'checks'>): string {
  if (checks.length === 0) return 'This runbook has no checks, so its readiness cannot be verified.';
  const counted = checks.filter((check) => check.outcome !== 'overridden');
  const fresh = counted.filter((check) => !isStale(check));
  const holds = fresh.filter((check) => check.outcome === 'pass').length;
  const parts = [`${holds} of ${pluralize(checks.length, 'check passed', 'checks passed')}`];
  const required = checks.filter(({ severity }) => severity === 'blocker');
  const areOthersOptional =
    holds < checks.length &&
    required.length > 0 &&
    !checks.some(isFailedBackup) &&
    required.every((check) => fresh.includes(check) && check.outcome === 'pass');
  const say = (count: number, one: string, many: string): void => {
    if (count > 0) parts.push(count === 1 ? `1 ${one}` : `${count} ${many}`);
  };
  say(fresh.filter((check) => check.outcome === 'fail').length, 'failed', 'failed');
  say(fresh.filter((check) => check.outcome === 'unknown').length, 'could not be checked', 'could not be checked');
  say(fresh.filter((check) => check.outcome === 'warn').length, 'with a warning', 'with warnings');
  say(checks.length - counted.length, 'overridden', 'overridden');
  say(counted.filter((check) => check.checked_at !== null && check.expired).length, 'expired', 'expired');
  say(counted.filter((check) => check.checked_at === null).length, 'not checked', 'not checked');
  return `${parts.join(', ')}.${areOthersOptional ? ' All required checks passed.' : ''}`;
}

type EvidenceValue = Evidence[string];

const EVIDENCE_LABELS: Readonly<Record<string, string>> = {
  level: 'Verification level',
  path: 'File',
  size: 'Size',
  age_s: 'Age when checked',
  sha256: 'SHA-256',
  reason: 'Reason',
  version: 'Version',
  not_after: 'Valid until',
  free: 'Free',
  rows: 'Rows',
  dated_by: 'Backup date source',
  made_at: 'Backup created',
  asked: 'Requested from',
  by: 'Confirmed by',
  samples: 'Samples tested',
  opened: 'Samples decrypted',
  strength: 'Verification method',
  witnesses: 'Time sources',
};
const MOMENT = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/u;

export function evidenceLabel(key: string): string {
  const words = EVIDENCE_LABELS[key] ?? key.replace(/_(?:s|ms|bytes)$/u, '').replaceAll('_', ' ');
  return capitalize(words);
}

export function formatEvidence(key: string, value: EvidenceValue): string {
  if (typeof value === 'number') {
    if (key.endsWith('_ms')) return formatDuration(value / 1000);
    if (key.endsWith('_s')) return formatDuration(value);
    if (key === 'size' || key.endsWith('bytes') || key === 'free') return formatBytes(value);
    return value.toLocaleString('en');
  }
  if (key === 'reason' && value === 'not-attested') return 'not signed off yet';
  if (key === 'strength' && value === 'authenticated') return 'authenticated (a wrong key always fails)';
  if (key === 'name' && typeof value === 'string') return timeSourceName(value);
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value === 'string') return MOMENT.test(value) ? formatUtcDateTime(value) : value;
  if (value === null) return 'none';
  if (Array.isArray(value)) return value.map((item) => formatEvidence(key, item)).join(', ');
  return Object.entries(value)
    .map(([name, inner]) => `${evidenceLabel(name)}: ${inner === undefined ? 'none' : formatEvidence(name, inner)}`)
    .join('; ');
}
