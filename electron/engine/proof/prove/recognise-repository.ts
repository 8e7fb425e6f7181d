/** A repository, listed by its own program. */
import { EngineError } from '../../../contract/errors.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/prove.ts';
import { InconclusiveError, type ProbeContext, type RepositoryCopy } from '../examine/probe.ts';
import { describeBackup, traitsOf } from './describe-backup.ts';
import { backupTitle } from '../backup/copies/detect-content.ts';
import type { FoundCopy } from '../backup/copies/find-copies.ts';
import type { Place } from '../backup/sources/place.ts';
import { probeFor, BACKUP_SECRET } from '../backup/probe-for.ts';
import { backupName } from '../backup/copies/series.ts';
import type { BackupEngine } from '../../../contract/check.ts';
import type { RepositoryFormat } from '../backup/format.ts';
import { guardProbe } from '../examine/guard-probe.ts';
import { proveRemoteBackup } from '../backup/sources/remote/prove-remote.ts';
import { isRemoteAddress } from '../backup/sources/remote/remote-address.ts';
import { withStoredCredentials } from '../backup/sources/s3/stored-credentials.ts';

export async function recogniseRepository(
  given: BackupSource,
  repository: FoundCopy,
  { engine, format }: { engine: BackupEngine; format: RepositoryFormat },
  place: Place,
  context: ProbeContext,
): Promise<RecognisedBackup> {
  const { at, folder } = repository;
  const source = { ...given, at };
  const { title, isAlwaysEncrypted, look } = format.repository;
  const known = (await look?.(source, folder?.marks ?? [], place, context)) ?? { source };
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
  const isEncrypted = isAlwaysEncrypted || closed.cipher !== undefined;
  if (isEncrypted && context.secrets.get(BACKUP_SECRET) === null) return closed;
  const listed: RepositoryCopy[] = [];
  const probe = {
    ...probeFor(closed.source, engine),
    ...(isEncrypted ? { cipher: { secret: BACKUP_SECRET, answer: closed.cipher } } : {}),
  };
  const { outcome, summary, evidence } = await withStoredCredentials(probe, context, (withKeys) =>
    guardProbe(probe, withKeys, () => {
      const listing: ProbeContext = { ...withKeys, observer: { listed: (all) => void listed.push(...all) } };
      return isRemoteAddress(at) ? proveRemoteBackup(probe, format, listing) : format.repository.prove(probe, listing);
    }),
  );
  const { reason, fault, postgres, size } = evidence;
  // Some repositories show only to their program whether they are encrypted.
  if (reason === 'secret-missing' && !isEncrypted)
    return evidence['needs'] === 'key'
      ? { ...closed, summary: `${title}, whose key is kept outside it`, needs: 'key' }
      : closed;
  if (outcome === 'unknown') throw new InconclusiveError(typeof reason === 'string' ? reason : 'fault', summary);
  if (fault === 'wrong-key' && (isEncrypted || context.secrets.get(BACKUP_SECRET) !== null))
    return { ...closed, summary: `${title}: the passphrase does not open it` };
  if (listed.length === 0) throw new EngineError('bad', summary, { hint: 'Look at the job that writes this backup.' });
  const { own, stanzas } = splitSeries(listed);
  const copies = own.map((copy, index) => ({
    name: copy.name,
    size: index === 0 && typeof size === 'number' ? size : copy.size,
    made_at: new Date(copy.madeMs).toISOString(),
  }));
  const version = typeof postgres === 'string' ? postgres : null;
  const [stanza = '', ...others] = stanzas;
  return {
    ...closed,
    engine,
    ...traitsOf(engine, closed.cipher),
    version,
    copies,
    needs: null,
    summary: describeBackup(backupTitle(engine, version ?? ''), copies, context.clock.now()),
    ...(others.length === 0
      ? {}
      : { name: backupName(stanza.replaceAll('*', '')), source: { ...closed.source, stanza }, other_stanzas: others }),
  };
}

/** Snapshots of another host or other paths are no older copies. Each series is named by the first word that only it has. */
function splitSeries(listed: readonly RepositoryCopy[]): { own: RepositoryCopy[]; stanzas: string[] } {
  const groups = [...Map.groupBy(listed, ({ series }) => series.join('\n')).values()];
  const words = groups.map(([newest]) => newest?.series ?? []);
  const stanzas = words.flatMap(
    (own) => own.find((word) => words.every((other) => other === own || !other.includes(word))) ?? [],
  );
  return { own: groups[0] ?? [], stanzas };
}
