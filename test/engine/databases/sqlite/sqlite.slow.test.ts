// @needs age, sqlite3
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import {
  copyFileSync,
  createWriteStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { gzipSync } from 'node:zlib';
import Database from 'better-sqlite3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ZipFile } from 'yazl';
import { makeBench, type Bench } from '../../../support/probe.ts';
import { TEXTS } from '../../../support/texts.ts';

const KEY = 'correct horse battery staple';
const SEALED = 'enc:v1:AAECAwQFBgcICQoLdKyyMh7U2Mq__N34Kcv6yQMAjpKTNGUUy71d3LQcDSrRscEK2Z5z-Eo';
const PROOF = {
  secret: 'master_key',
  query: 'SELECT secret FROM credentials',
  answer: { kind: 'aead', alg: 'aes-256-gcm', prefix: 'enc:v1:', encoding: 'base64url', key: { kdf: 'sha256' } },
} as const;
const KEEPERS = { query: 'SELECT count(*), min(name) FROM keepers', stdout: { equals: '300\tkeeper 1' } };

let bench: Bench;
const at = (name: string): string => join(bench.folder, name);
const probe = { kind: 'backup', engine: 'sqlite' } as const;

beforeAll(() => {
  bench = makeBench({ master_key: KEY });
  const database = new Database(at('live.db'));
  database.pragma('journal_mode = WAL');
  database.exec(
    `CREATE TABLE keepers(id INTEGER PRIMARY KEY, name TEXT NOT NULL, seal BLOB); CREATE INDEX by_name ON keepers(name); CREATE TABLE credentials(secret TEXT)`,
  );
  for (let number = 1; number <= 300; number++)
    database
      .prepare('INSERT INTO keepers VALUES (?, ?, ?)')
      .run(number, `keeper ${number}`, Buffer.from([number & 255]));
  database.prepare('INSERT INTO credentials VALUES (?), (NULL)').run(SEALED);
  database.exec(`VACUUM INTO '${at('backup.db')}'`);
  // Copy the database together with its write-ahead log, as a volume snapshot would.
  copyFileSync(at('live.db'), at('snapshot.db'));
  copyFileSync(at('live.db-wal'), at('snapshot.db-wal'));
  database.close();
});
afterAll(() => bench.remove());

describe('an SQLite backup', () => {
  it('reaches the level key-proven, although the file alone cannot establish integrity', async () => {
    const found = await bench.probe({
      ...probe,
      at: 'backup.db',
      level: 'key-proven',
      assert: [KEEPERS, { query: 'SELECT seal, NULL FROM keepers WHERE id = 7', stdout: { equals: '\\x07\t\\N' } }],
      key: PROOF,
    });
    expect(found).toMatchObject({
      outcome: 'pass',
      summary: `backup.db is ${TEXTS.keyOpensContent}; unverified levels: intact.`,
      evidence: { level: 'key-proven', asserted: 2 },
    });
  });

  it('shows its query results in the evidence for the level', async () => {
    const count = (title: string) => ({ title, query: 'SELECT count(*) FROM keepers', number: { min: 300 } });
    const found = await bench.probe({
      ...probe,
      at: 'backup.db',
      level: 'asserted',
      assert: [count('Keepers'), count('Again'), count('Thrice'), count('Once more')],
    });
    expect(found.evidence['rungs']).toContainEqual(
      expect.objectContaining({
        level: 'asserted',
        ok: true,
        detail: 'Keepers: 300; Again: 300; Thrice: 300; and 1 more',
      }),
    );
  });

  it('is intact with an external checksum', async () => {
    const sha256 = createHash('sha256')
      .update(readFileSync(at('backup.db')))
      .digest('hex');
    expect(await bench.probe({ ...probe, at: 'backup.db', level: 'intact', sha256 })).toMatchObject({
      outcome: 'pass',
      evidence: { level: 'intact' },
    });
    expect(await bench.probe({ ...probe, at: 'backup.db', level: 'intact', sha256: '0'.repeat(64) })).toMatchObject({
      outcome: 'fail',
      evidence: { level: 'seen' },
    });
    expect(await bench.probe({ ...probe, at: 'backup.db', level: 'intact' })).toMatchObject({
      outcome: 'fail',
      evidence: { level: 'listed' },
    });
  });

  it('taken with its write-ahead log is read with it', async () => {
    expect(await bench.probe({ ...probe, at: 'snapshot.db', level: 'asserted', assert: [KEEPERS] })).toMatchObject({
      outcome: 'pass',
      evidence: { level: 'asserted' },
    });
    expect(existsSync(at('snapshot.db-shm'))).toBe(false);
  });

  it('taken mid-transaction is rolled back without touching any file that its journal names', async () => {
    const database = new Database(at('busy.db'));
    database.pragma('cache_size = 5');
    database.exec('CREATE TABLE log(id INTEGER PRIMARY KEY, line TEXT)');
    const insert = database.prepare('INSERT INTO log(line) VALUES (?)');
    database.transaction(() => Array.from({ length: 1500 }, (_, number) => insert.run(`old ${number}`.padEnd(120))))();
    database.exec("BEGIN; UPDATE log SET line = 'new' || line || line; DELETE FROM log WHERE id % 3 = 0");
    for (const name of ['torn.db', 'torn-alone.db', 'hostile.db']) copyFileSync(at('busy.db'), at(name));
    copyFileSync(at('busy.db-journal'), at('torn.db-journal'));
    mkdirSync(at('packed'));
    const journal = readFileSync(at('busy.db-journal'));
    database.exec('ROLLBACK');
    database.close();
    const all = {
      ...probe,
      level: 'asserted',
      assert: [{ query: "SELECT count(*) FROM log WHERE line LIKE 'old%'", number: { equals: 1500 } }],
    } as const;
    expect(await bench.probe({ ...all, at: 'torn.db' })).toMatchObject({ outcome: 'pass' });
    for (const name of ['torn.db', 'torn.db-journal'])
      writeFileSync(at(`packed/${name}.gz`), gzipSync(readFileSync(at(name))));
    expect(await bench.probe({ ...all, at: 'packed' })).toMatchObject({ outcome: 'pass' });
    const archive = new ZipFile();
    for (const name of ['torn.db', 'torn.db-journal']) archive.addFile(at(name), `night/${name}`);
    archive.end();
    await pipeline(archive.outputStream, createWriteStream(at('torn.zip')));
    expect(await bench.probe({ ...all, at: 'torn.zip' })).toMatchObject({ outcome: 'pass' });
    expect(readFileSync(at('torn.db-journal')).equals(journal)).toBe(true);
    const alone = await bench.probe({ ...all, at: 'torn-alone.db' });
    expect(alone).toMatchObject({ outcome: 'fail' });
    // SQLite deletes the super-journal file that a rollback journal names, wherever that file is.
    writeFileSync(at('data/victim'), '');
    const name = Buffer.from(at('data/victim'));
    const end = Buffer.alloc(16);
    end.writeUInt32BE(name.length, 0);
    end.writeUInt32BE(
      name.reduce((sum, byte) => sum + byte, 0),
      4,
    );
    end.write('d9d505f920a163d7', 8, 'hex');
    writeFileSync(at('hostile.db-journal'), Buffer.concat([journal, Buffer.from([0x00, 0x04, 0x00, 0x01]), name, end]));
    await bench.probe({ ...all, at: 'hostile.db' });
    expect(existsSync(at('data/victim'))).toBe(true);
  });

  it('is checked by its pages, without application-defined rules and functions', async () => {
    const database = new Database(at('rules.db'));
    database.function('slug', { deterministic: true }, (text) => String(text).toLowerCase());
    database.exec(`PRAGMA foreign_keys = OFF; CREATE TABLE ports(id INTEGER PRIMARY KEY, name TEXT COLLATE NOCASE UNIQUE, code TEXT CHECK (slug(code) <> ''));
      CREATE INDEX by_slug ON ports(slug(name)); INSERT INTO ports VALUES (1, 'Aden', 'A'), (2, 'brest', 'B'); CREATE TABLE codes(code TEXT); CREATE TABLE ships(port REFERENCES ports(id), code REFERENCES codes(code)); INSERT INTO ships VALUES (7, 'X')`);
    database.unsafeMode(true);
    database.exec("PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'NOCASE', 'harbour')");
    database.close();
    const found = await bench.probe({
      ...probe,
      at: 'rules.db',
      level: 'asserted',
      assert: [{ query: 'SELECT count(*) FROM ports NOT INDEXED', number: { equals: 2 } }],
    });
    expect(found).toMatchObject({ outcome: 'warn', evidence: { level: 'asserted' } });
    expect(found.summary).toContain('only the source application can check them');
    expect(
      await bench.probe({
        ...probe,
        at: 'rules.db',
        level: 'asserted',
        assert: [{ query: 'SELECT slug(name) FROM ports', number: { equals: 2 } }],
      }),
    ).toMatchObject({ outcome: 'unknown', evidence: { reason: 'unsupported' } });
  });

  it('with orphaned rows passes with a warning', async () => {
    const database = new Database(at('orphans.db'));
    database.exec(
      'PRAGMA foreign_keys = OFF; CREATE TABLE a(id INTEGER PRIMARY KEY); CREATE TABLE b(a REFERENCES a(id)); INSERT INTO b VALUES (1), (2)',
    );
    database.close();
    const found = await bench.probe({ ...probe, at: 'orphans.db', level: 'restored' });
    expect(found).toMatchObject({ outcome: 'warn', evidence: { level: 'restored' } });
    expect(found.summary).toContain('Table b has 2 orphaned rows');
  });

  it('that is encrypted is reported as encrypted, never as corrupt', async () => {
    writeFileSync(at('cipher.db'), randomBytes(16_384));
    expect(await bench.probe({ ...probe, at: 'cipher.db', level: 'listed' })).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'encrypted' },
    });
  });

  it('with corrupt pages fails its integrity check', async () => {
    const bytes = readFileSync(at('backup.db'));
    for (let page = 1; page * 4096 < bytes.length; page++) bytes.fill(0xff, page * 4096 + 2, page * 4096 + 60);
    writeFileSync(at('damaged.db'), bytes);
    const found = await bench.probe({ ...probe, at: 'damaged.db', level: 'restored' });
    expect(found.outcome).toBe('fail');
    expect(found.evidence['level']).toBe('listed');
  });

  it('with dropped rows fails its assertion', async () => {
    const database = new Database(at('backup.db'));
    database.exec(`VACUUM INTO '${at('fewer.db')}'`);
    database.close();
    execFileSync(
      process.execPath,
      [
        '-e',
        `const D=require('better-sqlite3');new D(process.argv[1]).exec('DELETE FROM keepers WHERE id > 299')`,
        at('fewer.db'),
      ],
      { cwd: process.cwd() },
    );
    const found = await bench.probe({
      ...probe,
      at: 'fewer.db',
      level: 'asserted',
      assert: [{ query: 'SELECT count(*) FROM keepers', number: { min: 300 } }],
    });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'restored' } });
    expect(found.summary).toContain('found 299');
  });

  it.each([
    ['cut off', (bytes: Buffer) => bytes.subarray(0, bytes.length - 5000), 'cut-off'],
    ['empty', () => Buffer.alloc(0), 'empty'],
    ['only zeros', () => Buffer.alloc(8192), 'damaged'],
    ['something else', () => Buffer.from('-- a text\n'.repeat(100)), 'damaged'],
    ['only a header', (bytes: Buffer) => bytes.subarray(0, 100), 'cut-off'],
  ])('that is %s fails', async (_name, make, fault) => {
    writeFileSync(at('broken.db'), make(readFileSync(at('backup.db'))));
    expect(await bench.probe({ ...probe, at: 'broken.db', level: 'restored' })).toMatchObject({
      outcome: 'fail',
      evidence: { fault },
    });
  });

  it('without a table is empty', async () => {
    const database = new Database(at('none.db'));
    database.pragma('user_version = 1');
    database.close();
    const found = await bench.probe({ ...probe, at: 'none.db', level: 'listed' });
    expect(found).toMatchObject({ outcome: 'fail' });
    expect(found.summary).toContain('no table');
  });

  it('rejects a query without a result, and no query can write to other files', async () => {
    const found = await bench.probe({
      ...probe,
      at: 'backup.db',
      level: 'asserted',
      assert: [{ query: `VACUUM INTO '${at('elsewhere.db')}'`, number: { min: 0 } }],
    });
    expect(found).toMatchObject({ outcome: 'fail', evidence: { level: 'restored' } });
    expect(existsSync(at('elsewhere.db'))).toBe(false);
  });

  it('encrypted with age is authenticated as intact, and decrypts only with its identity', async () => {
    const keygen = (): string => execFileSync('age-keygen', { stdio: ['ignore', 'pipe', 'ignore'] }).toString();
    const ours = keygen();
    const theirs = keygen();
    execFileSync('age', ['-r', /public key: (\S+)/u.exec(ours)?.[1] ?? '', '-o', at('backup.db.age'), at('backup.db')]);
    const cipher = { secret: 'identity', answer: { kind: 'age' } } as const;
    const judge = async (identity: string) => {
      const own = makeBench({ identity });
      const found = await own.probe({ ...probe, at: at('backup.db.age'), level: 'intact', cipher });
      own.remove();
      return found;
    };
    expect(await judge(ours)).toMatchObject({ outcome: 'pass', evidence: { level: 'intact' } });
    expect(await judge(theirs)).toMatchObject({ outcome: 'fail', evidence: { level: 'seen' } });
  });

  it('leaves no copy behind', () => {
    expect(readdirSync(join(bench.folder, 'data', 'scratch'))).toEqual([]);
  });
});
