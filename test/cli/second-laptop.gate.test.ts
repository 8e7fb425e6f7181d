// @needs ssss
/** Packs a kit, deletes the laptop that packed it, and continues on another one with three share sheets. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { KeysView } from '../../electron/contract/key-register.ts';
import { SystemRow } from '../../electron/contract/home.ts';
import { KitStatus, type PackedKit } from '../../electron/contract/kit.ts';
import { parseRegisterCopy, planRegisterCopy } from '../../electron/engine/keys/register/copy-register.ts';
import { dueVerifications } from '../../electron/engine/keys/register/due-verifications.ts';
import { reduceRegisterEvents } from '../../electron/engine/keys/register/reduce-register.ts';
import { listBaselines } from '../../electron/engine/comparison/catalog.ts';
import { BaselineStore } from '../../electron/engine/comparison/store.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { sampleBaseline } from '../support/baselines.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { ageBackup } from '../support/paper-sheets.ts';
import { isLongRun } from '../support/property-seed.ts';
import { bareLaptop, CUSTODIANS, freshLaptop, pack, printSnapshotKey, writeSheets } from '../support/second-laptop.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { mayMount, mountSmallDisk, mountUsbDriveStandIn } from '../support/small-disk.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_APP_KEY, SAMPLE_KEY, sampleImage, sampleReading, storeSnapshot } from '../support/snapshots.ts';
import { keyFingerprintDigits } from '../../electron/engine/audit-log/journal/hash-to-words.ts';

// The long run also starts a second process, which cannot read what the stand-in has encrypted.
if (!isLongRun) useCheapScryptStandIn();

const SLOW = 240_000;
const TOKEN = 'token-from-a-variable-5d1c7e';
const PASSWORD = 'password-from-the-store-90ab3f';
const EARLIER_BASELINE = sampleBaseline(Date.now() - 60_000);
const BASELINE = sampleBaseline(Date.now());

const outside = commandFolder();
const nas = join(outside.folder, 'nas');
const drive = join(outside.folder, 'kit');
const earlier = join(outside.folder, 'earlier');
const trust = (kit = drive): string[] => [kit, '--trust', join(kit, 'signer.vkey')];
const Status = z.object({ systems: z.array(SystemRow), kit: KitStatus });
const statusOf = async (one: CommandFolder) => Status.parse((await one.run('status', '--json')).json());
const keysOf = async (one: CommandFolder) =>
  KeysView.omit({ ceremony: true }).parse((await one.run('keys', 'status', '--json')).json());

const manifestOf = (kit: string): string => readFileSync(join(kit, 'MANIFEST'), 'utf8');
/** Returns the error code, after checking that the kit in the folder is still signed and unchanged. */
async function refusalOfPack({ run }: Pick<CommandFolder, 'run'>, kit: string): Promise<string> {
  const before = manifestOf(kit);
  const { code } = errorOf(await run('kit', 'pack', kit, '--no-program', '--json'));
  expect(manifestOf(kit)).toBe(before);
  return code;
}

const systemFile = (keyFile: string): string => `blackstart: 1
system: shop
title: Shop
owner: platform
reviewed: 2026-10-01
targets: { rto: 1h, rpo: 2d }
secrets:
  backup_key: { sources: [{ file: ${keyFile} }, prompt] }
  api_token: { sources: [{ env: SHOP_TOKEN }] }
  db_password: { sources: [{ keychain: shop/db }] }
backups:
  files: { at: '${nas}/shop-*.tar.gz.age', key: backup_key }
`;
const RUNBOOK = `---
blackstart: 1
id: shop-restore
title: Restore the shop
system: shop
severity: high
scenario: The shop's files are gone.
---

## Restore

### Verify the backup

\`\`\`yaml step
id: verify
kind: check
budget: 1m
check: backup-files
\`\`\`
`;

const seen: {
  unshared?: PackedKit;
  first?: PackedKit;
  second?: PackedKit;
  outdated?: z.infer<typeof Status>;
  current?: z.infer<typeof Status>;
  copied?: z.infer<typeof Status>;
  rekeyed?: z.infer<typeof Status>;
  whileLocked?: string;
} = {};
let backupKey: string = '';
let sheets: string[] = [];
let oldSheets: string[] = [];
let snapshots: string[] = [];

