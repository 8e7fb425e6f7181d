/** What the name of a file suggests about its role in a backup. */
import { posix } from 'node:path';
import { USERS_FOLDERS } from './users-folders.ts';

export const WRAPPING = String.raw`\.(?:gz|zst|xz|bz2|lz4|lz|zip|7z|age|gpg|pgp|enc)`;
const WRAPPINGS = `(?:${WRAPPING})*$`;
export const NAMES = [
  ['dump', new RegExp(String.raw`\.(?:sql|dump|pgdump|rdb)${WRAPPINGS}`, 'iu')],
  ['database', new RegExp(String.raw`\.sqlite3?${WRAPPINGS}`, 'iu')],
  ['archive', new RegExp(String.raw`\.(?:tar|tgz|zip|7z|bundle)${WRAPPINGS}`, 'iu')],
] as const;
/** SQL that comes with a program, and is no backup. */
const SOURCE_CODE =
  /(?:^|[\d._-])(?:init|schema|structure|setup|seed|install|upgrade|update|create|migrat)[^/]*\.sql$/iu;
export const BACKUP_WORD = /backup|dump|_databases\//iu;
/** One quick look, which most names fail. */
export const MAY_BE_PART = /backup|dump|_databases\/|stdin|\.(?:sql|rdb|db|snap|tar|tgz|zip|7z|bundle)/iu;

export const isSourceCode = (name: string): boolean =>
  SOURCE_CODE.test(posix.basename(name)) && !BACKUP_WORD.test(name);

/** By its name alone, while an archive streams: a file that is plainly a part is written at once, which saves a second pass. */
export function foreseePart(name: string): 'content' | 'head' | null {
  if (!MAY_BE_PART.test(name)) return null;
  const ending = NAMES.find(([, pattern]) => pattern.test(name))?.[0];
  const isPlain =
    ending === 'archive'
      ? name.split('/').length <= 2 || BACKUP_WORD.test(name)
      : ending !== undefined || /(?:^|\/)stdin$|_databases\/|(?<!thumbs)\.db$|-(?:wal|shm)$|\.sha256$/iu.test(name);
  return isPlain && !USERS_FOLDERS.test(name) && !isSourceCode(name) ? 'content' : 'head';
}
