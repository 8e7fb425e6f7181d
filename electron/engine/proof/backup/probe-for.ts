/** A backup without a runbook, as a runbook would name it. */
import type { BackupEngine } from '../../../contract/check.ts';
import type { BackupSource } from '../../../contract/prove.ts';
import type { BackupProbe } from '../examine/probe.ts';

/** The name of the passphrase or key that opens the backup. */
export const BACKUP_SECRET = 'backup_key';

/** The check that a runbook would hold for this source. */
export function probeFor(
  { at, endpoint, region, credentials, database, stanza }: BackupSource,
  engine: BackupEngine,
): BackupProbe {
  return { kind: 'backup', engine, level: 'listed', at, endpoint, region, credentials, database, stanza };
}