beforeAll(async () => {
  const first = bareLaptop({ SHOP_TOKEN: TOKEN });
  const folder = join(first.folder, 'shop');
  for (const one of [folder, nas]) mkdirSync(one);
  backupKey = await ageBackup(nas);
  const keyFile = first.write('shop/backup.key', `${backupKey}\n`);
  first.write('shop/system.yaml', systemFile(keyFile));
  first.write('shop/restore.runbook.md', RUNBOOK);
  first.write('shop/notes.txt', `The token is ${TOKEN}.\n`);
  for (const [name, value] of [
    ['shop/db', PASSWORD],
    ['blackstart/snapshot-key', SAMPLE_KEY],
  ] as const)
    await first.run('credentials', 'set', name, '--value-file', first.write('value', value));
  const added = await first.run('runbook', 'add', folder, '--link', '--sign');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  await storeSnapshot(first.data, await sampleReading(), { now: Date.now() - 60_000 });
  new BaselineStore(first.data).save(EARLIER_BASELINE);
  seen.unshared = await pack(first, drive, '--kept-at', 'Safe, room 2');
  oldSheets = await printSnapshotKey(first);
  seen.first = await pack(first, drive);
  cpSync(drive, earlier, { recursive: true });

  sheets = await printSnapshotKey(first, '--reshare');
  await storeSnapshot(first.data, await sampleReading({ images: { web: await sampleImage('shop/web:2') } }));
  new BaselineStore(first.data).save(BASELINE);
  utimesSync(keyFile, 1, 1);
  first.write('shop/notes.txt', `The token is still ${TOKEN}.\n`);
  first.write('shop/restore.runbook.md', `${RUNBOOK}\nCall the customers.\n`);
  await first.run('runbook', 'add', folder, '--link', '--sign');
  seen.outdated = await statusOf(first);
  seen.second = await pack(first, drive);
  seen.whileLocked = await refusalOfPack({ run: first.runLocked }, drive);
  seen.current = await statusOf(first);
  if (mayMount) {
    const usb = mountUsbDriveStandIn();
    cpSync(drive, usb.path, { recursive: true });
    await first.run('kit', 'verify', usb.path).finally(() => usb.remove());
    seen.copied = await statusOf(first);
    utimesSync(keyFile, 2, 2);
    seen.rekeyed = await statusOf(first);
  }
  snapshots = new SnapshotStore(first.data).ids('shop');
  first.remove();
}, SLOW);
afterAll(() => outside.remove());

it('reports that a kit cannot be opened until the snapshot key is printed', () => {
  expect(seen.unshared).toMatchObject({ opened_by: null, has_images: true, kit: { number: 1 } });
  expect(seen.unshared?.gaps).toContainEqual(
    expect.objectContaining({ kind: 'key-shares', command: ['keys', 'create', '--snapshot-key'] }),
  );
  expect(seen.first).toMatchObject({
    opened_by: { key: 'snapshots', threshold: 3, custodians: CUSTODIANS },
    systems: [{ system: 'shop', snapshots: 1, secrets: 3, snapshot_secrets: 1 }],
    kept_at: 'Safe, room 2',
  });
  expect(seen.first?.gaps.map(({ kind }) => kind)).not.toContain('key-shares');
  expect(readFileSync(join(drive, 'recovery-plan.html'), 'utf8')).toContain('Safe, room 2');
});

it('includes a signed README with instructions', () => {
  const readme = readFileSync(join(drive, 'README.txt'), 'utf8');
  for (const part of [seen.second?.kit?.made_at.slice(0, 7), '  shop\n', '3 of the 5 shares', 'recovery-plan.html'])
    expect(readme).toContain(part);
  expect(manifestOf(drive)).toContain(' file README.txt\n');
  expect(existsSync(join(drive, 'README-BLACKSTART.txt'))).toBe(false);
});

it('writes no secret in plain text, and names the file that it withholds', () => {
  for (const secret of [backupKey, TOKEN, PASSWORD, SAMPLE_KEY, SAMPLE_APP_KEY])
    expect(filesWith(drive, secret)).toEqual([]);
  expect(seen.second?.gaps.filter(({ kind }) => kind === 'secret').map(({ text }) => text)).toEqual([
    expect.stringContaining('notes.txt'),
  ]);
});

