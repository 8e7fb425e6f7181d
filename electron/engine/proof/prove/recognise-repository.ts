/** A repository of restic or pgBackRest, listed by its own program. */
import { join, posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/prove.ts';
import { InconclusiveError, type ProbeContext, type RepositoryCopy } from '../readiness/probe.ts';
import { runProbe } from '../readiness/run-probe.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { describeBackup } from './describe-backup.ts';
import { backupTitle } from './detect-content.ts';
import type { FoundCopy } from './find-copies.ts';
import { detectEncryption } from './identify-copy.ts';
import type { Place } from './place.ts';
import { BACKUP_SECRET, probeFor } from './proof-context.ts';
import { backupName } from '../readiness/backup/series.ts';

export const isRepository = (engine: string | null | undefined): engine is 'restic' | 'pgbackrest' =>
  engine === 'restic' || engine === 'pgbackrest';

export async function recogniseRepository(
  given: BackupSource,
  repository: FoundCopy,
  place: Place,
  context: ProbeContext,
): Promise<RecognisedBackup> {
  const { at, folder } = repository;
  const engine = folder?.engine === 'restic' ? 'restic' : 'pgbackrest';
  const known =
    engine === 'restic'
      ? { source: { ...given, at } }
      : await readStanzas({ ...given, at }, folder?.marks ?? [], place, context);
  const title = `${engine === 'restic' ? 'restic' : 'pgBackRest'} repository`;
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
  const isEncrypted = engine === 'restic' || closed.cipher !== undefined;
  if (isEncrypted && context.secrets.get(BACKUP_SECRET) === null) return closed;
  const listed: RepositoryCopy[] = [];
  const { outcome, summary, evidence } = await runProbe(
    {
      ...probeFor(closed.source, engine),
      ...(isEncrypted ? { cipher: { secret: BACKUP_SECRET, answer: closed.cipher } } : {}),
    },
    { ...context, observer: { listed: (all) => void listed.push(...all) } },
  );
  const { reason, fault, postgres, size } = evidence;
  if (outcome === 'unknown') throw new InconclusiveError(typeof reason === 'string' ? reason : 'fault', summary);
  if (isEncrypted && fault === 'wrong-key') return { ...closed, summary: `${title}: the passphrase does not open it` };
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

/** @param indexes the file backup.info of each stanza */
async function readStanzas(
  source: BackupSource,
  indexes: readonly string[],
  place: Place,
  context: ProbeContext,
): Promise<Pick<RecognisedBackup, 'source' | 'cipher' | 'other_stanzas'>> {
  const stanzas = indexes.map((index) => posix.basename(posix.dirname(index)));
  const stanza = source.stanza ?? stanzas[0] ?? '';
  const index = indexes[stanzas.indexOf(stanza)];
  if (index === undefined)
    throw new EngineError('not-found', `The repository has no stanza ${stanza}.`, {
      hint: `Name one of these: ${stanzas.join(', ')}.`,
    });
  const isEncrypted = await removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    await place.copyBeginning(index, 16, join(folder, 'index'));
    return detectEncryption(join(folder, 'index')) !== null;
  });
  return {
    source: { ...source, stanza },
    other_stanzas: source.stanza === undefined ? stanzas.slice(1) : [],
    ...(isEncrypted ? { cipher: KnownAnswer.parse({ kind: 'openssl-enc', kdf: 'bytes-to-key', digest: 'sha1' }) } : {}),
  };
}
