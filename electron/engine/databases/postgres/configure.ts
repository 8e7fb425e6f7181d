/** Gives a new PostgreSQL server what production's data directory held besides its data and accounts. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import type { Configuration } from '../server-engine.ts';
import { MAINTENANCE_CLIENT } from './clients.ts';
import { correctLocale, fillTableless, noteTimescaleVersion } from './create-databases.ts';
import { LAUNCH_JOBS, restoreServerSettings } from './server-settings.ts';
import { databaseExists, NEEDS_RESTART, SESSION, warnIf } from './sql.ts';
import { readStoredSettings } from './stored-settings.ts';

const HAS_CRON = "EXISTS (SELECT FROM pg_settings WHERE name = 'cron.database_name')";
const IS_PAUSED = `EXISTS (SELECT FROM pg_settings WHERE name = '${LAUNCH_JOBS}' AND setting = 'off')`;

const WARN_OF_RUNNING_JOBS = warnIf(
  `${HAS_CRON} AND NOT ${IS_PAUSED}`,
  'The jobs of pg_cron could not be paused, so they may run as soon as they are restored. To pause one, set active to false in cron.job.',
);

function configure(server: DatabaseServer, stored: string | undefined): string {
  const settings = readStoredSettings(stored);
  const statements = ['\\set ON_ERROR_STOP 0', SESSION];
  if (settings !== undefined) {
    const hasJobs = server.has_jobs === true;
    const releasesArchiving = server.is_archiving === true && server.id.endsWith('.service');
    statements.push(
      ...restoreServerSettings(settings.values, { hasJobs, releasesArchiving }),
      ...server.databases.flatMap(correctLocale),
      ...settings.templates.map((name) =>
        warnIf(`NOT ${databaseExists(name)}`, `The template database ${name} is not restored. Create it manually.`),
      ),
    );
    const release = `Release the paused pg_cron jobs of ${server.id} after the cutover: run ALTER SYSTEM RESET ${LAUNCH_JOBS}, then restart the server.`;
    if (hasJobs) statements.push(warnIf(IS_PAUSED, release));
  }
  statements.push(...server.databases.flatMap(noteTimescaleVersion), WARN_OF_RUNNING_JOBS);
  return [...statements, ...(settings?.tableless ?? []).flatMap(fillTableless)].join('\n');
}

export const POSTGRES_CONFIGURATION: Configuration<DatabaseTarget<'postgres'>> = {
  command: () => [...MAINTENANCE_CLIENT, '--file=-'],
  configure,
  needsRestartCommand: () => [...MAINTENANCE_CLIENT, `--command=SELECT ${NEEDS_RESTART}`],
};