it('reports changes since the last kit, and copies only new files', () => {
  expect(seen.outdated?.kit.packed?.changes.map(({ kind }) => kind)).toEqual([
    'systems',
    'snapshots',
    'credentials',
    'key-shares',
  ]);
  expect(seen.current?.kit.packed).toMatchObject({ number: 3, changes: [], missing: [], lacks_key_shares: false });
  expect(seen.first?.copied_bytes).toBe(0);
  expect(seen.second?.copied_bytes).toBeGreaterThan(0);
});

it('leaves the kit alone while the credential store is locked', () => {
  expect(seen.whileLocked).toBe('waiting');
});

it.runIf(mayMount)('counts a secret as being only on this laptop unless a drive has its current value', () => {
  const onLaptop = [seen.current, seen.copied, seen.rekeyed].map((status) =>
    status?.systems[0]?.findings.some(({ code }) => code === 'key-on-laptop'),
  );
  expect(onLaptop).toEqual([true, false, true]);
});

it('continues on a fresh laptop with three share sheets', { timeout: SLOW }, async () => {
  const second = freshLaptop();
  expect(await refusalOfPack(second, drive)).toBe('refused');
  const setUp = await second.run('kit', 'setup', ...trust());
  expect(await refusalOfPack(second, drive)).toBe('waiting');
  expect(existsSync(join(second.data, 'snapshots/recipient.txt'))).toBe(false);
  expect(setUp.stdout, setUp.stderr).toContain('kit open');
  expect(await statusOf(second)).toMatchObject({
    systems: [{ system: 'shop', verdict: 'not-checked', fix: { action: 'open-kit' }, checked: false }],
    kit: { packed: null, imported: { number: 3, is_locked: true } },
  });
  const before = await keysOf(second);
  expect(before.history).toEqual([]);
  expect(before.keys[0]?.why).toMatch(/^The key came from a recovery kit/u);
  expect(before.keys[0]?.versions[0]?.shares.map(({ state, custody }) => [state, custody?.custodian])).toEqual(
    CUSTODIANS.map((name) => ['never', name]),
  );
  await second.run('prove', '--all');
  expect((await statusOf(second)).systems[0]?.prerequisites.backups.state).toBe('not-checked');

  const mixed = writeSheets(second, [...sheets.slice(0, 2), ...oldSheets.slice(2, 3)]);
  const refused = errorOf(await second.run('kit', 'open', '--json', '--shares', ...mixed));
  expect(refused).toMatchObject({ code: 'bad', message: expect.stringMatching(/typed-3\.txt \(.*Aylin\)/u) });
  const opened = await second.run('kit', 'open', '--json', '--shares', ...writeSheets(second, sheets.slice(2)));
  expect(opened.json(), opened.stderr).toMatchObject({ opened: { systems: ['shop'], secrets: 3, bad_shares: [] } });
  const [key] = (await keysOf(second)).keys;
  // Opening the kit tests no backup.
  expect(key).toMatchObject({ versions: [{ sheets: { is_proven: true } }], matrix: [{ state: 'none' }] });
  // The old sheets and a ceremony are left to deal with.
  expect(key?.alarms.map(({ kind }) => kind)).toEqual(['mixed-generations', 'not-destroyed', 'never-proven']);

  const proved = await second.run('prove', '--all');
  expect((await statusOf(second)).systems[0]?.prerequisites.backups, proved.stdout).toMatchObject({ state: 'ok' });
  const store = new SnapshotStore(second.data);
  expect(store.ids('shop')).toEqual(snapshots);
  for (const snapshot of store.list('shop')) expect(await store.images.verify(snapshot)).toEqual([]);
  for (const secret of [backupKey, TOKEN, PASSWORD, SAMPLE_KEY]) expect(filesWith(second.data, secret)).toEqual([]);
  expect(await second.run('audit-log', 'verify')).toMatchObject({ status: 0 });
});

