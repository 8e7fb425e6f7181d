/**
 * Describes what is wrong with a backup. The fault code is assigned where the fault is detected; messages are never
 * parsed.
 */
import type { BackupFault } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';
import { fail, type CheckVerdict } from './outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface FoundFault {
  fault: BackupFault;
  /** Safe to log anywhere, because it never quotes rows or other file content. */
  detail: string;
  /** Variant that quotes the file, for users who are allowed to see the data. */
  detailWithData?: string;
}

export const faultCorrupt = (detail: string): FoundFault => ({ fault: 'damaged', detail });
export const faultTruncated = (detail: string): FoundFault => ({ fault: 'cut-off', detail });
export const faultEmpty = (detail: string): FoundFault => ({ fault: 'empty', detail });
export const faultNotVerified = (detail: string): FoundFault => ({ fault: 'unproven', detail });

export const NOT_SHOWN = '… (redacted: may contain data)';

/**
 * Creates a corruption fault that quotes the file. The quote may be row data, so it is redacted unless it is a dump
 * tool's error message.
 */
export function faultQuotingFile(before: string, quote: string, after = ''): FoundFault {
  const detailWithData = `${before} "${quote}"${after}`;
  return /^(?:pg_|mysql|mariadb-|mongo)dump/u.test(quote)
    ? faultCorrupt(detailWithData)
    : { ...faultCorrupt(`${before} ${NOT_SHOWN}${after}`), detailWithData };
}

export function prefixFault(prefix: string, { fault, detail }: FoundFault): FoundFault {
  return { fault, detail: `${prefix}: ${detail}` };
}

/** Carries a fault out of deeply nested reader code. */
export class FaultError extends Error implements FoundFault {
  readonly fault: BackupFault;
  readonly detail: string;

  constructor(detail: string, fault: BackupFault = 'damaged') {
    super(detail);
    this.fault = fault;
    this.detail = detail;
  }
}

/** @param name null for a part, because the tree already shows its name */
export const describeFault = (name: string | null, detail: string): string =>
  name === null ? toSentence(detail) : `${name}: ${toSentence(detail)}`;

/** Returns true if the backup has failed, and a restore must not deliver its data. */
export const isUnusable = ({ outcome, evidence }: CheckVerdict): boolean =>
  outcome === 'fail' && evidence.fault !== 'incomplete';

export function backupFailed(fault: BackupFault, summary: string, evidence: BackupFacts): CheckVerdict {
  return fail(summary, { ...evidence, fault });
}
