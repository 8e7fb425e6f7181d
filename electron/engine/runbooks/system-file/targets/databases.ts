/** Target types for database servers, accessed with their standard clients. */
import type { TargetOf } from '../../../../contract/system.ts';
import { asAccount, programOf, withOptions, withQuotedValues } from './command-wrappers.ts';
import type { TargetBehaviour, PlacedCommand, TargetSetting } from './target-behaviour.ts';

const ANSWERS = [{ number: { equals: 1 } }];

function titleOf(database: string, { host = '', port = '' }: Pick<TargetOf<'mysql'>, 'host' | 'port'>): string {
  return `the database ${database}${host === '' ? '' : ` at ${host}`}${port === '' ? '' : `, port ${port}`}`;
}

/**
 * Loads the client's password from the first of the container's own variables that is set, or from the file that its
 * `_FILE` variant names. The password never leaves the container.
 */
function withPasswordFromEnv(command: PlacedCommand, variable: string, sources: readonly string[]): PlacedCommand {
  const either = (suffix: string): string => sources.reduceRight((rest, name) => `\${${name}${suffix}:-${rest}}`, '');
  const line = `p=${either('')}; f=${either('_FILE')}; [ -n "$p" ] || [ -z "$f" ] || p=$(cat "$f"); export ${variable}="$p"; exec "$@"`;
  return { ...command, argv: ['sh', '-c', line, 'sh', ...command.argv] };
}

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

export function postgres(place: TargetOf<'postgres'>, { parent }: TargetSetting): TargetBehaviour {
  const { postgres: database, host, port, user, password, owner } = place;
  const machine = typeof parent?.definition === 'object' && 'ssh' in parent.definition ? parent.definition : null;
  // By default, a server installed from a package only accepts its own OS user.
  const isOwnAccount = (machine !== null || parent?.definition === 'laptop') && (host ?? user) === undefined;
  const account = place.as ?? (isOwnAccount ? 'postgres' : undefined);
  // In Bitnami's chart, POSTGRES_PASSWORD belongs to the application's account if there is one.
  const isInPod = typeof parent?.definition === 'object' && 'pod' in parent.definition;
  const ofSuperuser = isInPod && user === 'postgres' ? ['POSTGRES_POSTGRES_PASSWORD'] : [];
  const ask = (statements: readonly string[]): string[] => [
    'psql',
    '--no-psqlrc',
    '--no-align',
    '--tuples-only',
    '--set=ON_ERROR_STOP=1',
    ...statements.map((sql) => `--command=${withQuotedValues(sql, { "'": 'sql', '"': 'sqlname' })}`),
  ];
  return {
    title: titleOf(database, place),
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
        return withPasswordFromEnv(inner, 'PGPASSWORD', [...ofSuperuser, 'POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD']);
      if (account === undefined) return inner;
      return asAccount(inner, account, machine?.sudo === true || machine?.ssh.startsWith('root@') === true);
    },
    // Connect to `postgres`, because the target database may be what was lost.
    test: { run: [...ask(['SELECT 1']), '--dbname=postgres'], verify: ANSWERS },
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

export function mysql(place: TargetOf<'mysql'>): TargetBehaviour {
  const { mysql: database, host, port, user, password, owner, options, client = 'mariadb' } = place;
  const takes = (argv: readonly string[]): boolean =>
    /^(?:mariadb|mysql)(?:-?(?:dump|admin|check))?$/u.test(programOf(argv));
  const run = (statements: readonly string[]): string[] => [
    client,
    '--batch',
    '--skip-column-names',
    `--execute=${statements.map((sql) => withQuotedValues(sql, { "'": 'mysql', '`': 'mysqlname' })).join('; ')}`,
  ];
  return {
    title: titleOf(database, place),
    fields: { database, host, port: port?.toString(), user, owner, options },
    takes,
    enter(command) {
      const env = { ...(password === undefined ? {} : { MYSQL_PWD: { secret: password } }), ...command.env };
      if (!takes(command.argv)) return { ...command, env };
      const argv = withOptions(command.argv, [
        ['--defaults-file', options],
        ['--host -h', host],
        ['--port -P', port],
        ['--user -u', user],
        ['--database -D', /^(?:mariadb|mysql)$/u.test(programOf(command.argv)) ? database : undefined],
      ]);
      if (place.password_from_env !== true) return { ...command, argv, env };
      const name = (user ?? 'root') === 'root' ? 'ROOT_PASSWORD' : 'PASSWORD';
      return withPasswordFromEnv({ ...command, argv, env }, 'MYSQL_PWD', [`MARIADB_${name}`, `MYSQL_${name}`]);
    },
    test: { run: [...run(['SELECT 1']), '--database=information_schema'], verify: ANSWERS },
    ask: run,
    session: (where) => [client, '--table', ...(where === 'server' ? ['--database=information_schema'] : [])],
    temporary: (scratch) => ({
      spec: { kind: 'mariadb' },
      place: { mysql: database, options: `{{${scratch}.options}}`, owner },
    }),
  };
}

export function mongodb({ mongodb: address, user, options }: TargetOf<'mongodb'>): TargetBehaviour {
  const takes = (argv: readonly string[]): boolean =>
    /^mongo(?:restore|dump|export|import|files)$/u.test(programOf(argv));
  const login = [
    ['--uri', address],
    ['--username -u', user],
    ['--config', options],
  ] as const;
  return {
    title: `MongoDB at ${address}`,
    fields: { address, user, options },
    takes,
    enter: (command) => (takes(command.argv) ? { ...command, argv: withOptions(command.argv, login) } : command),
    // The collection does not have to exist.
    test: {
      run: ['mongoexport', '--db=test', '--collection=blackstart', '--limit=1', '--fields=_id'],
      verify: [{ stderr: { contains: 'exported' } }],
    },
  };
}
