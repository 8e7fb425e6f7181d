/** Recognises a repository by listing it with its own tool. */
import { EngineError } from '../../../contract/errors.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/restore-test.ts';
import { type BackupContext } from '../../backups/core/context.ts';
import { describeBackup, traitsOf } from './describe-backup.ts';
import { backupTitle } from '../restore-points/detect-content.ts';
import type { FoundRestorePoint } from '../restore-points/find-restore-points.ts';
import { listRepository } from '../restore-points/list-repository.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import { backupName } from '../../backups/names/series.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { RepositoryFormat } from '../../backups/formats/format.ts';

export async function recogniseRepository(
  given: BackupSource,
  repository: FoundRestorePoint,
  { engine, format }: { engine: BackupFormatId; format: RepositoryFormat },
  place: BackupLocation,
  context: BackupContext,
): Promise<RecognisedBackup> {
  const { at, folder } = repository;
  const found = { source: { ...given, at }, engine, format, marks: folder?.marks ?? [] };
  const listed = await listRepository(found, place, context, context.passwordSecret ?? BACKUP_SECRET);
  const { known } = listed;
  const { title } = format.repository;
  const closed: RecognisedBackup = {
    name: backupName(known.source.stanza?.replaceAll('*', '') ?? at),
    summary: `${title}, encrypted`,
    engine: null,
    version: null,
    layers: [],
    pattern: at,
    copies: [],
    others: [],
    needs: 'passphrase',
    ...known,
  };
  if (listed.state === 'failed' && place.program !== undefined && listed.result.evidence.fault === 'missing')
    throw new EngineError('not-found', `No ${title} was found at ${at}.`, { hint: 'Check the address.' });
  if (listed.state === 'failed')
    throw new EngineError('bad', listed.result.summary, { hint: 'Check the job that creates this backup.' });
  if (listed.state === 'locked') {
    if (listed.lack === 'key') return { ...closed, summary: `${title} with an external key file`, needs: 'key' };
    return listed.lack === 'passphrase' ? closed : { ...closed, summary: `${title}: the passphrase is incorrect` };
  }
  const copies = listed.copies.map(({ name, size, madeMs }) => ({
    name,
    size,
    made_at: new Date(madeMs).toISOString(),
  }));
  const { version } = listed;
  const [stanza = '', ...others] = listed.stanzas;
  return {
    ...closed,
    engine,
    ...traitsOf(engine, closed.cipher),
    is_encrypted: listed.spec.cipher !== undefined,
    version,
    copies,
    host_note: listed.hostNote,
    needs: null,
    summary: describeBackup(backupTitle(engine, version ?? ''), copies, context.clock.now()),
    ...(others.length === 0
      ? {}
      : { name: backupName(stanza.replaceAll('*', '')), source: { ...closed.source, stanza }, other_stanzas: others }),
  };
}
