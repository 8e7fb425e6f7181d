/** Writes the SQL for accounts that are only known from the passwords with which clients log in. */
import { createHmac, hash, pbkdf2Sync } from 'node:crypto';
import { mysqlName, quoteValue, sqlName } from '../../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../../contract/snapshot.ts';
import { createRoleIfMissing } from './postgres.ts';

export interface KnownAccount {
  user: string;
  password: string;
  databases: readonly string[];
}

const SCRAM_ROUNDS = 4096;

/**
 * A verifier keeps the password out of the server's log.
 * @param seed The salt is derived from it, so that two readings are equal.
 */
function scramVerifier(password: string, seed: string): string {
  const salt = hash('sha256', seed, 'buffer').subarray(0, 16);
  const salted = pbkdf2Sync(password.normalize('NFKC'), salt, SCRAM_ROUNDS, 32, 'sha256');
  const keyOf = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const keys = [hash('sha256', keyOf('Client Key'), 'base64'), keyOf('Server Key').toString('base64')];
  return `SCRAM-SHA-256$${SCRAM_ROUNDS}:${salt.toString('base64')}$${keys.join(':')}`;
}

function inMysql({ user, password, databases }: KnownAccount): string[] {
  const account = `${mysqlName(user)}@'%'`;
  const definition = `${account} IDENTIFIED BY '${quoteValue(password, '|mysql')}'`;
  return [
    `CREATE USER IF NOT EXISTS ${definition}`,
    `ALTER USER ${definition}`,
    // In a grant, these characters are wildcards.
    ...databases.map(
      (name) => `GRANT ALL PRIVILEGES ON ${mysqlName(name.replace(/[\\_%]/gu, '\\$&'))}.* TO ${account}`,
    ),
  ];
}

/**
 * The statements are repeatable. A PostgreSQL dump brings the grants of its tables.
 * @param seed Something that differs between sites, such as the cluster's id.
 */
export function sqlOfAccounts(
  engine: DatabaseServer['engine'],
  accounts: readonly KnownAccount[],
  seed: string,
): string {
  const inPostgres = ({ user, password }: KnownAccount): string[] => [
    createRoleIfMissing(user),
    `ALTER ROLE ${sqlName(user)} WITH LOGIN PASSWORD '${scramVerifier(password, `${seed}/${user}`)}'`,
  ];
  const statements = accounts.flatMap(engine === 'postgres' ? inPostgres : inMysql);
  return statements.map((statement) => `${statement};\n`).join('');
}
