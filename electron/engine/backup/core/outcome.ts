/** The four outcomes of a test or a check. */
import { ProbeResult, Evidence } from '../../../contract/readiness.ts';

type FindingOf<O extends ProbeResult['outcome']> = (
  summary: string,
  evidence?: Evidence,
) => ProbeResult & { outcome: O };

export const pass: FindingOf<'pass'> = (summary, evidence = {}) => ({ outcome: 'pass', summary, evidence });
export const warn: FindingOf<'warn'> = (summary, evidence = {}) => ({ outcome: 'warn', summary, evidence });
export const fail: FindingOf<'fail'> = (summary, evidence = {}) => ({ outcome: 'fail', summary, evidence });
/** @param reason a word for machines: unreachable, tool-missing, no-space, cancelled, unsupported, … */
export const unknown = (reason: string, summary: string, evidence: Evidence = {}): ProbeResult => ({
  outcome: 'unknown',
  summary,
  evidence: { ...evidence, reason },
});

/** Thrown where a probe cannot tell: the scheduler turns it into `unknown` with this reason. */
export class InconclusiveError extends Error {
  override readonly name = 'InconclusiveError';
  readonly reason: string;
  readonly evidence: Evidence;

  constructor(reason: string, message: string, evidence: Evidence = {}) {
    super(message);
    this.reason = reason;
    this.evidence = evidence;
  }
}

/** Reasons that lie with this laptop, its network, its credentials or this version of Blackstart. */
const NOT_THE_BACKUP =
  /^(?:\w+-missing|no-\w+|not-found|unreachable|tls|clock|credentials|login|denied|server-\w+|unsupported|tool-too-old|version)$/u;

export function isNotTheBackupsFault(kind: string, { reason }: Evidence): boolean {
  return kind === 'backup' && typeof reason === 'string' && NOT_THE_BACKUP.test(reason);
}
