/**
 * TimescaleDB takes a dump only in its restoring mode, and only in the version that made it. The mode is set here directly:
 * timescaledb_pre_restore() and timescaledb_post_restore() need all rights, and a dump could have replaced them.
 */
import type { DatabaseError } from 'pg';
import { InconclusiveError } from '../../../examine/probe.ts';
import { postgresMessageWithoutValues } from '../../../examine/without-values.ts';
import { postgresImageAdvice } from '../../../servers/install-advice.ts';
import type { ScratchCluster } from './scratch-cluster.ts';
import { isMissing } from './statement-rules.ts';

export const TIMESCALE_NOTE =
  'On a real server, create the extension timescaledb in the same version and call timescaledb_pre_restore() before the restore, and timescaledb_post_restore() after it.';

const OTHER_VERSION = `SELECT value, extversion FROM _timescaledb_catalog.metadata, pg_catalog.pg_extension
  WHERE key = 'timescaledb_version' AND extname = 'timescaledb' AND value <> extversion AND value ~ '^[0-9a-z.-]{1,20}$'`;

export class TimescaleRestore {
  readonly #cluster: ScratchCluster;
  readonly #databases = new Set<string>();

  constructor(cluster: ScratchCluster) {
    this.#cluster = cluster;
  }

  get isUsed(): boolean {
    return this.#databases.size > 0;
  }

  /** In the database in which the extension was just created. */
  async begin(): Promise<void> {
    this.#databases.add(this.#cluster.session.database);
    await this.#cluster.setInDatabase('timescaledb.restoring = on');
  }

  /** In the restoring mode, queries would not see compressed rows. */
  async end(): Promise<void> {
    for (const database of this.#databases) {
      await this.#cluster.connect(database);
      const [dumped, here] = (await this.#cluster.session.run(OTHER_VERSION)).text.split('\t');
      if (here !== undefined)
        throw this.#otherVersion(
          `The dump comes from TimescaleDB ${dumped ?? ''}, but the scratch server has ${here}.`,
        );
      await this.#cluster.setInDatabase('timescaledb.restoring = off');
    }
  }

  /** Its own tables and functions change between versions. @returns null where that cannot be the cause */
  explain(fault: DatabaseError, head: string, place: string): InconclusiveError | null {
    const mayBeCause = isMissing(fault) || /^(?:copy|insert into) "?_timescaledb_(?:catalog|config)\b/u.test(head);
    if (!mayBeCause || !this.#databases.has(this.#cluster.session.database)) return null;
    return this.#otherVersion(
      `The dump may come from another version of TimescaleDB (${place}: ${postgresMessageWithoutValues(fault)}).`,
    );
  }

  #otherVersion(problem: string): InconclusiveError {
    const advice = postgresImageAdvice(this.#cluster.major);
    return new InconclusiveError('extension-missing', `${problem}${advice}`, { extension: 'timescaledb' });
  }
}
