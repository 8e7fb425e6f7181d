/**
 * A backup that was copied into a recovery kit is a folder, with its index in `FOLDER.json`. In a folder that ends in
 * `.age`, each file is encrypted to the snapshot key. Anyone can encrypt to that key, so the index has the digest of each
 * file, and a MAC that requires the private key.
 */
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import { tryReadText } from '../../../base/files/file-access.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { toSlashes } from '../../../base/platform/paths.ts';

export const SEALED_SUFFIX = '.age';
const SEALED_FOLDER = /^(?![a-z\d]{2,}:\/\/).*?\/packed-backups\/[a-z-]+\.age(?=\/|$)/su;
/** What FAT, exFAT or a kit's manifest does not allow in a name. */
const UNSTORABLE = /[%"*:<>?|\p{C}\p{Zl}\p{Zp}\ufffd]|[.\s](?=\/|$)/gu;

export const isRelativeName = (name: string): boolean =>
  name.isWellFormed() && !/[\\\0]/u.test(name) && name.split('/').every((part) => !['', '.', '..'].includes(part));

const IndexedFile = z.object({
  name: z.string().refine(isRelativeName),
  /** The size and time are those of the original. */
  size: z.int().nonnegative(),
  mtimeMs: z.number(),
  /** Changes when the original does. */
  version: z.string(),
  /** The digest of the file on the drive. */
  sha256: z.string(),
});
export type IndexedFile = z.infer<typeof IndexedFile>;

const CopyIndex = z.object({
  /** The restore point. */
  name: z.string(),
  made_at: z.iso.datetime(),
  files: z.array(IndexedFile),
  folders: z.array(z.string().refine(isRelativeName)),
});
export type CopyIndex = z.infer<typeof CopyIndex>;

const macOf = (index: CopyIndex, identity: string): string =>
  createHmac('sha256', identity)
    .update(`blackstart/kit-backup/v1\n${JSON.stringify(CopyIndex.parse(index))}`)
    .digest('hex');

export const formatCopyIndex = (index: CopyIndex, identity: string): string =>
  `${JSON.stringify({ ...index, mac: macOf(index, identity) }, null, 1)}\n`;

/** Returns null unless the text was written with this key. */
export function parseCopyIndex(text: string, identity: string): CopyIndex | null {
  const { data } = CopyIndex.extend({ mac: z.string() }).safeParse(parseJson(text));
  return data !== undefined && data.mac === macOf(data, identity) ? CopyIndex.parse(data) : null;
}

export const indexPathOf = (folder: string): string => `${folder}.json`;

export const readCopyIndex = (folder: string, identity: string): CopyIndex | null =>
  parseCopyIndex(tryReadText(indexPathOf(folder)) ?? '', identity);

/** Returns the encrypted folder of a kit that the path is in, or null for any other address. */
export const sealedFolderOf = (at: string): string | null => SEALED_FOLDER.exec(toSlashes(at))?.[0] ?? null;

const percentEncode = (text: string): string => Buffer.from(text).toString('hex').replace(/../gu, '%$&');

export const storedName = (name: string): string => name.replace(UNSTORABLE, percentEncode);
export const storedPath = (folder: string, name: string): string => join(folder, storedName(name));
