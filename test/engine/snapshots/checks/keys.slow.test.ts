import { execFileSync } from 'node:child_process';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { beforeEach, describe, expect, it } from 'vitest';
import { SNAPSHOT_KEY } from '../../../../electron/contract/snapshot.ts';
import { NOTHING_MEASURED } from '../../../../electron/engine/comparison/measurement.ts';
import { BaselineStore } from '../../../../electron/engine/comparison/store.ts';
import { CheckNotes } from '../../../../electron/engine/snapshots/checks/check-notes.ts';
import { passed } from '../../../../electron/engine/snapshots/checks/statement.ts';
import { judgeLockedKeys, rememberKeys } from '../../../../electron/engine/snapshots/checks/locked-keys.ts';
import { SnapshotChecks } from '../../../../electron/engine/snapshots/checks/snapshot-checks.ts';
import { generateSnapshotKey } from '../../../../electron/engine/snapshots/store/key.ts';
import { MANIFEST_FILE } from '../../../../electron/engine/snapshots/store/paths.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { filesWith, sealedSample } from '../../../support/secret-traces.ts';
import { sampleFile, sampleImage, sampleReading } from '../../../support/snapshots.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { ENCRYPTED_VALUES, LARAVEL_KEY } from '../../../support/encrypted-values.ts';

useCheapScryptStandIn();

const OLD = 'the-key-before-the-rotation';
const NEW = 'the-key-after-the-rotation';
const withKey = (key: string, more = {}) => sampleReading({ secrets: { APP_KEY: key }, ...more });

let shop: CheckedSystem;

function define(masterKey: object | undefined): void {
  const places = { db: { sqlite: '/srv/shop/shop.db', on: 'server' } };
  shop.define({ places, backups: { db: { at: join(shop.backups, 'shop.db') } }, master_key: masterKey }, { db: 'db' });
}

function backUp(cards: readonly string[], madeAt = hoursAgo(2)): void {
  shop.backUp('shop.db', madeAt, (path) => {
    rmSync(path, { force: true });
    const database = new Database(path);
    database.exec('CREATE TABLE orders (id INTEGER PRIMARY KEY, session TEXT, payment TEXT)');
    const insert = database.prepare('INSERT INTO orders (session, payment) VALUES (hex(randomblob(32)), ?)');
    database.transaction(() => cards.map((card) => insert.run(card)))();
    database.close();
  });
}

function measure(snapshot: { id: string }): void {
  const baseline = {
    system: 'shop',
    snapshot: snapshot.id,
    measured_at: new Date().toISOString(),
    key: Buffer.alloc(32),
  };
  new BaselineStore(shop.store.dataDir).save({ ...baseline, measurement: NOTHING_MEASURED });
}

const alterBackup = (sql: string, madeAt = hoursAgo(2)): void =>
  shop.backUp('shop.db', madeAt, (path) => new Database(path).exec(sql).close());

const FOREIGN_TOKEN = `gAAAAA${'B'.repeat(94)}`;
const cardsFor = (key: string, count = 3): string[] => Array.from({ length: count }, () => sealedSample(key));

beforeEach(() => {
  shop = new CheckedSystem();
  define({ secret: 'APP_KEY' });
});

