/** Tells from a copied data directory whether its server had shut down. PostgreSQL records that in pg_control. */
import type { DatabaseId } from '../../../contract/databases.ts';

export interface CopiedDirectory {
  engine: DatabaseId;
  dumpCommand: string;
  /**
   * Returns why the copy is not known to be of a cleanly stopped server, or null.
   * @param sizes Keyed by the path in the directory.
   */
  findUnclean(sizes: ReadonlyMap<string, number>): string | null;
}

/** The server creates these when it starts, and removes them in a clean shutdown. */
const OF_RUNNING_MYSQL = /^(?:ibtmp1|ddl_recovery\.log|tc\.log|#innodb_temp\/.+\.ibt)$/u;

export const MYSQL_DIRECTORY: CopiedDirectory = {
  engine: 'mysql',
  dumpCommand: 'mariadb-dump (or mysqldump) --all-databases --single-transaction --routines --events',
  findUnclean(sizes) {
    // Naming the file would change the warning, and so end its acceptance.
    const isOpen = [...sizes.keys()].some((name) => OF_RUNNING_MYSQL.test(name));
    return isOpen ? 'it has temporary files that a shutdown removes' : null;
  },
};

export const MONGODB_DIRECTORY: CopiedDirectory = {
  engine: 'mongodb',
  dumpCommand: 'mongodump --archive --gzip',
  findUnclean: (sizes) => (sizes.get('mongod.lock') === 0 ? null : 'it lacks the empty mongod.lock of a shutdown'),
};

export const warnOfLiveCopy = (evidence: string, dumpCommand: string): string =>
  `This data directory was probably copied while the server was running: ${evidence}. That is only safe with an atomic file system snapshot, so rows may be missing even if the server starts. Stop the server for the copy, or back up a dump: ${dumpCommand}`;

export const LIVE_POSTGRES_COPY = warnOfLiveCopy('pg_control records no shutdown', 'pg_dump --format=custom DATABASE');
