/**
 * Tests a PostgreSQL backup repository in an object store. Downloads the files that the requested level needs, and
 * treats them as a local repository.
 */
import { chmodSync, chownSync, globSync, lstatSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isFolder, listFiles } from '../../base/files/file-access.ts';
import { copyFiles } from '../contents/copy-files.ts';
import { runAsAccount, serverAccount, type SystemAccount } from '../contents/account.ts';
import type { BackupContext } from '../core/context.ts';
import { runProgram } from '../core/run-program.ts';
import { readS3Address } from './s3/s3-address.ts';
import { findArchived, describeArchived } from './s3/s3-archive.ts';
import { listObjectsBelow, mirrorObjects } from './s3/s3-mirror.ts';
import type { S3Store, StoredObject } from './s3/s3-store.ts';
import { withS3 } from './s3/with-s3.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { VERIFICATION_LEVELS } from '../core/levels.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { backupFailed } from '../core/fault.ts';
import { type BackupSpec, emptyBackupFacts } from '../core/spec.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { mapTexts } from '../core/map-texts.ts';
import type { CheckVerdict } from '../core/outcome.ts';
import { RestoreFailed } from '../core/restored.ts';
import type { Reading } from '../core/reading.ts';

type WorkHere<T> = (spec: BackupSpec, context: BackupContext) => Promise<T | CheckVerdict>;

interface Mirroring<T> {
  /**
   * Matches the keys that must be downloaded for levels up to `listed`. All other keys get a placeholder, which `fetchFiles` replaces.
   */
  index: RegExp;
  /** Receives the transfer facts. Its messages refer to the original address, not the temporary directory. */
  reading?: Reading;
  work: WorkHere<T>;
}

export async function withLocalMirror<T>(
  spec: BackupSpec,
  context: BackupContext,
  mirroring: Mirroring<T>,
): Promise<T | CheckVerdict> {
  const address = readS3Address(spec.at);
  return withS3<T>(spec, address, context, emptyBackupFacts(spec), (store) =>
    mirror(store, address.key, spec, context, mirroring),
  );
}

async function mirror<T>(
  store: S3Store,
  prefix: string,
  spec: BackupSpec,
  context: BackupContext,
  { index, reading, work }: Mirroring<T>,
): Promise<T | CheckVerdict> {
  const place: BackupFacts = { path: spec.at, endpoint: store.endpoint, credentials: store.source };
  const objects = await listObjectsBelow(store, prefix, context);
  if (objects.length === 0)
    return backupFailed('missing', `No backup was found at ${spec.at}.`, { ...place, ...emptyBackupFacts(spec) });
  const found = await findArchived(store, objects, context.clock.now());
  if (found !== null)
    return backupFailed(
      'archived',
      describeArchived(`The backup at ${spec.at}`, found.archived, { bucket: store.bucket, key: found.key }),
      { ...place, ...emptyBackupFacts(spec), level: 'seen', archive: found.archived.tier },
    );
  const shallow = VERIFICATION_LEVELS.indexOf(spec.level) <= VERIFICATION_LEVELS.indexOf('listed');
  const choose = (key: string): 'fetch' | 'name' => (!shallow || index.test(key) ? 'fetch' : 'name');
  const size = objects.reduce((sum, object) => sum + (choose(object.key) === 'fetch' ? object.size : 0), 0);
  const open = process.getuid?.() === 0;
  return withServersFolder(context, async (to) => {
    const start = context.clock.uptime();
    const proof = await withFreeSpace(context, size, (guarded) =>
      mirrorObjects(store, prefix, objects, to, guarded, { open, choose }),
    );
    const fetched: BackupFacts = {
      fetched_bytes: size,
      fetch_ms: Math.max(1, Math.round(context.clock.uptime() - start)),
      store_checksums: proof.detail,
    };
    if (proof.ok === false)
      return backupFailed(proof.fault, `The backup at ${spec.at}: ${proof.detail}.`, {
        ...place,
        ...fetched,
        level: 'seen',
        wanted: spec.level,
        rungs: [{ level: 'intact', ok: false, by: proof.by, detail: proof.detail.slice(0, 300) }],
      });
    reading?.note({ ...place, ...fetched });
    const placeholders = objects.filter(({ key }) => choose(key) === 'name');
    const fetchFiles = fetchOnDemand(store, prefix, placeholders, { to, open }, context);
    const placeholderSizes = new Map(placeholders.map((one) => [join(to, one.key.slice(prefix.length)), one.size]));
    const result = await work({ ...spec, at: to }, { ...context, fetchFiles, placeholderSizes });
    return withOrigin(result, reading, { copy: to, origin: spec.at });
  });
}