describe('the master key', () => {
  it('decrypts values of an unknown application, and fails once it is rotated without a refresh', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp(cardsFor(OLD), hoursAgo(26));
    expect(await shop.check('keys')).toMatchObject({
      outcome: 'pass',
      summary: 'The master key APP_KEY decrypts 3 of 3 samples from orders.payment.',
    });
    backUp(cardsFor(NEW));
    const rotated = await shop.check('keys');
    expect(rotated).toMatchObject({ outcome: 'fail', evidence: { master_key: { samples: 3, opened: 0 } } });
    expect(rotated.summary).toContain('The stored master key cannot decrypt the latest backup');
    for (const secret of [OLD, 'the vault is the right one'])
      expect(filesWith(shop.folder.dataDir, secret)).toEqual([]);
  });

  it.each([
    ['before', OLD, 0, hoursAgo(2)],
    ['after', NEW, 1, hoursAgo(22)],
  ])(
    'survives a rotation with a backup from %s it, although the other snapshot is nearer',
    async (_, key, fitting, madeAt) => {
      const snapshots = [
        await shop.snapshot(await withKey(OLD), hoursAgo(24)),
        await shop.snapshot(await withKey(NEW), hoursAgo(1)),
      ];
      backUp(cardsFor(key), madeAt);
      expect(shop.store.forBackup('shop', madeAt)[0]?.id).not.toBe(snapshots[fitting]?.id);
      expect((await shop.check('keys')).outcome).toBe('pass');
      expect(shop.store.forBackup('shop', madeAt)[0]?.id).toBe(snapshots[fitting]?.id);
    },
  );

  it('pairs an archive with the snapshot of the dump in it', async () => {
    const places = { db: { sqlite: '/srv/shop/shop.db', on: 'server' } };
    shop.define(
      { places, backups: { db: { at: join(shop.backups, 'shop.tar') } }, master_key: { secret: 'APP_KEY' } },
      { db: 'db' },
    );
    const earlier = await shop.snapshot(await withKey(OLD), hoursAgo(9));
    await shop.snapshot(
      await withKey(OLD, { images: { web: await sampleImage('shop/web:9', [{ version: '9' }]) } }),
      hoursAgo(3),
    );
    backUp(cardsFor(OLD), hoursAgo(4));
    renameSync(join(shop.backups, 'shop.db'), join(shop.backups, 'dump.db'));
    const archived = hoursAgo(2);
    shop.backUp('shop.tar', archived, (path) => execFileSync('tar', ['-cf', path, '-C', shop.backups, 'dump.db']));
    expect((await shop.check('keys')).outcome).toBe('pass');
    expect(shop.store.forBackup('shop', archived)[0]?.id).toBe(earlier.id);
  });

  it('pairs a backup with the latest snapshot if its own is corrupt and the key fits', async () => {
    const corrupt = await shop.snapshot(await withKey(OLD), hoursAgo(30));
    const latest = await shop.snapshot(await withKey(OLD), hoursAgo(1));
    const madeAt = hoursAgo(40);
    backUp(cardsFor(OLD), madeAt);
    rmSync(join(shop.store.folderOf(corrupt), MANIFEST_FILE));
    expect(shop.store.forBackup('shop', madeAt)).toEqual([]);
    expect((await shop.check('keys')).outcome).toBe('pass');
    expect(shop.store.forBackup('shop', madeAt)[0]?.id).toBe(latest.id);
  });

  it('warns if only the latest of many rows have another key', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp([...cardsFor(OLD, 1200), ...cardsFor(NEW, 2)]);
    expect(await shop.check('keys')).toMatchObject({
      outcome: 'warn',
      evidence: { master_key: { samples: 10, opened: 8 } },
    });
  });

  it('is not checked if no key has ever decrypted the values, because the cipher may be another one', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp(cardsFor(NEW));
    expect(await shop.check('keys')).toMatchObject({ outcome: 'unknown', evidence: { reason: 'no-proof' } });
    const answer = {
      kind: 'aead',
      alg: 'aes-256-gcm',
      encoding: 'base64url',
      prefix: 'enc:v1:',
      key: { kdf: 'sha256' },
    };
    define({ secret: 'APP_KEY', query: 'SELECT payment FROM orders', answer });
    expect(shop.shown('keys').checked_at).toBeNull();
    expect((await shop.check('keys')).outcome).toBe('fail');
  });

  it.each([
    { answer: { kind: 'aead', alg: 'aes-256-gcm', encoding: 'base64url', prefix: 'enc:v1:', key: { kdf: 'sha256' } } },
    { query: 'SELECT payment FROM orders WHERE id < 0' },
  ])('is not checked if the data has nothing that %j can decrypt', async (described) => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    define({ secret: 'APP_KEY', ...described });
    backUp([]);
    expect((await shop.check('keys')).outcome).toBe('pass');
    backUp(['own.format.1']);
    expect(await shop.check('keys')).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringMatching(/^Nothing was decrypted.*master_key\.query.*--not-needed master-key=/u),
    });
    define({ none: 'Payments are not encrypted.' });
    expect((await shop.check('keys')).outcome).toBe('pass');
  });

  it('runs a custom command on the query results', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    const run = ['sh', '-c', 'grep -qxF "for $(cat "$0")" samples', '{{secret_file}}'];
    define({ secret: 'APP_KEY', query: 'SELECT payment FROM orders', answer: { kind: 'command', run } });
    backUp([`for ${OLD}`]);
    expect((await shop.check('keys')).outcome).toBe('pass');
    backUp([`for ${NEW}`]);
    expect((await shop.check('keys')).outcome).toBe('fail');
  });

  it('passes while the encrypted columns of a described application are empty', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    const outcomeAfter = async (sql: string) => {
      shop.backUp('shop.db', hoursAgo(2), (path) => new Database(path).exec(sql).close());
      return (await shop.check('keys')).outcome;
    };
    const tables = 'CREATE TABLE workflow_entity AS SELECT 1 AS id; CREATE TABLE credentials_entity (data TEXT)';
    expect(await outcomeAfter(tables)).toBe('pass');
    expect(await outcomeAfter("INSERT INTO credentials_entity VALUES ('an unknown format')")).toBe('unknown');
  });

  it.each([
    [OLD, 'unknown'],
    [LARAVEL_KEY, 'pass'],
  ])('only accepts "none" for a described column if a stored secret decrypts them (%#)', async (key, outcome) => {
    const [, , , ciphertext = ''] = ENCRYPTED_VALUES[0] ?? [];
    await shop.snapshot(await withKey(key), hoursAgo(30));
    define({ none: 'Nothing is encrypted' });
    const sql = `CREATE TABLE joint_permissions (id INTEGER); CREATE TABLE mfa_values AS SELECT '${ciphertext}' AS value`;
    shop.backUp('shop.db', hoursAgo(2), (path) => new Database(path).exec(sql).close());
    expect((await shop.check('keys')).outcome).toBe(outcome);
  });

  it.each([
    [undefined, 'unknown'],
    [{ secret: 'APP_KEY' }, 'pass'],
  ])('names ciphertext that no secret decrypts with %j, which is not OK once measured', async (masterKey, outcome) => {
    const snapshot = await shop.snapshot(await withKey(OLD), hoursAgo(30));
    define(masterKey);
    backUp([FOREIGN_TOKEN, ...cardsFor(OLD)]);
    expect(await shop.check('keys')).toMatchObject({ outcome, summary: expect.stringMatching(/no stored secret/iu) });
    measure(snapshot);
    const summary = expect.stringContaining('No stored secret decrypts orders.payment');
    expect(await shop.check('keys')).toMatchObject({ outcome: 'unknown', summary });
  });

  it('accepts a reason for the ciphertext of its time, but not for a later column', async () => {
    const snapshot = await shop.snapshot(await withKey(OLD), hoursAgo(30));
    define({ none: 'The payment provider holds the key' });
    backUp([FOREIGN_TOKEN]);
    const excused = {
      outcome: 'pass',
      evidence: { is_not_needed: true },
      summary: expect.stringContaining('orders.payment'),
    };
    expect(await shop.check('keys')).toMatchObject(excused);
    measure(snapshot);
    expect(await shop.check('keys')).toMatchObject(excused);
    alterBackup(`CREATE TABLE notes AS SELECT '${FOREIGN_TOKEN}' AS body`);
    const summary = expect.stringMatching(/decrypts notes\.body in .*--not-needed master-key/u);
    expect(await shop.check('keys')).toMatchObject({ outcome: 'unknown', summary });
    define({ none: 'The provider and the clients hold the keys' });
    expect(await shop.check('keys')).toMatchObject(excused);
  });

  it('accepts no reason for a column that a stored secret used to decrypt', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp(cardsFor(OLD));
    await shop.check('keys');
    define({ none: 'Nothing is encrypted' });
    backUp(cardsFor(NEW));
    expect((await shop.check('keys')).outcome).toBe('unknown');
  });

  it('doubts the secrets of readable data only if a possible key was edited after the backup', async () => {
    define(undefined);
    const { id } = await shop.snapshot(await sampleReading({ secrets: { APP_KEY: OLD, DB_PASSWORD: NEW } }));
    alterBackup("CREATE TABLE notes AS SELECT 'Buy rope' AS body", hoursAgo(12));
    const outcomeIfWritten = async (name: string, installedAt: number) => {
      const secrets = [{ name, at: hoursAgo(1), installed_at: installedAt }];
      new CheckNotes(shop.store.dataDir, 'shop').write('secrets-written', { snapshot: id, secrets });
      return (await shop.check('keys')).outcome;
    };
    const summary = expect.not.stringContaining('from the time of');
    expect(await shop.check('keys')).toMatchObject({ outcome: 'pass', summary });
    expect(await outcomeIfWritten('APP_KEY', hoursAgo(1))).toBe('pass');
    expect(await outcomeIfWritten('DB_PASSWORD', hoursAgo(90))).toBe('pass');
    expect(await outcomeIfWritten('APP_KEY', hoursAgo(90))).toBe('unknown');
  });

  it('finds a key in the restored files', async () => {
    const [, , , ciphertext = ''] = ENCRYPTED_VALUES[0] ?? [];
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    const places = { files: { folder: '/srv/shop/state', on: 'server' } };
    shop.define({ places, backups: { files: { at: join(shop.backups, 'state.tar') } } }, { files: 'files' });
    backUp([ciphertext]);
    const outcomeWith = async (settings: string) => {
      writeFileSync(join(shop.backups, 'site.json'), settings);
      shop.backUp('state.tar', hoursAgo(2), (path) =>
        execFileSync('tar', ['-cf', path, '-C', shop.backups, 'shop.db', 'site.json']),
      );
      return (await shop.check('keys')).outcome;
    };
    expect(await outcomeWith('{}')).toBe('unknown');
    expect(await outcomeWith(JSON.stringify({ seal: LARAVEL_KEY }))).toBe('pass');
  });

  it('needs the secrets from the time of the backup, if no decryption can be tested', async () => {
    define(undefined);
    const first = await shop.snapshot(await withKey(OLD), hoursAgo(10));
    backUp(['plain'], hoursAgo(12));
    const checkIfWritten = (at: number) => {
      new CheckNotes(shop.store.dataDir, 'shop').write('secrets-written', {
        snapshot: first.id,
        secrets: [{ name: 'APP_KEY', at }],
      });
      return shop.check('keys');
    };
    expect((await shop.check('keys')).outcome).toBe('unknown');
    expect((await checkIfWritten(hoursAgo(11))).summary).toContain('APP_KEY may have changed');
    expect(await checkIfWritten(hoursAgo(13))).toMatchObject({
      outcome: 'pass',
      summary: expect.stringContaining('No decryption was tested'),
    });

    await shop.snapshot(await withKey(NEW), hoursAgo(1));
    backUp(['plain'], hoursAgo(2));
    expect(await shop.check('keys')).toMatchObject({ outcome: 'pass', evidence: { fits: first.id } });
  });

  it("does not call Gitea's key unused if it may encrypt an LDAP password", async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    const sql = `CREATE TABLE repository (id INTEGER); CREATE TABLE repo_unit (id INTEGER);
      CREATE TABLE two_factor (secret TEXT); CREATE TABLE login_source AS SELECT '{"BindPasswordEncrypt":"0a1b"}' AS cfg`;
    shop.backUp('shop.db', hoursAgo(2), (path) => new Database(path).exec(sql).close());
    expect((await shop.check('keys')).outcome).toBe('unknown');
  });

  it('passes with only tokens and hashes in the data, unless the named secret is missing', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp(['plain', `$2b$12$${'a'.repeat(53)}`]);
    const snapshots = new SnapshotChecks(shop.folder.dataDir);
    const outcomes = [];
    for (const masterKey of [
      { secret: 'APP_KEY' },
      undefined,
      { none: 'Nothing is encrypted' },
      { secret: 'constructor' },
    ]) {
      define(masterKey);
      outcomes.push((await shop.check('keys', { snapshots })).outcome);
    }
    expect(outcomes).toEqual(['pass', 'pass', 'pass', 'fail']);
  });

  it("uses the restore of the backup's check, and is not checked without a backup", async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp(cardsFor(OLD));
    const snapshots = new SnapshotChecks(shop.folder.dataDir);
    await shop.run(['backup-db'], { snapshots });
    rmSync(join(shop.backups, 'shop.db'));
    expect((await shop.check('keys', { snapshots })).outcome).toBe('pass');
    expect(await shop.check('keys')).toMatchObject({ outcome: 'unknown', evidence: { reason: 'not-restored' } });
  });
});

