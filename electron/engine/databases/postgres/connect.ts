/** Reaches a PostgreSQL target with its standard clients. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { programOf, withOptions, asAccount, withQuotedValues } from '../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../base/shell/target-behaviour.ts';
import type { ClientSetting } from '../engine.ts';
import { ANSWERS_ONE, databaseTitle, runsInContainer, withLoginScript, STANDARD_QUOTES } from '../core/connect.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { withSetting } from '../core/with-setting.ts';

export const LOG_IN = withSetting(scriptFile(new URL('./log-in.sh', import.meta.url)));
const RUN_CLIENT = [
  LOG_IN,
  'export PGHOST="${2:-$PGHOST}" PGPORT="${3:-$PGPORT}"',
  'log_in "${1:-${PGUSER:-$(id -un)}}"',
  'shift 3',
  'exec $runner "$@"',
].join('\n');

/** `pg_restore` is not given a database, because that would turn a command that only lists into a restore. */
const POSTGRES_CLIENTS: Readonly<Record<string, boolean>> = {
  psql: true,
  pg_dump: true,
  pg_isready: true,
  vacuumdb: true,
  pg_restore: false,
  pg_dumpall: false,
  pg_basebackup: false,
  createdb: false,
  dropdb: false,
};

export function connectPostgres(place: DatabaseTarget<'postgres'>, setting: ClientSetting): TargetBehaviour {
  const { parent } = setting;
  const { postgres: database, host, port, user, password, owner } = place;
  const machine = typeof parent === 'object' && 'ssh' in parent ? parent : null;
  // By default, a server installed from a package only accepts its own OS user.
  const isOwnAccount = (machine !== null || parent === 'laptop') && (host ?? user) === undefined;
  const account = place.as ?? (isOwnAccount ? 'postgres' : undefined);
  const ask = (statements: readonly string[]): string[] => [
    'psql',
    '--no-psqlrc',
    '--no-align',
    '--tuples-only',
    '--set=ON_ERROR_STOP=1',
    ...statements.map((sql) => `--command=${withQuotedValues(sql, STANDARD_QUOTES)}`),
  ];
  return {
    title: databaseTitle(database, place),
    fields: { database, host, port: port?.toString(), user, owner },
    takes: (argv) => Object.hasOwn(POSTGRES_CLIENTS, programOf(argv)),
    enter(command) {
      const isNamed = POSTGRES_CLIENTS[programOf(command.argv)];
      const secret = password === undefined ? {} : { PGPASSWORD: { secret: password } };
      if (isNamed === undefined) {
        const variables = Object.entries({ PGHOST: host, PGPORT: port, PGUSER: user, PGDATABASE: database });
        const set = variables.flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)] as const]));
        return { ...command, env: { ...Object.fromEntries(set), ...secret, ...command.env } };
      }
      const argv = withOptions(command.argv, [
        ['--host -h', host],
        ['--port -p', port],
        ['--username -U', user],
        ['--dbname -d', isNamed ? database : undefined],
      ]);
      const inner = { ...command, argv, env: { ...secret, ...command.env } };
      if (place.password_from_env === true)
        return withLoginScript(inner, RUN_CLIENT, [user ?? '', host ?? '', String(port ?? '')]);
      if (account === undefined) return inner;
      const isRoot = machine?.sudo === true || machine?.ssh.startsWith('root@') === true;
      // A container gets a password only in a variable, which sudo would log.
      return asAccount(inner, account, isRoot || (password !== undefined && runsInContainer(setting)));
    },
    // Connect to `postgres`, because the target database may be what was lost.
    test: { run: [...ask(['SELECT 1']), '--dbname=postgres'], verify: ANSWERS_ONE },
    ask,
    session: (where) => [
      'psql',
      '--no-psqlrc',
      '--set=ON_ERROR_STOP=1',
      ...(where === 'server' ? ['--dbname=postgres'] : []),
    ],
    temporary: (scratch) => ({
      spec: { kind: 'postgres', database: 'postgres', offline: true },
      place: {
        postgres: database,
        host: `{{${scratch}.host}}`,
        port: `{{${scratch}.port}}`,
        user: `{{${scratch}.user}}`,
        owner,
      },
    }),
  };
}

/** The start of the scripts that read or measure a server. */
export const READ_SESSION = [LOG_IN, scriptFile(new URL('./session.sh', import.meta.url))].join('\n');
