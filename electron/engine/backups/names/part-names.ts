/** Infers a file's role in a backup from its name. */
import { posix } from 'node:path';
import { anyExtension, kindOfExtension } from './extensions.ts';
import { FOREIGN_FOLDERS } from './folders.ts';

export const BACKUP_WORD = /backup|dump|_databases\//iu;
/** Fast prefilter that rejects most names. */
export const MAY_BE_PART = new RegExp(
  `${BACKUP_WORD.source}|stdin|${anyExtension('dump', 'database', 'ambiguous', 'archive')}`,
  'iu',
);
/** `restic --stdin` and borgmatic store dumps without an extension. */
export const UNNAMED_DUMP = /(?:^|\/)(?:stdin|[a-z]+_databases\/[^/]+\/[^/]+)$/u;

const SOURCE_SQL =
  /(?:^|[\d._-])(?:init|schema|structure|setup|seed|install|upgrade|update|create|migrat)[^/]*\.sql$/iu;
const MANIFEST_OF_PROJECT =
  /^(?:manage\.py|pyproject\.toml|setup\.py|requirements\.txt|package\.json|Gemfile|composer\.json|go\.mod|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?|mix\.exs|.+\.csproj)$/u;

/** Matches the names of SQL files that ship with applications. */
export const hasSourceName = (name: string): boolean =>
  SOURCE_SQL.test(posix.basename(name)) && !BACKUP_WORD.test(name);

/** @param base file name without its folder */
export const marksProject = (base: string): boolean => MANIFEST_OF_PROJECT.test(base);

/**
 * Predicts from its name whether a streamed file is a part, so that it can be extracted immediately without a second
 * pass.
 */
export function predictPart(name: string): 'content' | 'head' | null {
  if (!MAY_BE_PART.test(name)) return null;
  const kind = kindOfExtension(name);
  const isPlain =
    kind === 'archive'
      ? name.split('/').length <= 2 || BACKUP_WORD.test(name)
      : kind === 'dump' || kind === 'database' || UNNAMED_DUMP.test(name) || WITH_DATABASE.test(name);
  return isPlain && !FOREIGN_FOLDERS.test(name) && !hasSourceName(name) ? 'content' : 'head';
}

const WITH_DATABASE = /(?<!thumbs)\.db$|-(?:wal|shm)$|\.sha256$/iu;