describe('the snapshot key', () => {
  const keychain = (kind: 'locked' | 'absent') => ({ keychain: { read: async () => ({ kind }) } });
  const whileKeyIs = (kind: 'locked' | 'absent') =>
    judgeLockedKeys(
      new CheckNotes(shop.folder.dataDir, 'shop'),
      shop.store.get('shop', shop.store.ids('shop').at(-1) ?? ''),
      { secret: 'APP_KEY' },
      keychain(kind),
    );

  it('leaves the last dated result while it is locked, until a secret changes or the key is gone', async () => {
    await shop.snapshot(await withKey(OLD), hoursAgo(30));
    backUp(cardsFor(OLD));
    expect(await shop.check('keys', { key: null })).toMatchObject({
      outcome: 'unknown',
      evidence: { missing_secret: SNAPSHOT_KEY },
    });
    const { checked_at: checkedAt } = await shop.check('keys');
    await shop.snapshot(await withKey(OLD, { files: [sampleFile('/srv/shop/nginx.conf', 'gzip on;')] }), hoursAgo(1));
    const locked = await whileKeyIs('locked');
    expect(locked.outcome).toBe('pass');
    expect(locked.text).toContain(checkedAt?.slice(0, 10));
    expect((await whileKeyIs('absent')).outcome).toBe('unknown');
    await shop.snapshot(await withKey(NEW));
    expect((await whileKeyIs('locked')).outcome).toBe('unknown');
  });

  it('treats a short secret as unchanged while its file is unchanged', async () => {
    const reading = (password: string, certificate: string) =>
      withKey(OLD, {
        secrets: { APP_KEY: OLD, PASSWORD: password },
        files: [sampleFile('/srv/site.pem', certificate)],
      });
    const checked = await shop.snapshot(await reading('one', 'old'), hoursAgo(30));
    rememberKeys(new CheckNotes(shop.store.dataDir, 'shop'), checked, { secret: 'APP_KEY' }, [passed('It fits.')], 0);
    await shop.snapshot(await reading('one', 'renewed'), hoursAgo(20));
    expect((await whileKeyIs('locked')).outcome).toBe('pass');
    await shop.snapshot(await reading('two', 'renewed'));
    expect((await whileKeyIs('locked')).outcome).toBe('unknown');
  });

  it('does not assume that a short secret, which has no hint, is unchanged', async () => {
    await shop.snapshot(await withKey('short-one'), hoursAgo(30));
    backUp(cardsFor('short-one'));
    expect((await shop.check('keys')).outcome).toBe('pass');
    await shop.snapshot(await withKey('short-two'));
    expect((await whileKeyIs('locked')).outcome).toBe('unknown');
  });

  it('does not blame the snapshot for a key that belongs to other snapshots', async () => {
    await shop.snapshot(await withKey(OLD));
    expect((await shop.check('keys', { key: await generateSnapshotKey() })).outcome).toBe('unknown');
  });
});