it('checks the signer against the fingerprint on the sheets', { timeout: SLOW }, async () => {
  const second = freshLaptop();
  const digits = keyFingerprintDigits(readFileSync(join(drive, 'signer.vkey'), 'utf8').trim());
  const scanned = (signer: string) =>
    writeSheets(
      second,
      sheets.slice(2).map((text) => `${text}\nKIT-SIGNER:${signer}`),
    );
  const forged = '0'.repeat(digits.length);
  const setUp = (files: string[]) => second.run('kit', 'setup', drive, '--json', '--shares', ...files);
  expect(errorOf(await setUp(writeSheets(second, sheets.slice(2)))).code).toBe('waiting');
  expect(errorOf(await setUp(scanned(forged))).code).toBe('refused');
  expect(errorOf(await setUp([...scanned(forged), ...trust().slice(1)])).code).toBe('refused');
  expect(existsSync(join(second.data, 'kit'))).toBe(false);
  await second.run('kit', 'import', ...trust());
  expect(errorOf(await second.run('kit', 'open', '--json', '--shares', ...scanned(forged))).code).toBe('refused');
  expect((await setUp(scanned(digits))).json()).toMatchObject({ opened: { is_signer_on_sheets: true } });
});

it('takes over the baselines of each kit once, also if the kit needs no opening', { timeout: SLOW }, async () => {
  const second = freshLaptop();
  const baselines = new BaselineStore(second.data);
  await second.run('kit', 'setup', ...trust(earlier));
  expect(baselines.latest('shop')).toBeNull();
  await second.run('kit', 'open', '--secret-file', second.write('key', SAMPLE_KEY));
  expect(baselines.latest('shop')).toEqual(EARLIER_BASELINE);

  await second.run('kit', 'import', ...trust());
  const store = new SnapshotStore(second.data);
  const openSnapshot = () => store.open(store.get('shop', snapshots[0] ?? ''), SAMPLE_KEY);
  await openSnapshot();
  expect(baselines.latest('shop')).toEqual(BASELINE);

  for (const { path } of listBaselines(second.data, 'shop')) rmSync(path);
  await openSnapshot();
  expect(baselines.latest('shop')).toBeNull();
});

it.runIf(isLongRun)(
  'reads the sheets back and packs the next kit on the second laptop',
  { timeout: SLOW },
  async () => {
    const second = freshLaptop();
    await second.run('kit', 'setup', ...trust(), '--shares', ...writeSheets(second, sheets.slice(2)));
    const readBack = ['keys', 'read-back', '--key', 'snapshots', '--sheets', ...writeSheets(second, sheets)];
    expect(await second.run(...readBack)).toMatchObject({ status: 0 });
    expect(await pack(second, join(second.folder, 'next'))).toMatchObject({
      kit: { number: 4 },
      opened_by: { key: 'snapshots' },
      systems: [{ system: 'shop', snapshots: 2, secrets: 3 }],
    });
  },
);

it.runIf(isLongRun)(
  'keeps the key of a laptop that has its own, and updates without shares',
  { timeout: SLOW },
  async () => {
    const second = freshLaptop();
    await printSnapshotKey(second);
    const recipient = readFileSync(join(second.data, 'snapshots/recipient.txt'), 'utf8');
    const setUp = await second.run(
      'kit',
      'setup',
      ...trust(earlier),
      '--shares',
      ...writeSheets(second, oldSheets.slice(2)),
    );
    expect(setUp.status, setUp.stderr).toBe(0);
    // Three sheets have decrypted the kit, and two have not been seen here.
    expect((await keysOf(second)).keys.find(({ key }) => key === 'snapshots-kit')).toMatchObject({
      state: 'warning',
      alarms: [{ kind: 'unfinished' }],
      versions: [{ sheets: { is_proven: true, unread: [1, 2] } }],
    });
    await second.run('kit', 'import', ...trust());
    expect((await statusOf(second)).kit.imported).toMatchObject({
      is_locked: false,
      opened_by: { key: 'snapshots-kit' },
    });
    expect((await keysOf(second)).keys.map(({ key, versions }) => [key, versions[0]?.generation]).toSorted()).toEqual([
      ['snapshots', 1],
      ['snapshots-kit', 2],
    ]);
    expect(readFileSync(join(second.data, 'snapshots/recipient.txt'), 'utf8')).toBe(recipient);
    const next = await pack(second, join(second.folder, 'next'));
    expect(next).toMatchObject({ opened_by: { key: 'snapshots' }, systems: [{ snapshots: 2, secrets: 3 }] });
    expect(next.gaps.map(({ kind }) => kind)).not.toContain('snapshot');
  },
);

