/** Stores the copies of backups that this laptop has located. The start page reads it, so it loads no backup format. */
import { join, posix } from 'node:path';
import { z } from 'zod';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { toSlashes } from '../../base/platform/paths.ts';

const LocatedCopy = z.object({
  /** The usual address and the series of the backup. */
  of: z.string(),
  stanza: z.string().nullable(),
  at: z.string(),
  wal: z.string().nullable(),
  is_in_kit: z.boolean(),
  /** The kit was packed on this laptop, so a check must not take its copy for the backup. */
  is_packed_here: z.boolean().optional(),
});
export type LocatedCopy = z.infer<typeof LocatedCopy>;

const FILE = 'backup-locations.json';

export const readLocatedCopies = (dataDir: string): LocatedCopy[] =>
  z.array(LocatedCopy).safeParse(parseJson(tryReadText(join(dataDir, FILE)) ?? '')).data ?? [];

export function saveLocatedCopies(dataDir: string, copies: readonly LocatedCopy[]): void {
  withDiskErrors('saving the backup locations', () => writeFileDurably(join(dataDir, FILE), JSON.stringify(copies)));
}

export const fullAddress = (at: string, laptop: Pick<BackupContext, 'resolve'>): string =>
  (isRemoteLocation(at) ? at : posix.normalize(toSlashes(laptop.resolve(at)))).replace(/\/$/u, '');
