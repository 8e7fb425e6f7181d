/** Client commands for MariaDB and MySQL. */
import { mysqlName } from '../../../../contract/quoting.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { findErrorLine } from '../../../backups/core/run-program.ts';
import { mysqlMessageWithoutValues } from '../../../backups/core/without-values.ts';
import { mariaDbAdvice } from '../../../backups/servers/install-advice.ts';
import type { ServerClient } from '../../../backups/contents/server-client.ts';

export const MARIADB_CLIENT: ServerClient = {
  kind: 'mysql',
  title: 'MariaDB or MySQL',
  settings: ['socket'],
  ownVariables: /^(?:MYSQL|MARIADB)_(?:PWD|HOST|TCP_PORT|UNIX_PORT|HOME)$/u,
  passwordVariable: 'MYSQL_PWD',
  passwordFile: '~/.my.cnf',
  passwordRefused: /^ERROR 1045 /mu,
  connect({ user, host, port, settings: { socket } }) {
    // For localhost, the client would otherwise ignore the port and use its default socket.
    const protocol = socket === undefined ? port && 'tcp' : 'socket';
    const given = Object.entries({ host, port, user, socket, protocol });
    return { options: given.flatMap(([name, value]) => (value == null ? [] : `--${name}=${value}`)), variables: {} };
  },
  find: (program, env) => findProgramPath(program, env) ?? findProgramPath(program.replace('mariadb', 'mysql'), env),
  installAdvice: mariaDbAdvice,
  ask: (options, database) => [
    'mariadb',
    ...options,
    '--default-character-set=utf8mb4',
    '--batch',
    '--raw',
    '--skip-column-names',
    '--connect-timeout=30',
    ...(database === null ? [] : [`--database=${database}`]),
  ],
  beforeCounting: '',
  beforeQuerying: "SET time_zone = '+00:00'; SET SESSION TRANSACTION READ ONLY;",
  readAnswer: (printed) => printed.replace(/(?<=^|\t)NULL(?=$|\t)/gmu, String.raw`\N`),
  countDatabases: (name) => `SELECT count(*) FROM information_schema.schemata WHERE schema_name = '${name}'`,
  names: [
    'table_name FROM information_schema.tables WHERE table',
    'routine_name FROM information_schema.routines WHERE routine',
    'event_name FROM information_schema.events WHERE event',
  ]
    .map(
      (from) => `SELECT ${from.replace(/^\w+/u, 'convert($& USING utf8mb4) COLLATE utf8mb4_bin')}_schema = database()`,
    )
    .join(' UNION '),
  useDatabase: (name) => `USE ${mysqlName(name)};`,
  dump: (database, table) => [
    'mariadb-dump',
    '--skip-add-drop-table',
    '--hex-blob',
    '--no-tablespaces',
    ...(table === null ? ['--routines', '--events', '--', database] : ['--skip-triggers', '--', database, table]),
  ],
  complaint(printed) {
    const error = /^ERROR\b.*/mu.exec(printed)?.[0];
    if (error === undefined) return findErrorLine(printed) ?? 'no error message';
    return /^ERROR 2\d{3} /u.test(error) ? error : mysqlMessageWithoutValues(error);
  },
};
