/** What the name of a file suggests about its role in a backup. */
import { posix } from 'node:path';
import { anyEnding, kindOfEnding } from './endings.ts';
import { FOREIGN_FOLDERS } from './folders.ts';

export const BACKUP_WORD = /backup|dump|_databases\//iu;
/** A quick test that most names fail. */
export const MAY_BE_PART = new RegExp(
  `${BACKUP_WORD.source}|stdin|${anyEnding('dump', 'database', 'ambiguous', 'archive')}`,
  'iu',
);
/** `restic --stdin` and borgmatic give their dumps no ending. */
export const UNNAMED_DUMP = /(?:^|\/)(?:stdin|[a-z]+_databases\/[^/]+\/[^/]+)$/u;

const SOURCE_SQL =
  /(?:^|[\d._-])(?:init|schema|structure|setup|seed|install|upgrade|update|create|migrat)[^/]*\.sql$/iu;
const MANIFEST_OF_PROJECT =
  /^(?:manage\.py|pyproject\.toml|setup\.py|requirements\.txt|package\.json|Gemfile|composer\.json|go\.mod|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?|mix\.exs|.+\.csproj)$/u;

/** Programs ship SQL under such names. */
export const hasSourceName = (name: string): boolean =>
  SOURCE_SQL.test(posix.basename(name)) && !BACKUP_WORD.test(name);

/** @param base the name of a file without its folder */
export const marksProject = (base: string): boolean => MANIFEST_OF_PROJECT.test(base);

/** While an archive streams, a file that is plainly a part is written at once. That saves a second pass. */
export function foreseePart(name: string): 'content' | 'head' | null {
  if (!MAY_BE_PART.test(name)) return null;
  const kind = kindOfEnding(name);
  const isPlain =
    kind === 'archive'
      ? name.split('/').length <= 2 || BACKUP_WORD.test(name)
      : kind === 'dump' || kind === 'database' || UNNAMED_DUMP.test(name) || WITH_DATABASE.test(name);
  return isPlain && !FOREIGN_FOLDERS.test(name) && !hasSourceName(name) ? 'content' : 'head';
}

const WITH_DATABASE = /(?<!thumbs)\.db$|-(?:wal|shm)$|\.sha256$/iu;
