/** Differences that apply when the temporary server is a MySQL rather than MariaDB. */
import { join } from 'node:path';
import type { AddedServer } from '../../../backups/servers/added-servers.ts';
import { mirrorServer } from '../../../backups/servers/relocate.ts';
import type { SystemAccount } from '../../../backups/contents/account.ts';
import type { TempServerFolder } from '../../../backups/contents/temp-folder.ts';
import { requireInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';

export interface ServerFlavour {
  name: string;
  programs: { server: string; installer: string; client: string; dumper: string };
  installOptions: readonly string[];
  serverOptions: readonly string[];
}

/** The privileges needed to load a dump. Any other could reconfigure the server or access files or other hosts. */
const KEPT_RIGHTS =
  `SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, SHOW DATABASES, PROCESS, LOCK TABLES,
  CREATE TEMPORARY TABLES, CREATE TABLESPACE, EXECUTE, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, SHOW_ROUTINE, EVENT,
  TRIGGER, CREATE USER, SET_USER_ID, SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER, SESSION_VARIABLES_ADMIN`.split(
    /,\s+/u,
  );

/** Servers from `kit add` are stored in the data folder, which other accounts cannot access. */
export function mySqlFlavour(
  added: AddedServer,
  account: SystemAccount | null,
  { base }: TempServerFolder,
): ServerFlavour {
  const folder = account === null ? added.folder : join(base, 'programs');
  if (account !== null) mirrorServer(added, folder, []);
  const program = (name: string): string => join(folder, 'bin', name);
  const programs = { server: program('mysqld'), client: program('mysql'), dumper: program('mysqldump') };
  return flavourOf(programs, [`--basedir=${folder}`]);
}

export function mySqlFlavourIn(image: ServerImage): ServerFlavour {
  return flavourOf(
    { server: requireInImage(image, 'mysqld'), client: requireInImage(image, 'mysql'), dumper: 'mysqldump' },
    [],
  );
}

function flavourOf(programs: Omit<ServerFlavour['programs'], 'installer'>, location: readonly string[]): ServerFlavour {
  const options = [...location, '--loose-mysqlx=OFF', '--skip-log-bin', '--performance-schema=OFF'];
  return {
    name: 'MySQL',
    programs: { ...programs, installer: programs.server },
    installOptions: [...options, '--initialize-insecure', '--innodb-flush-method=nosync', '--innodb-doublewrite=OFF'],
    serverOptions: [
      ...options,
      '--partial-revokes=ON',
      '--skip-replica-start',
      // Otherwise a dump from this server would overwrite the target's replication position.
      '--gtid-mode=OFF',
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
