// @needs mariadb
import { expect, it, onTestFinished } from 'vitest';
import { findLaterAccounts } from '../../../electron/engine/databases/mysql/dump/dump-logins.ts';
import { MysqlSplitter } from '../../../electron/engine/databases/mysql/dump/split-mysql.ts';
import { StatementFilter } from '../../../electron/engine/databases/mysql/dump/statement-filter.ts';
import { startMariaDbSource } from '../../support/mariadb.ts';

const ACCOUNTS = `CREATE USER same@'%' IDENTIFIED BY 'one', 'o''b)'@'10.0.0.7' IDENTIFIED BY 'one', gone@'%' IDENTIFIED BY 'one'`;
const OWN = `FROM user WHERE user IN ('same', 'o''b)', 'gone')`;

it('gives the accounts of an older snapshot the passwords of a dump', async () => {
  const server = await startMariaDbSource();
  onTestFinished(() => server.stop());
  const readHashes = (): Record<string, string> => {
    const rows = server.sql(`SELECT concat(user, '@', host), authentication_string ${OWN}`).trim().split('\n');
    return Object.fromEntries(rows.map((row) => [row.replace(/\t.*/u, ''), row.replace(/.*\t/u, '')]));
  };
  server.sql(ACCOUNTS);
  const hashes = readHashes();
  server.sql(
    `ALTER USER 'o''b)'@'10.0.0.7' IDENTIFIED BY 'two'; DROP USER gone@'%'; CREATE USER hired IDENTIFIED BY 'x'`,
  );
  const later = readHashes();
  const filter = new StatementFilter({ kind: 'one', database: 'shop' }, () => null);
  for (const statement of new MysqlSplitter().push(server.dump(['--all-databases']))) filter.take(statement);

  const { roles, sql, missing } = findLaterAccounts(filter.logins, hashes, 'root');
  expect({ roles, missing }).toEqual({ roles: ["o'b)@10.0.0.7", 'gone@%'], missing: ['hired@%'] });
  server.sql(`DROP USER same, 'o''b)'@'10.0.0.7'; ${ACCOUNTS}; ${sql}`);
  expect(readHashes()).toMatchObject(later);
  expect(server.sql('SHOW CREATE USER gone')).toContain('ACCOUNT LOCK');
});
