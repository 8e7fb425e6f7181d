/**
 * TimescaleDB can only load a dump in restoring mode, and only with the version that created it. The mode is set
 * directly, because timescaledb_pre_restore() and timescaledb_post_restore() require a superuser and a dump could have
 * redefined them.
 */
import type { DatabaseError } from 'pg';
import { pluralize } from '../../../../contract/wording.ts';
import { postgresMessageWithoutValues } from '../../../backups/core/without-values.ts';
import { postgresImageAdvice } from '../../../backups/servers/install-advice.ts';
import type { TempCluster } from './temp-cluster.ts';
import { isMissing } from './statement-rules.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';

export const TIMESCALE_NOTE =
  'For a real restore, create the same version of the timescaledb extension, call timescaledb_pre_restore() before the restore, and call timescaledb_post_restore() afterwards.';

const OTHER_VERSION = `SELECT value, extversion FROM _timescaledb_catalog.metadata, pg_catalog.pg_extension
  WHERE key = 'timescaledb_version' AND extname = 'timescaledb' AND value <> extversion AND value ~ '^[0-9a-z.-]{1,20}$'`;

/** The catalog columns differ between versions, so rows are read as JSON. A dropped chunk can keep its catalog row. */
const MISSING_CHUNKS = `SELECT count(*) FROM _timescaledb_catalog.chunk c, to_jsonb(c) j
  WHERE j ? 'table_name' AND j->>'dropped' IS DISTINCT FROM 'true' AND NOT EXISTS (SELECT FROM pg_class t
    JOIN pg_namespace n ON n.oid = t.relnamespace WHERE n.nspname = (j->>'schema_name')::name AND t.relname = (j->>'table_name')::name)`;
const CATALOG_IS_MISSING = `SELECT NOT EXISTS (SELECT FROM _timescaledb_catalog.hypertable) AND EXISTS (SELECT FROM pg_inherits
  JOIN pg_class c ON c.oid = inhrelid WHERE c.relnamespace = to_regnamespace('_timescaledb_internal') AND c.relname ~ '^_hyper_')`;

export class TimescaleRestore {
  readonly #cluster: TempCluster;
  readonly #databases = new Set<string>();

  constructor(cluster: TempCluster) {
    this.#cluster = cluster;
  }

  get isUsed(): boolean {
    return this.#databases.size > 0;
  }

  /** Enables restoring mode in the database in which the extension was just created. */
  async begin(): Promise<void> {
    this.#databases.add(this.#cluster.session.database);
    await this.#cluster.setInDatabase('timescaledb.restoring = on');
  }

  /**
   * Disables restoring mode, in which queries would not see compressed rows.
   * @param hasAllTables False if chunks may have been skipped because another extension is missing.
   */
  async end({ hasAllTables }: { hasAllTables: boolean }): Promise<void> {
    for (const database of this.#databases) {
      await this.#cluster.connect(database);
      const [dumped, here] = (await this.#cluster.session.run(OTHER_VERSION)).text.split('\t');
      if (here !== undefined)
        throw this.#otherVersion(`The dump is from TimescaleDB ${dumped ?? ''}, but the temporary server has ${here}.`);
      if (hasAllTables) await this.#requireWholeHypertables();
      await this.#cluster.setInDatabase('timescaledb.restoring = off');
    }
  }

  /** A dump of selected schemas or tables restores without errors even though its hypertables are broken. */
  async #requireWholeHypertables(): Promise<void> {
    const { session } = this.#cluster;
    const missing = Number((await session.run(MISSING_CHUNKS)).text);
    if (missing > 0)
      throw new RestoreFailed(
        `the dump is missing ${pluralize(missing, 'chunk', 'chunks')} of TimescaleDB hypertable data. Dump the whole database`,
      );
    if ((await session.run(CATALOG_IS_MISSING)).text === 't')
      throw new InconclusiveError(
        'incomplete',
        'The dump contains TimescaleDB chunks but not the catalog that defines their hypertables. Test a dump of the whole database.',
      );
  }

  /**
   * TimescaleDB's internal tables and functions change between versions. Returns null if a version mismatch cannot be
   * the cause.
   */
  explain(fault: DatabaseError, head: string, place: string): InconclusiveError | null {
    const mayBeCause = isMissing(fault) || /^(?:copy|insert into) "?_timescaledb_(?:catalog|config)\b/u.test(head);
    if (!mayBeCause || !this.#databases.has(this.#cluster.session.database)) return null;
    return this.#otherVersion(
      `The dump may be from a different TimescaleDB version (${place}: ${postgresMessageWithoutValues(fault)}).`,
    );
  }

  #otherVersion(problem: string): InconclusiveError {
    const advice = postgresImageAdvice(this.#cluster.major);
    return new InconclusiveError('extension-missing', `${problem}${advice}`, { extension: 'timescaledb' });
  }
}
