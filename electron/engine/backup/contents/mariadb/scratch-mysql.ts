/** What a scratch server does differently when it is a MySQL of `kit add`, and not MariaDB. */
import { join } from 'node:path';
import type { AddedServer } from '../../servers/added-servers.ts';
import { mirrorServer } from '../../servers/relocate.ts';
import type { SystemAccount } from '../postgres/account.ts';
import type { ScratchFolder } from '../postgres/scratch-folder.ts';

export interface ServerFlavour {
  name: string;
  programs: { server: string; installer: string; client: string; dumper: string };
  installOptions: readonly string[];
  serverOptions: readonly string[];
}

/** All that a dump needs. Any other right could change the server, or reach a file or another machine. */
const KEPT_RIGHTS =
  `SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, SHOW DATABASES, PROCESS, LOCK TABLES,
  CREATE TEMPORARY TABLES, CREATE TABLESPACE, EXECUTE, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, SHOW_ROUTINE, EVENT,
  TRIGGER, CREATE USER, SET_USER_ID, SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER, SESSION_VARIABLES_ADMIN`.split(
    /,\s+/u,
  );

/** An added server lies in the data folder, which no other account may enter. */
export function mySqlFlavour(
  added: AddedServer,
  account: SystemAccount | null,
  { base }: ScratchFolder,
): ServerFlavour {
  const folder = account === null ? added.folder : join(base, 'programs');
  if (account !== null) mirrorServer(added, folder, []);
  const program = (name: string): string => join(folder, 'bin', name);
  const options = [`--basedir=${folder}`, '--loose-mysqlx=OFF', '--skip-log-bin', '--performance-schema=OFF'];
  return {
    name: 'MySQL',
    programs: {
      server: program('mysqld'),
      installer: program('mysqld'),
      client: program('mysql'),
      dumper: program('mysqldump'),
    },
    installOptions: [...options, '--initialize-insecure', '--innodb-flush-method=nosync', '--innodb-doublewrite=OFF'],
    serverOptions: [
      ...options,
      '--partial-revokes=ON',
      '--skip-replica-start',
      // Otherwise a dump of this server would set the place of another one in its replication.
      '--gtid-mode=OFF',
      // MySQL 8.0 allowed such keys, and its dumps have them.
      '--loose-restrict-fk-on-non-standard-key=OFF',
    ],
  };
}

export async function limitMySqlRoot(ask: (sql: string) => Promise<string>): Promise<void> {
  const rights = await ask(
    `SELECT privilege_type FROM information_schema.user_privileges WHERE grantee = "'root'@'localhost'"`,
  );
  const taken = rights.split('\n').filter((right) => !KEPT_RIGHTS.includes(right));
  await ask(`REVOKE INSERT, UPDATE, DELETE, CREATE, DROP, ALTER, TRIGGER ON mysql.* FROM root@localhost;
    REVOKE ${taken.join(', ')} ON *.* FROM root@localhost`);
}
