/** Lists the backup series and restore points in a repository, using the repository's own tool. */
import { closeSync, ftruncateSync, mkdirSync, openSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type { RepositoryRestorePoint, RepositoryFormat, RepositoryListing } from '../../backups/formats/format.ts';
import { specFor, type BackupSpec } from '../../backups/core/spec.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { isReadAsRemote, openRemote } from '../../backups/sources/remote/open-remote.ts';
import { isRemoteAddress } from '../../backups/sources/remote/remote-address.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { InconclusiveError, type CheckVerdict } from '../../backups/core/outcome.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';

export interface FoundRepository {
  source: BackupSource;
  engine: BackupFormatId;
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
  found: FoundRepository,
  place: BackupLocation,
  context: BackupContext,
  secret: string,
): Promise<ListedRepository> {
  const { isAlwaysEncrypted } = found.format.repository;
  const listed = await listWithSecret(found, place, context, { secret, hasPassword: isAlwaysEncrypted });
  if (listed.state !== 'locked' || !isAlwaysEncrypted) return listed;
  // Nothing but a try shows that the repository was created without a password.
  return listWithSecret(found, place, context, { secret, hasPassword: false }).catch((thrown: unknown) => {
    if (thrown instanceof InconclusiveError) return listed;
    throw thrown;
  });
}

async function listWithSecret(
  { source, engine, format, marks }: FoundRepository,
  place: BackupLocation,
  context: BackupContext,
  { secret, hasPassword }: { secret: string; hasPassword: boolean },
): Promise<ListedRepository> {
  const known = (await format.repository.look?.(source, marks, place, context)) ?? { source };
  const isEncrypted = hasPassword || known.cipher !== undefined;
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

/** Lists the backups in a remote repository by downloading only its index. */
async function listRemoteRestorePoints(
  spec: BackupSpec,
  { repository }: RepositoryFormat,
  context: BackupContext,
): Promise<RepositoryListing | CheckVerdict> {
  // The copy in a kit must first be decrypted.
  if (repository.readsRemotes === true && isRemoteAddress(spec.at)) return repository.copies(spec, context);
  const entries = await openRemote(spec.at, spec.credentials, context).list(spec.at);
  const files = entries.filter(({ closed }) => closed === undefined);
  const all = files.map(({ at }) => at);
  const nameOf = (at: string): string => at.slice(spec.at.length + 1);
  const listWith = (wanted: ReadonlySet<string>): Promise<RepositoryListing | CheckVerdict> =>
    removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
      const to = join(folder, posix.basename(spec.at));
      const bytes = files.reduce((sum, { at, size }) => sum + (wanted.has(at) ? size : 0), 0);
      await withFreeSpace(context, bytes, (guarded) =>
        openRemote(spec.at, spec.credentials, guarded).copyFolder(spec.at, to, [...wanted].map(nameOf)),
      );
      // The listing excludes names that start with a dot, so path traversal is not possible.
      for (const { at, size } of files) if (!wanted.has(at)) writeSparsePlaceholder(join(to, nameOf(at)), size);
      return repository.copies({ ...spec, at: to }, context);
    });
  const index = new Set(repository.indexOf?.(all) ?? all);
  const listed = await listWith(index).catch((thrown: unknown) => {
    if (thrown instanceof InconclusiveError && thrown.reason === 'unsupported') return null;
    throw thrown;
  });
  // After `borg compact`, the archive list can be in any segment, so a failure only indicates corruption if the full
  // repository fails too.
  if (listed === null || ('outcome' in listed && listed.evidence.fault !== 'wrong-key')) return listWith(new Set(all));
  if ('outcome' in listed || listed.copies[0]?.size !== 0) return listed;
  const size = files.reduce((sum, file) => sum + file.size, 0);
  return { ...listed, copies: listed.copies.with(0, { ...listed.copies[0], size }) };
}

/** Creates a placeholder of the given size, as a sparse file if the file system supports it. */
function writeSparsePlaceholder(path: string, size: number): void {
  mkdirSync(dirname(path), { recursive: true });
  const file = openSync(path, 'wx', 0o600);
  try {
    ftruncateSync(file, size);
  } finally {
    closeSync(file);
  }
}