function fetchOnDemand(
  store: S3Store,
  prefix: string,
  objects: readonly StoredObject[],
  { to, open }: { to: string; open: boolean },
  context: BackupContext,
): BackupContext['fetchFiles'] {
  const waiting = new Map(objects.map((object) => [join(to, object.key.slice(prefix.length)), object]));
  return async (paths) => {
    const wanted = paths.flatMap((path) => waiting.get(path) ?? []);
    if (wanted.length === 0) return;
    for (const path of paths) if (waiting.delete(path)) rmSync(path);
    const size = wanted.reduce((sum, object) => sum + object.size, 0);
    const proof = await withFreeSpace(context, size, (guarded) =>
      mirrorObjects(store, prefix, wanted, to, guarded, { open, choose: () => 'fetch' }),
    );
    if (proof.ok === false) throw new RestoreFailed(proof.detail, proof.fault);
  };
}

/**
 * Under root, the PostgreSQL tools run as another account. A repository that this account cannot read, such as one below
 * /root or with the owner that it had on its server, is copied for it.
 */
export async function withReadableRepository<T>(
  spec: BackupSpec,
  context: BackupContext,
  { reading, work }: Omit<Mirroring<T>, 'index'>,
): Promise<T | CheckVerdict> {
  const path = context.resolve(spec.at);
  const account = isFolder(path) ? serverAccount() : null;
  if (account === null || hasLinkedFolder(path) || (await canRead(account, path, context))) return work(spec, context);
  const size = listFiles(path).reduce((sum, file) => sum + file.size, 0);
  reading?.note({ path });
  return withServersFolder(context, async (to) => {
    await withFreeSpace(context, size, ({ signal }) => copyFiles(path, to, signal));
    for (const name of readdirSync(to, { recursive: true, encoding: 'utf8' }))
      chownSync(join(to, name), account.uid, account.gid);
    return withOrigin(await work({ ...spec, at: to }, context), reading, { copy: to, origin: path });
  });
}

/** A copy has no links, so it would lack a linked stanza or archive, and look corrupt. */
function hasLinkedFolder(repository: string): boolean {
  const folders = globSync('{archive,backup}{,/*}', { cwd: repository });
  return folders.some((folder) => lstatSync(join(repository, folder)).isSymbolicLink());
}

async function canRead(account: SystemAccount, path: string, context: BackupContext): Promise<boolean> {
  const argv = runAsAccount(account, ['find', '-H', path, '!', '-type', 'l', '!', '-readable', '-print', '-quit']);
  const { ok, stdout } = await runProgram(context, { argv, cwd: '/' });
  return ok && stdout.text === '';
}

/** Makes the messages name the repository instead of its temporary copy. */
function withOrigin<T>(result: T, reading: Reading | undefined, { copy, origin }: { copy: string; origin: string }): T {
  const rename = (text: string): string => text.replaceAll(copy, origin);
  if (reading !== undefined) reading.levels = mapTexts(reading.levels, rename);
  return mapTexts(result, rename);
}

/** Provides an empty directory that only the current user and the PostgreSQL account can access. */
function withServersFolder<T>(context: BackupContext, work: (folder: string) => Promise<T>): Promise<T> {
  const account = serverAccount();
  return removeAfter(createTemporaryFolder(account === null ? context.scratchDir : tmpdir()), (folder) => {
    if (account !== null) {
      chownSync(folder, 0, account.gid);
      chmodSync(folder, 0o710);
    }
    const to = join(folder, 'fetched');
    mkdirSync(to, { mode: account === null ? 0o700 : 0o755 });
    return work(to);
  });
}
