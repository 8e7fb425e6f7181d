/** Decides whether a target can fetch a backup from its store, so that the data does not pass through the laptop. */
import { z } from 'zod';

/** What the target receives: the password and keys of a `repository`, or a presigned URL for one `object`. */
export const FetchAccess = z.enum(['repository', 'object']);
export type FetchAccess = z.infer<typeof FetchAccess>;

export const TARGET_DECOMPRESSORS = ['gzip', 'zstd', 'xz', 'lzma', 'bzip2', 'lz4', 'lzip'];

export interface BackupToFetch {
  /** The detected format. A system file need not name it. */
  engine?: string | null | undefined;
  at: string;
  /** Its compression and encryption. */
  layers?: readonly string[] | undefined;
}

/**
 * Only the run can tell whether the target has the programs and reaches the store.
 * @param into The kind of the step's target.
 */
export function qualifyForFetch(
  { engine, at, layers = [] }: BackupToFetch,
  into: string,
): { access: FetchAccess } | { obstacle: string } {
  const isInS3 = /^s3:\/\//iu.test(at);
  if (into !== 'folder') return { obstacle: 'a database is inspected on this laptop before it is loaded' };
  if (engine === 'restic')
    return /^(?:s3:|\/)/iu.test(at)
      ? { access: 'repository' }
      : { obstacle: 'the repository is neither in S3 nor at a path that the target could mount' };
  if (engine !== 'tar' || !isInS3) return { obstacle: 'it is neither a restic repository nor a tar archive in S3' };
  const other = layers.find((layer, index) => index > 0 || !TARGET_DECOMPRESSORS.includes(layer));
  return other === undefined ? { access: 'object' } : { obstacle: `its ${other} layer is only opened on this laptop` };
}
