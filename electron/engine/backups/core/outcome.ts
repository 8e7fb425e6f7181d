/** The four outcomes of a restore test or check. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';

export interface CheckVerdict<Facts extends Evidence = BackupFacts> {
  outcome: ProbeResult['outcome'];
  summary: string;
  evidence: Facts;
}

interface VerdictOf<Outcome extends CheckVerdict['outcome']> {
  (summary: string, evidence?: BackupFacts): CheckVerdict & { outcome: Outcome };
  (summary: string, evidence: Evidence): ProbeResult & { outcome: Outcome };
}

export const pass: VerdictOf<'pass'> = (summary: string, evidence = {}) => ({ outcome: 'pass', summary, evidence });
export const warn: VerdictOf<'warn'> = (summary: string, evidence = {}) => ({ outcome: 'warn', summary, evidence });
export const fail: VerdictOf<'fail'> = (summary: string, evidence = {}) => ({ outcome: 'fail', summary, evidence });

/** @param reason a code such as unreachable, tool-missing, no-space, cancelled or unsupported */
export function unknown(reason: string, summary: string, evidence?: BackupFacts): CheckVerdict;
export function unknown(reason: string, summary: string, evidence: Evidence): ProbeResult;
export function unknown(reason: string, summary: string, evidence: Evidence = {}): ProbeResult {
  return { outcome: 'unknown', summary, evidence: { ...evidence, reason } };
}

/** Thrown if the outcome cannot be determined. It maps to `unknown` with this reason. */
export class InconclusiveError extends Error {
  override readonly name = 'InconclusiveError';
  readonly reason: string;
  readonly evidence: BackupFacts;

  constructor(reason: string, message: string, evidence: BackupFacts = {}) {
    super(message);
    this.reason = reason;
    this.evidence = evidence;
  }
}

/** For a repository that was there a moment ago. */
export const repositoryUnavailable = (at: string): InconclusiveError =>
  new InconclusiveError('unreachable', `The repository ${at} has become unavailable. Check its disk and server.`);

/** Reasons that are local to this laptop: its programs, network, credentials or Blackstart version. */
const NOT_THE_BACKUP =
  /^(?:\w+-missing|no-\w+|not-found|unreachable|tls|clock|credentials|login|denied|server-\w+|unsupported|tool-too-old|version)$/u;

export function isNotTheBackupsFault(kind: string, { reason }: Evidence): boolean {
  return kind === 'backup' && typeof reason === 'string' && NOT_THE_BACKUP.test(reason);
}

/** Appends a sentence that clarifies whether the backup is at fault. */
export function withBlame(verdict: CheckVerdict): CheckVerdict {
  if (!isNotTheBackupsFault('backup', verdict.evidence)) return verdict;
  const meaning =
    verdict.evidence.reason === 'unsupported'
      ? 'The integrity of the backup is unknown.'
      : 'This does not indicate a problem with the backup.';
  return { ...verdict, summary: `${toSentence(verdict.summary)} ${meaning}` };
}
