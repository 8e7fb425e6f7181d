/** Lists the backup series and restore points in a repository, using the repository's own tool. */
import type { BackupEngine } from '../../../contract/check.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/prove.ts';
import type { BackupContext } from '../core/context.ts';
import { backupFailed } from '../core/fault.ts';
import type { RepositoryRestorePoint, RepositoryFormat } from '../formats/format.ts';
import { specFor, type BackupSpec } from '../core/spec.ts';
import type { BackupLocation } from '../sources/location.ts';
import { listRemoteRestorePoints } from './list-remote.ts';
import { isReadAsRemote } from '../sources/remote/open-remote.ts';
import { withStoredCredentials } from '../sources/s3/stored-credentials.ts';
import { InconclusiveError, type CheckVerdict } from '../core/outcome.ts';

export interface FoundRepository {
  source: BackupSource;
  engine: BackupEngine;
  format: RepositoryFormat;
  /** The marker files that identified the repository. */
  marks: readonly string[];
}

export type ListedRepository = {
  known: Pick<RecognisedBackup, 'source' | 'cipher' | 'other_stanzas'>;
  /** Spec for testing the latest backup. The caller sets the level. */
  spec: BackupSpec;
} & (
  | { state: 'locked'; lack: 'passphrase' | 'key' | 'right-key' }
  | { state: 'failed'; result: CheckVerdict }
  /** `copies` belong to the series with the latest backup. If there are several series, `stanzas` names all of them. */
  | {
      state: 'listed';
      copies: RepositoryRestorePoint[];
      stanzas: string[];
      version: string | null;
      hostNote: string | undefined;
    }
);

/**
 * @param secret name of the decryption secret, if the repository is encrypted
 * @throws InconclusiveError if this laptop is at fault
 */
export async function listRepository(
  { source, engine, format, marks }: FoundRepository,
  place: BackupLocation,
  context: BackupContext,
  secret: string,
): Promise<ListedRepository> {
  const { isAlwaysEncrypted, look } = format.repository;
  const known = (await look?.(source, marks, place, context)) ?? { source };
  const isEncrypted = isAlwaysEncrypted || known.cipher !== undefined;
  const spec = {
    ...specFor(known.source, engine),
    ...(isEncrypted ? { cipher: { secret, answer: known.cipher } } : {}),
  };
  const about = { known, spec };
  const hasSecret = context.secrets.get(secret) !== null;
  // Nobody should be asked for the password of a repository that cannot be reached.
  if (isEncrypted && !hasSecret && place.program === undefined)
    return { ...about, state: 'locked', lack: 'passphrase' };
  const listed = await withStoredCredentials(spec, { ...context, passwordSecret: secret }, (withKeys) =>
    isReadAsRemote(spec.at)
      ? listRemoteRestorePoints(spec, format, withKeys)
      : format.repository.copies(spec, withKeys),
  ).catch((thrown: unknown) => {
    // For some repositories, only their own tool can detect encryption.
    if (thrown instanceof InconclusiveError && thrown.reason === 'secret-missing') return thrown;
    throw thrown;
  });
  if (listed instanceof InconclusiveError)
    return { ...about, state: 'locked', lack: listed.evidence.needs === 'key' ? 'key' : 'passphrase' };
  if ('outcome' in listed)
    return listed.evidence.fault === 'wrong-key' && hasSecret
      ? { ...about, state: 'locked', lack: 'right-key' }
      : { ...about, state: 'failed', result: { ...listed, summary: context.redactor.text(listed.summary) } };
  if (listed.copies.length === 0) {
    const series = spec.stanza === undefined ? '' : ` for ${spec.stanza}`;
    const sentences = [`The ${format.repository.title} contains no completed backup${series}.`, listed.hostNote ?? []];
    const result = backupFailed('empty', sentences.flat().join(' '), {});
    return { ...about, state: 'failed', result };
  }
  return {
    ...about,
    state: 'listed',
    ...splitSeries(listed.copies),
    version: listed.version ?? null,
    hostNote: listed.hostNote,
  };
}

/**
 * Snapshots of another host or other paths form a separate series. Each series is named after its first unique word.
 */
function splitSeries(listed: readonly RepositoryRestorePoint[]): {
  copies: RepositoryRestorePoint[];
  stanzas: string[];
} {
  const groups = [...Map.groupBy(listed, ({ series }) => series.join('\n')).values()];
  const words = groups.map(([newest]) => newest?.series ?? []);
  const stanzas = words.flatMap(
    (own) => own.find((word) => words.every((other) => other === own || !other.includes(word))) ?? [],
  );
  return { copies: groups[0] ?? [], stanzas: groups.length > 1 ? stanzas : [] };
}
