/** What is wrong with a backup. The code that finds a fault gives it its code; nothing reads the words afterwards. */
import type { BackupFault } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';
import { fail, type Verdict } from './outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface FoundFault {
  fault: BackupFault;
  /** May be recorded anywhere: it quotes no row and nothing else of the file. */
  detail: string;
  /** The same with a quote from the file, for a person who may see the data. */
  detailWithData?: string;
}

export const faultDamaged = (detail: string): FoundFault => ({ fault: 'damaged', detail });
export const faultCutOff = (detail: string): FoundFault => ({ fault: 'cut-off', detail });
export const faultEmpty = (detail: string): FoundFault => ({ fault: 'empty', detail });
export const faultUnproven = (detail: string): FoundFault => ({ fault: 'unproven', detail });

export const NOT_SHOWN = '… (not shown, because it may be data)';

/** Damage that is best explained by a piece of the file. That may be a row, unless it is the message of a dump program. */
export function faultQuotingFile(before: string, quote: string, after = ''): FoundFault {
  const detailWithData = `${before} "${quote}"${after}`;
  return /^(?:pg_|mysql|mariadb-|mongo)dump/u.test(quote)
    ? faultDamaged(detailWithData)
    : { ...faultDamaged(`${before} ${NOT_SHOWN}${after}`), detailWithData };
}

/** The same fault, as a part of a longer sentence. */
export function prefixFault(prefix: string, { fault, detail }: FoundFault): FoundFault {
  return { fault, detail: `${prefix}: ${detail}` };
}

/** A fault that is found deep inside a reader. */
export class FaultError extends Error implements FoundFault {
  readonly fault: BackupFault;
  readonly detail: string;

  constructor(detail: string, fault: BackupFault = 'damaged') {
    super(detail);
    this.fault = fault;
    this.detail = detail;
  }
}

/** @param name null for a part, whose name stands beside the sentence in the tree */
export const describeFault = (name: string | null, detail: string): string =>
  name === null ? toSentence(detail) : `${name}: ${toSentence(detail)}`;

export function backupFailed(fault: BackupFault, summary: string, evidence: BackupFacts): Verdict {
  return fail(summary, { ...evidence, fault });
}
