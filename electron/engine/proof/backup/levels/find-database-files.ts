/** Dumps and database files among restored files: that they came back does not prove that they restore. */
import { openSync } from 'node:fs';
import { type FoundFile, readAt, withFile } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { detectEngine } from '../copies/detect-engine.ts';

/** The largest files are opened to see whether they are a database. */
const MOST_OPENED = 200;
const DATABASE_NAME =
  /(?:\.(?:sql|dump|pgdump|sqlite3?|db|archive|bson)(?:\.(?:gz|zst|xz|bz2|lz4|age|gpg|enc))+|\.(?:dump|bson|rdb)|(?:^|\/)(?:PG_VERSION|ibdata1|WiredTiger))$/u;

/** @returns their names, the largest first */
export function findDatabaseFiles(files: readonly (FoundFile & { name: string })[]): string[] {
  return files
    .toSorted((a, b) => b.size - a.size)
    .filter(
      ({ name, path, size }, rank) =>
        DATABASE_NAME.test(name) ||
        (size === 0 && name.endsWith('.sql')) ||
        (rank < MOST_OPENED && beginsAsDatabase(path)),
    )
    .map(({ name }) => name);
}

function beginsAsDatabase(path: string): boolean {
  const engine = attempt(() => detectEngine(withFile(openSync(path, 'r'), (file) => readAt(file, 0, 1024))));
  return (engine ?? 'tar') !== 'tar';
}
