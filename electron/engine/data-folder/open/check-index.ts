/** The verifier ignores the index, but all other code reads the audit log through it, so it needs its own check. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AuditLogVerification } from '../../../contract/audit-log.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';

const FALSE_INDEX = {
  seq: null,
  kind: 'index.other',
  message:
    'The audit log is intact, but its index was modified and may hide entries. Close Blackstart, keep a copy of the data folder as evidence, then delete its "index" subfolder.',
};

/** @param openJournal Only called if the audit log is intact and has an index. */
export function withIndexChecked(
  found: AuditLogVerification,
  dataDir: string,
  openJournal: () => JournalReader,
): AuditLogVerification {
  const isFalse = found.ok && existsSync(join(dataDir, 'index')) && openJournal().index?.hasFalseFile() === true;
  return isFalse ? { ...found, ok: false, problems: [FALSE_INDEX] } : found;
}
