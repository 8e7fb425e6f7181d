/** `backup`: one backup is proven level by level as far as the check asks. */
import type { BackupEngine } from '../../../../contract/check.ts';
import { postgresCustom, postgresPlain, postgresDumpall } from '../../backup/formats/postgres-dump/postgres-dump.ts';
import { proveNewestBackup } from '../../backup/levels/prove-newest-backup.ts';
import { proveS3Backup } from '../../backup/sources/found-in-s3.ts';
import { mongodump } from '../../backup/formats/mongodump/mongodump.ts';
import { mysqldump } from '../../backup/formats/mysqldump/mysqldump.ts';
import { probePgBackRest } from '../../backup/formats/pgbackrest/pgbackrest.ts';
import type { BackupReader } from '../../backup/format.ts';
import { probeRestic } from '../../backup/formats/restic.ts';
import { sqlite } from '../../backup/formats/sqlite/sqlite.ts';
import { tar } from '../../backup/formats/tar/tar.ts';
import { velero } from '../../backup/formats/velero.ts';
import { probePgBackRestInS3 } from '../../backup/formats/pgbackrest/with-local-mirror.ts';
import { type ProbeRunner, unknown, type BackupProbe } from '../../examine/probe.ts';
import { isS3Address } from '../../backup/sources/s3/s3-address.ts';

/** Refuses what makes no sense or is not supported before anything is read; everything else is said by the ladder. */
export const probeBackup: ProbeRunner<'backup'> = async (probe, context) => {
  const senseless = senselessLevel(probe);
  if (senseless !== null) return unknown('refused', senseless);
  // restic has an S3 client of its own, and speaks to other places as well
  if (probe.engine === 'restic') return probeRestic(probe, context);
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//iu.exec(probe.at)?.[1];
  if (scheme !== undefined && !isS3Address(probe.at))
    return unknown(
      'unsupported',
      `Blackstart cannot read backups at ${scheme}:// addresses. Copy the backup to this laptop first.`,
    );
  if (probe.engine === 'pgbackrest')
    return isS3Address(probe.at) ? probePgBackRestInS3(probe, context) : probePgBackRest(probe, context);
  const reader = READERS[probe.engine];
  if (isS3Address(probe.at)) return proveS3Backup(probe, reader, context);
  return proveNewestBackup(probe, context.resolve(probe.at), reader, context);
};

const READERS: Readonly<Record<Exclude<BackupEngine, 'pgbackrest' | 'restic'>, BackupReader>> = {
  'postgres-custom': postgresCustom,
  'postgres-plain': postgresPlain,
  'postgres-dumpall': postgresDumpall,
  sqlite,
  mysqldump,
  mongodump,
  tar,
  velero,
};

/** Passing a level that nothing was asked for would prove nothing. */
function senselessLevel(probe: BackupProbe): string | null {
  if (probe.level === 'asserted' && probe.assert === undefined)
    return 'The check asks for the proof level "asserted", but gives no queries. Add `assert`.';
  if (probe.level === 'key-proven' && probe.key === undefined)
    return 'The check asks for the proof level "key-proven", but names no key. Add `key`.';
  return null;
}
