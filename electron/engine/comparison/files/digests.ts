/** The digests of sampled files. They are keyed on the laptop, so the key never reaches a host. */
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import { digestOnDisk } from '../../backups/core/content-digest.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { RestoredFile, RestoredFiles } from '../../backups/core/restored-files.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { MeasuredTree, TreeEntry } from './measured.ts';

/** A streamed backup would have to write the whole file to disk. */
const MAX_FETCHED_BYTES = 64 * 1024 ** 2;

export const keyDigest = (key: Buffer, sha256: string): string =>
  createHmac('sha256', key).update(sha256).digest('hex').slice(0, 16);

export const keyIdOf = (key: Buffer): string => keyDigest(key, 'files');

export const sampleOf = ({ named }: MeasuredTree): TreeEntry[] => named.filter(({ digest }) => digest !== undefined);

/** Returns the keyed digests by file name. Files that this laptop cannot read are left out. */
export async function digestBackupFiles(
  files: RestoredFiles,
  wanted: readonly Pick<RestoredFile, 'name' | 'size'>[],
  key: Buffer,
): Promise<Map<string, string>> {
  const { digests: streamed } = files;
  const unread = wanted.filter(
    ({ name, size }) => streamed === undefined || (!streamed.has(name) && size <= MAX_FETCHED_BYTES),
  );
  const folder = await files.onDisk(unread.map(({ name }) => name)).catch((thrown: unknown) => {
    if (thrown instanceof InconclusiveError) return null;
    throw thrown;
  });
  const digests = new Map<string, string>();
  for (const { name, size } of wanted) {
    const digest =
      streamed?.get(name) ?? (folder === null ? null : attempt(() => digestOnDisk(join(folder, name), size)));
    if (digest !== null) digests.set(name, keyDigest(key, digest));
  }
  return digests;
}