it('counts the verification intervals of an old key from the import', () => {
  const copy = parseRegisterCopy(readFileSync(join(drive, 'escrow/register.json'), 'utf8'));
  for (const fact of copy.facts) if (fact.type === 'escrow.enrolled') fact.at = '2020-01-01T00:00:00.000Z';
  const stamp = { v: 1, seq: 0, prev: '', id: '', wall: new Date().toISOString(), boot: '', up: 0 } as const;
  const register = reduceRegisterEvents(planRegisterCopy([], copy).events.map((event) => ({ ...event, ...stamp })));
  const due = [...register.keys.values()].flatMap((key) => dueVerifications(register, key, Date.now()));
  expect(new Set(due.map(({ overdue }) => overdue))).toEqual(new Set([false]));
});

it('keeps the files of the user', async () => {
  const one = freshLaptop();
  const kit = join(one.folder, 'kit');
  mkdirSync(kit);
  one.write('kit/readme.txt', 'mine');
  await pack(one, kit, '--yes');
  writeFileSync(join(kit, 'escrow', 'mine.txt'), 'mine');
  expect((await pack(one, kit, '--yes')).kit?.number).toBe(2);
  for (const mine of ['escrow/mine.txt', 'readme.txt']) expect(statSync(join(kit, mine)).size).toBe(4);
  expect(readFileSync(join(kit, 'README-BLACKSTART.txt'), 'utf8')).toContain('Nothing in it is encrypted.');
  expect(await one.run('kit', 'sign', kit, '--number', '3')).toMatchObject({ status: 0 });
});

it.runIf(isLongRun)('packs without a credential store, and says what the kit lacks', { timeout: SLOW }, async () => {
  const one = freshLaptop();
  const folder = join(one.folder, 'shop');
  const kit = join(one.folder, 'kit');
  mkdirSync(folder);
  const places = `places:\n  files: { folder: ${join(one.folder, 'restored')} }\n`;
  one.write('shop/system.yaml', `${systemFile(one.write('backup.key', backupKey))}${places}`);
  const restore = RUNBOOK.replace(/kind: check\n.*\n.*/u, 'kind: restore\nbudget: 1m\nbackup: files\non: files');
  one.write('shop/restore.runbook.md', restore);
  one.write('shop/other.runbook.md', restore.replace('shop-restore', 'shop-other'));
  const added = await one.run('runbook', 'add', folder, '--link', '--sign');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  await pack({ run: one.runLocked }, kit);
  expect((await statusOf(one)).kit.packed).toMatchObject({
    changes: [],
    missing: ['the secret api_token of shop', 'the secret db_password of shop', 'any secrets'],
    summary: expect.stringContaining('It is incomplete.'),
  });
});

it.runIf(mayMount)('keeps the earlier kit if the new one does not fit on the drive', async () => {
  const one = freshLaptop();
  const disk = mountSmallDisk('64m');
  onTestFinished(() => disk.unmount());
  const kit = join(disk.path, 'kit');
  await pack(one, kit);
  disk.fill();
  const { message } = errorOf(await one.run('kit', 'pack', kit, '--no-program', '--json'));
  expect(message).toContain('of free space');
  expect((await statusOf(one)).kit.packed?.number).toBe(1);
  expect(await one.run('kit', 'verify', kit)).toMatchObject({ status: 0 });
});

it('asks for the sheets during setup, until they open the kit', { timeout: SLOW }, async () => {
  const second = freshLaptop();
  const person = spawnInTerminal(['kit', 'setup', ...trust(), '--data-dir', second.data, ...UNLOCK], {
    env: { PATH: process.env['PATH'] ?? '', HOME: second.folder, ...OPERATOR_ENV },
    cwd: second.folder,
  });
  const [firstFile] = writeSheets(second, sheets);
  await person.at('open the kit later): ', firstFile);
  await person.at('when done): ', '');
  await person.at('open the kit later): ', '-');
  await person.at('Line 1: ', '');
  await person.at('No share was entered');
  await person.at('open the kit later): ', firstFile);
  await person.at('when done): ', '-');
  // The second sheet is typed twice, and counts once.
  for (const sheet of [...sheets.slice(1, 2), ...sheets.slice(1, 3)]) {
    const lines = sheet.trim().split('\n').slice(1);
    for (const [index, line] of lines.entries()) await person.at(`Line ${index + 1}: `, line);
  }
  expect(await person.end()).toMatchObject({ status: 0 });
  expect((await statusOf(second)).kit.imported?.is_locked).toBe(false);
});
