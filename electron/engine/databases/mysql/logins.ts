/** Compares the password hashes of MariaDB and MySQL, and creates their accounts. */
import { createHash, hash } from 'node:crypto';
import { mysqlName, quoteValue } from '../../../contract/quoting.ts';
import type { KnownAccount, Logins } from '../server-engine.ts';
import { MAX_HASH_ROUNDS, MAX_HASHED_LENGTH } from '../core/hash-limits.ts';

export const MYSQL_LOGINS: Logins = {
  // There is one account for each user and host.
  userOf: (account) => account.replace(/@[^@]*$/u, '').replace(/^(['`])(.*)\1$/u, '$2'),
  async fits(stored, _user, password) {
    if (password.length > MAX_HASHED_LENGTH) return null;
    // MySQL's hashes contain control characters, so they are often written in hex.
    const hex = /^(?:0x)?((?:24|2a)(?:[\da-f]{2}){40,})$/iu.exec(stored)?.[1];
    const text = hex === undefined ? stored : Buffer.from(hex, 'hex').toString('latin1');
    if (/^\*[\dA-F]{40}$/iu.test(text))
      return text.slice(1).toLowerCase() === hash('sha1', hash('sha1', password, 'buffer'));
    const [, thousands, salt = '', digest] = /^\$A\$([\dA-F]{3})\$(.{20})(.{43})$/su.exec(text) ?? [];
    const rounds = Number.parseInt(thousands ?? '', 16) * 1000;
    return rounds <= MAX_HASH_ROUNDS
      ? shaCrypt(Buffer.from(password), Buffer.from(salt, 'latin1'), rounds) === digest
      : null;
  },
  create: createAccount,
  // MariaDB also has the password in an account's global grant.
  withoutPasswords: (accounts) => accounts.replace(/^(?:ALTER USER|GRANT) .* IDENTIFIED .*;\n/gmu, ''),
  describe(account) {
    const [create, , ...grants] = createAccount({ ...account, password: 'PASSWORD' });
    return [create, ...grants].join('; ');
  },
};

function createAccount({ user, password, databases }: KnownAccount): string[] {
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

const CRYPT_DIGITS = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

const sha256 = (...parts: Buffer[]): Buffer => createHash('sha256').update(Buffer.concat(parts)).digest();

/** Implements "Unix crypt using SHA-256", which caching_sha2_password uses with a 20-byte salt. */
function shaCrypt(password: Buffer, salt: Buffer, rounds: number): string {
  const alternate = sha256(password, salt, password);
  const byLength: Buffer[] = [];
  for (let bits = password.length; bits > 0; bits >>= 1) byLength.push(bits % 2 === 1 ? alternate : password);
  let digest = sha256(password, salt, Buffer.alloc(password.length, alternate), ...byLength);
  const stretch = (bytes: Buffer, times: number): Buffer =>
    Buffer.alloc(bytes.length, sha256(Buffer.alloc(bytes.length * times, bytes)));
  const key = stretch(password, password.length);
  const spice = stretch(salt, 16 + digest.readUInt8(0));
  for (let round = 0; round < rounds; round++) {
    const middle = [...(round % 3 === 0 ? [] : [spice]), ...(round % 7 === 0 ? [] : [key])];
    digest = round % 2 === 1 ? sha256(key, ...middle, digest) : sha256(digest, ...middle, key);
  }
  const digits = (value: number, count: number): string =>
    Array.from({ length: count }, (_, index) => CRYPT_DIGITS.charAt((value >> (6 * index)) % 64)).join('');
  const groups = Array.from({ length: 10 }, (_, group) =>
    digits(
      [0, 10, 20].reduce((value, offset) => value * 256 + digest.readUInt8((group * 21 + offset) % 30), 0),
      4,
    ),
  );
  return `${groups.join('')}${digits(digest.readUInt16LE(30), 3)}`;
}
