/** Puts back the settings of a PostgreSQL server, except those that would harm the rebuild or production. */
import { shellText } from '../../../contract/quoting.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { WARNING } from '../core/warning.ts';
import { DEFINE_PIPE, literal, RELOAD, warnIf } from './sql.ts';

const TRY_SETTINGS = scriptFile(new URL('./try-settings.sh', import.meta.url));

export const HELD_BACK = [
  // These reach production's archive, or wait for its other servers.
  /^(?:archive_|restore_command$|recovery_|primary_|promote_|synchronous_standby_names$|synchronized_standby_slots$)/u,
  // These would hide the server or its files from the rebuild.
  /^(?:port|listen_addresses|unix_socket_\w+|data_directory|(?:config|hba|ident|external_pid)_file)$/u,
  // A trial server would share this folder with the real one.
  /^stats_temp_directory$/u,
  // The load would fail.
  /^default_transaction_read_only$/u,
];

/** Old versions of pg_cron, such as 1.4, lack this switch. */
export const LAUNCH_JOBS = 'cron.launch_active_jobs';

const inFiles = (name: string): string =>
  `(SELECT setting FROM pg_file_settings file WHERE lower(file.name) = ${name} ORDER BY seqno DESC LIMIT 1)`;

/** The sizes and libraries that the new settings have to fit in with. */
const CURRENT = `(SELECT coalesce(string_agg(format('%s = %L', name, setting) || chr(10), ''), '') FROM pg_settings
  WHERE context = 'postmaster' AND source IN ('configuration file', 'command line')
  AND (vartype = 'integer' AND name <> 'port' OR name = 'shared_preload_libraries'))`;

function lineOf(name: string, value: string): string {
  const escaped = value.replace(/['\\]/gu, '$&$&').replaceAll('\n', '\\n');
  return `${name} = '${escaped}'\n`;
}

function override(name: string, value: string, condition: string): string {
  const line = `convert_to(${literal(lineOf(name, value))}, 'UTF8')`;
  return `SELECT pg_temp.pipe(${line}, 'cat >> postgresql.auto.conf')
    WHERE ${condition} AND ${inFiles(literal(name))} IS DISTINCT FROM ${literal(value)};`;
}

const warnOf = (condition: string, message: string): string =>
  `SELECT format(${literal(WARNING + message)}, string_agg(name, ', ' ORDER BY name)) FROM missing WHERE ${condition} HAVING count(*) > 0;`;

/** These have no effect until `archive_mode` is on, which the release of a packaged server sets. */
const OF_ARCHIVING = /^archive_(?:command|library|timeout)$/u;

export function restoreServerSettings(
  values: Readonly<Record<string, string>>,
  { hasJobs, releasesArchiving }: { hasJobs: boolean; releasesArchiving: boolean },
): string[] {
  const isHeldBack = (name: string): boolean =>
    HELD_BACK.some((pattern) => pattern.test(name)) && !(releasesArchiving && OF_ARCHIVING.test(name));
  const rows = Object.entries(values)
    .filter(([name]) => (!hasJobs || name !== LAUNCH_JOBS) && (!releasesArchiving || name !== 'archive_mode'))
    .map(([name, value]) => {
      const isHeld = !/^(?!include)[a-z_][\w.]*$/u.test(name) || isHeldBack(name);
      return { name, value, line: isHeld ? null : lineOf(name, value) };
    });
  const command = `${literal(`sh -c ${shellText(TRY_SETTINGS)} sh `)} || (SELECT quote_literal(setting) FROM pg_config WHERE name = 'BINDIR')`;
  // If they are tried one by one, ssl only works after the paths of its files.
  const lines = "string_agg(line, '' ORDER BY name = 'ssl', name)";
  const hasStandbys = "current_setting('synchronous_standby_names') <> ''";
  return [
    DEFINE_PIPE,
    `CREATE TEMP TABLE wanted AS SELECT * FROM json_to_recordset(${literal(JSON.stringify(rows))}) AS setting (name text, value text, line text);`,
    `CREATE TEMP VIEW missing AS SELECT * FROM wanted WHERE value IS DISTINCT FROM ${inFiles('wanted.name')};`,
    `SELECT pg_temp.pipe(convert_to(${CURRENT} || chr(10) || ${lines}, 'UTF8'), ${command}) FROM missing HAVING count(line) > 0;`,
    warnIf(
      hasStandbys,
      'synchronous_standby_names makes commits wait for a standby. Keep it empty until one is connected.',
    ),
    override('synchronous_standby_names', '', hasStandbys),
    override(LAUNCH_JOBS, 'off', String(hasJobs)),
    `${RELOAD};`,
    warnOf('line IS NULL', 'A rebuild leaves out these settings of production: %s. Set those that the new site needs.'),
    warnOf(
      'line IS NOT NULL',
      'These settings were not restored, because a trial start with them failed: %s. Adapt them to this host.',
    ),
  ];
}
