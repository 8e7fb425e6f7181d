/** Links failures to the sections of docs/troubleshooting.md. A topic is the ID of an anchor on that page. */
import type { ErrorCode, ErrorEnvelope, ErrorReason } from './errors.ts';
import type { BackupFault, ProbeResult } from './readiness.ts';
import type { StepView } from './run.ts';

/** Reasons that only an `InconclusiveError` has. */
type NotVerifiedReason = 'secret-missing' | 'no-space' | 'version';
type StepFailure = 'failed' | 'interrupted' | 'health-check';
type Code = ErrorReason | BackupFault | NotVerifiedReason | `error:${ErrorCode}` | `step:${StepFailure}`;

export const HELP_TOPICS: Readonly<Record<string, readonly Code[]>> = {
  'host-key': ['host-key'],
  login: ['login-refused'],
  unreachable: ['unreachable'],
  'store-login': ['credentials'],
  'no-backup': ['no-backup', 'missing', 'deleted'],
  'wrong-key': ['wrong-key', 'secret-missing'],
  corrupt: ['damaged', 'cut-off', 'empty'],
  incomplete: ['incomplete', 'wrong-content'],
  'too-old': ['too-old'],
  ransomware: ['ransomware'],
  archived: ['archived'],
  'point-in-time': ['time-not-covered'],
  'missing-program': ['tool-missing'],
  'missing-server': ['server-missing', 'version'],
  disk: ['no-space', 'error:disk'],
  locked: ['error:locked'],
  sandbox: ['no-sandbox'],
  passphrase: ['wrong-passphrase'],
  shares: ['wrong-shares'],
  signature: ['unknown-signer', 'other-signer'],
  'not-a-kit': ['not-a-kit', 'not-signed'],
  'cannot-start': ['start-refused'],
  target: ['target-in-use'],
  'failed-step': ['step:failed'],
  'health-check': ['step:health-check'],
  interrupted: ['step:interrupted'],
  bug: ['error:internal'],
};

function topicOf(code: unknown): string | undefined {
  return Object.entries(HELP_TOPICS).find(([, codes]) => codes.some((one) => one === code))?.[0];
}

export const topicOfError = ({ reason, code }: ErrorEnvelope): string | undefined =>
  topicOf(reason) ?? topicOf(`error:${code}`);

export function topicOfTest({ outcome, evidence }: Pick<ProbeResult, 'outcome' | 'evidence'>): string | undefined {
  if (outcome === 'fail') return topicOf(evidence['fault']);
  if (outcome !== 'unknown') return undefined;
  return topicOf(evidence['host_key'] === undefined ? evidence['reason'] : 'host-key');
}

export const topicOfStep = (step: StepView): string | undefined => topicOf(codeOfStep(step));

function codeOfStep({ state, missing, fault, verb, is_health_check }: StepView): Code | null {
  if (state === 'unknown') return 'step:interrupted';
  if (state !== 'failed') return null;
  if (missing.length > 0) return 'tool-missing';
  if (fault !== undefined && fault !== 'unproven') return fault;
  if (verb === 'check-target') return 'target-in-use';
  return is_health_check === true ? 'step:health-check' : 'step:failed';
}

/** Returns a topic's Markdown, with each paragraph on one line. It ends at the next anchor or chapter. */
export function sectionOf(page: string, topic: string): string {
  const [, rest = ''] = page.replaceAll('\r\n', '\n').split(`<a id="${topic}"></a>`);
  const [section = ''] = rest.split(/^(?:<a id=|## )/mu);
  return section.trim().replaceAll(/(?<!\n)\n(?!\n)/gu, ' ');
}
