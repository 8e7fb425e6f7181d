/** Reaches a MariaDB or MySQL target with its standard clients. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { programOf, withOptions, withQuotedValues } from '../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../base/shell/target-behaviour.ts';
import { ANSWERS_ONE, databaseTitle, withLoginScript } from '../core/connect.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { withSetting } from '../core/with-setting.ts';

export const LOG_IN = withSetting(scriptFile(new URL('./log-in.sh', import.meta.url)));
const RUN_CLIENT = [LOG_IN, 'log_in "$1" "$2" ${3:+"--host=$3"} ${4:+"--port=$4"}', 'shift 4', 'exec "$@"'].join('\n');

export const MYSQL_QUOTES = { "'": 'mysql', '`': 'mysqlname' } as const;

export function connectMysql(place: DatabaseTarget<'mysql'>): TargetBehaviour {
  const { mysql: database, host, port, user, password, owner, options, client = 'mariadb' } = place;
  const takes = (argv: readonly string[]): boolean =>
    /^(?:mariadb|mysql)(?:-?(?:dump|admin|check))?$/u.test(programOf(argv));
  const run = (statements: readonly string[]): string[] => [
    client,
    '--batch',
    '--skip-column-names',
    `--execute=${statements.map((sql) => withQuotedValues(sql, MYSQL_QUOTES)).join('; ')}`,
  ];
  return {
    title: databaseTitle(database, place),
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
      const login = [user ?? 'root', client, host ?? '', String(port ?? '')];
      return withLoginScript({ ...command, argv, env }, RUN_CLIENT, login);
    },
    test: { run: [...run(['SELECT 1']), '--database=information_schema'], verify: ANSWERS_ONE },
    ask: run,
    session: (where) => [client, '--table', ...(where === 'server' ? ['--database=information_schema'] : [])],
    temporary: (scratch) => ({
      spec: { kind: 'mariadb' },
      place: { mysql: database, options: `{{${scratch}.options}}`, owner },
    }),
  };
}

/** The start of the scripts that read or measure a server. */
export const READ_SESSION = [LOG_IN, scriptFile(new URL('./session.sh', import.meta.url))].join('\n');
