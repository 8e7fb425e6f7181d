/** Validates what a source has read, and describes it without its secrets. */
import { createHash, createHmac, randomBytes } from 'node:crypto';
import { join, posix } from 'node:path';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_LIMITS, SnapshotManifest } from '../../../contract/snapshot.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { scryptKey } from '../../base/secrets/seal.ts';
import { snapshotsFolder } from './paths.ts';
import type { ConfigFile, Reading } from './source.ts';

/** The part of a manifest that depends only on the state of production. */
export const ProductionState = SnapshotManifest.omit({
  format: true,
  system: true,
  taken_at: true,
  sealed: true,
  stored_images: true,
});
export type ProductionState = Omit<SnapshotManifest, 'format' | 'system' | 'taken_at' | 'sealed' | 'stored_images'>;

/** A value this short may be a password that a person chose. Even a hint would help to guess it. */
const SHORTEST_HINTED = 20;
const DIGEST_COST = { N: 2 ** 14, r: 8, p: 1, maxmem: 64 * 1024 * 1024 };

export const sortedByPath = (files: readonly ConfigFile[]): ConfigFile[] =>
  files.toSorted((a, b) => compareCodeUnits(a.path, b.path));

const sortedEntries = <T>(record: Record<string, T>): [string, T][] =>
  Object.entries(record).toSorted(([a], [b]) => compareCodeUnits(a, b));

/** @throws EngineError `refused` if the reading exceeds a limit or could not be installed safely */
export async function describeReading(dataDir: string, reading: Reading): Promise<ProductionState> {
  const { deployment, values } = reading;
  const files = sortedByPath(reading.files);
  requireInstallable(files);
  const salt = readSalt(dataDir);
  const hintOf = (value: Uint8Array | string): string =>
    value.length < SHORTEST_HINTED ? '0000' : createHmac('sha256', salt).update(value).digest('hex').slice(0, 4);
  const workloads = sortedEntries(values.workloads);
  const everything = createHash('sha256').update(
    JSON.stringify([
      sortedEntries(values.secrets),
      workloads.map(([name, { command, environment }]) => [name, command, sortedEntries(environment)]),
      sortedEntries(values.database_accounts).map(([id, { sql }]) => [id, sql]),
      files.map(({ path, content }) => [path, content.length]),
    ]),
  );
  for (const { content } of files) everything.update(content);
  const parsed = ProductionState.safeParse({
    ...deployment,
    files: files.map(({ content, ...file }) => ({ ...file, size: content.length, hint: hintOf(content) })),
    secrets: sortedEntries(values.secrets).map(([name, { value, found_in }]) => ({
      name,
      found_in,
      hint: hintOf(value),
    })),
    commands: workloads.map(([workload, { command }]) => ({
      workload,
      hint: hintOf(JSON.stringify(command).padEnd(SHORTEST_HINTED)),
    })),
    private_digest: `sha256:${(await scryptKey(everything.digest(), salt, DIGEST_COST)).toString('hex')}`,
  });
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw refusal(`its ${issue?.path.slice(0, 3).join('.') ?? 'description'} is not valid (${issue?.message ?? ''})`);
}

function refusal(why: string): EngineError {
  return new EngineError('refused', `The snapshot was not stored, because ${why}.`, {
    hint: 'Exclude what does not belong to the system, and back up large folders as data.',
  });
}

function requireInstallable(files: readonly ConfigFile[]): void {
  if (files.length > SNAPSHOT_LIMITS.files) throw refusal(`it has more than ${SNAPSHOT_LIMITS.files} files`);
  if (files.reduce((sum, { content }) => sum + content.length, 0) > SNAPSHOT_LIMITS.fileBytes)
    throw refusal(`its configuration files exceed ${formatBytes(SNAPSHOT_LIMITS.fileBytes)}`);
  const kinds = new Map<string, ConfigFile['kind']>();
  for (const { path, kind } of files) {
    if (kinds.has(path)) throw refusal(`it lists ${path} twice`);
    // tar would follow the link, and write somewhere that the snapshot does not show.
    for (let above = posix.dirname(path); above.length > 1; above = posix.dirname(above))
      if ((kinds.get(above) ?? 'folder') !== 'folder')
        throw refusal(`${path} is inside ${above}, which is not a folder`);
    kinds.set(path, kind);
  }
}

/** Production does not know the salt, so it cannot craft a change that keeps a hint the same. */
function readSalt(dataDir: string): Buffer {
  const path = join(snapshotsFolder(dataDir), 'salt');
  const stored = Buffer.from(tryReadText(path) ?? '', 'hex');
  if (stored.length > 0) return stored;
  const salt = randomBytes(32);
  withDiskErrors('saving the snapshot', () => {
    createPrivateFolder(snapshotsFolder(dataDir));
    writeFileDurably(path, salt.toString('hex'));
  });
  return salt;
}
