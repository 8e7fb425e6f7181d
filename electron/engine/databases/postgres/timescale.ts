/** TimescaleDB only loads a dump in restoring mode, and only with the version that wrote it. */
import { quoteTemplate } from '../../../contract/quoting.ts';
import type { StepAction } from '../../../contract/step.ts';
import type { LoadTarget } from '../core/load-target.ts';
import { WANTED_TIMESCALE } from './create-databases.ts';

const VERSION = `SELECT coalesce(current_setting('${WANTED_TIMESCALE}', true), max(installed_version), max(default_version), 'none') FROM pg_available_extensions WHERE name = 'timescaledb'`;

const OTHER_VERSION = `SELECT coalesce(max('The dump is from TimescaleDB ' || value || ', not ' || extversion), 'same') FROM _timescaledb_catalog.metadata, pg_extension WHERE key = 'timescaledb_version' AND extname = 'timescaledb' AND value <> extversion`;

const POST_RESTORE = `DO $$ BEGIN EXECUTE (SELECT format('SELECT %s.timescaledb_post_restore()', extnamespace::regnamespace) FROM pg_extension WHERE extname = 'timescaledb'); END $$`;

type Psql = (database: string, ...statements: string[]) => string[];

export function timescaleActions({ named }: LoadTarget, psql: Psql) {
  const action = (title: string, database: string, ...statements: string[]): StepAction => ({
    title: `${title} (if the dump uses TimescaleDB)`,
    only_if: { name: named('timescale'), is: 'true' },
    run: psql(database, ...statements),
  });
  const alter = (database: string): string => `ALTER DATABASE "${quoteTemplate(database, '|sqlname')}"`;
  const version = `'{{${named('version')}}}'`;
  return {
    /** @param database The one that is replaced, or else any other. */
    readVersion: (database: string): StepAction => ({
      ...action('Read the extension version', database, VERSION),
      capture: { [named('version')]: { regex: '^[0-9a-z.-]+$', type: 'string' } },
    }),
    /** The dump installs the default version itself, in the right schema. */
    pinVersion: (database: string): StepAction =>
      action(
        'Install that version unless it is the default',
        database,
        `DO $$ BEGIN IF EXISTS (SELECT FROM pg_available_extensions WHERE name = 'timescaledb' AND default_version <> ${version}) THEN CREATE EXTENSION timescaledb VERSION ${version}; END IF; END $$`,
      ),
    /** This is what timescaledb_pre_restore() sets. That function does not exist before the dump has created it. */
    begin: (database: string): StepAction =>
      action('Turn restoring mode on', database, `${alter(database)} SET timescaledb.restoring = on`),
    /** Compressed rows cannot be counted in restoring mode. */
    end: (database: string): StepAction => ({
      ...action('Turn restoring mode off', database, `${alter(database)} RESET timescaledb.restoring`, OTHER_VERSION),
      verify: [{ title: 'TimescaleDB has the version of the dump', stdout: { equals: 'same' } }],
    }),
    /** This comes last: a retention policy would remove rows before they are counted, and a rename stops the workers. */
    startWorkers: (database: string): StepAction => action('Start the background workers', database, POST_RESTORE),
  };
}
