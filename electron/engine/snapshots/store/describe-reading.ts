/** Validates what a source has read, and describes it without its secrets. */
import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_LIMITS, SnapshotManifest, type SnapshotGap } from '../../../contract/snapshot.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { DatabaseId } from '../../../contract/databases.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { digestReading, sortedByPath } from './digest-reading.ts';
import { saltPath, snapshotsFolder } from './paths.ts';
import type { ConfigFile, Reading } from './source.ts';
import { LINK_LIMITS } from '../../../contract/links.ts';

/** See `SnapshotManifest.rules`. */
const RULES = 2;

/** The part of a manifest that depends only on the state of production. */
export const ProductionState = SnapshotManifest.omit({
  format: true,
  system: true,
  taken_at: true,
  sealed: true,
  stored_images: true,
  git_bundles: true,
});
export type ProductionState = Omit<
  SnapshotManifest,
  'format' | 'system' | 'taken_at' | 'sealed' | 'stored_images' | 'git_bundles'
>;

/**
 * @param latest Its digests are reused if the encrypted content has not changed.
 * @throws EngineError `refused` if the reading exceeds a limit or could not be installed safely
 */
export async function describeReading(
  dataDir: string,
  reading: Reading,
  latest: ProductionState | null = null,
): Promise<ProductionState> {
  requireInstallable(sortedByPath(reading.files));
  const digests = await digestReading(reading, readSalt(dataDir), latest);
  const parsed = ProductionState.safeParse({
    ...reading.deployment,
    ...digests,
    gaps: [...reading.deployment.gaps, ...findFullLists(reading)],
    engines: DatabaseId.options,
    rules: RULES,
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
  const path = saltPath(dataDir);
  const stored = Buffer.from(tryReadText(path) ?? '', 'hex');
  if (stored.length > 0) return stored;
  const salt = randomBytes(32);
  withDiskErrors('saving the snapshot', () => {
    createPrivateFolder(snapshotsFolder(dataDir));
    writeFileDurably(path, salt.toString('hex'));
  });
  return salt;
}

type List = [name: string, entries: readonly unknown[] | undefined, limit: number];

/** Reports the lists of a reading that have reached their limit. A source drops what does not fit. */
export function findFullLists({ deployment: { runtime, links }, values }: Reading): SnapshotGap[] {
  const server = runtime.kind === 'server' ? runtime : undefined;
  const lists: List[] = [
    ['secrets', Object.keys(values.secrets), SNAPSHOT_LIMITS.secrets],
    ['dependencies', links?.needs, LINK_LIMITS.entries],
    ['files with capabilities', server?.capabilities, SNAPSHOT_LIMITS.items],
    ['modified programs', server?.modified_programs, SNAPSHOT_LIMITS.items],
  ];
  return lists
    .filter(([, entries = [], limit]) => entries.length >= limit)
    .map(([name, , limit]) => ({
      prerequisite: 'config',
      severity: 'unknown',
      text: `Only the first ${limit} ${name} are recorded and checked. Exclude what does not belong to the system, then refresh the snapshot.`,
    }));
}
