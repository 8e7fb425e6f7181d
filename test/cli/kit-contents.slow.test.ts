/** What a finder of the drive can read, and what a colleague gets from a drive with damaged files. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PackedKit } from '../../electron/contract/kit.ts';
import type { Snapshot } from '../../electron/contract/snapshot.ts';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { kitRoot } from '../../electron/engine/base/files/kit-folder.ts';
import { kitPathOfBlob } from '../../electron/engine/snapshots/store/images.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { addSmallSystem } from '../support/small-systems.ts';
import { SAMPLE_KEY, sampleImage, sampleReading, storeSnapshot } from '../support/snapshots.ts';

const ENV = { BLACKSTART_CREDENTIALS: 'vault', VAULT: 'a passphrase of the laptop' };
const MADE = new Date('2026-10-30T02:00:00Z');
const first = commandFolder(ENV);
const spare = commandFolder(ENV);
const other = commandFolder(ENV);
const drive = join(first.folder, 'drive');
const trust = ['--trust', join(first.data, 'keys', 'device.vkey')];
const key = first.write('key', SAMPLE_KEY);
let snapshot: Snapshot;

const run = (cli: CommandFolder, ...args: string[]) => cli.run(...args, '--vault-passphrase-env', 'VAULT');
const pack = async () => PackedKit.parse((await run(first, 'kit', 'pack', drive, '--no-program', '--json')).json());

beforeAll(async () => {
  await run(first, 'credentials', 'set', 'blackstart/snapshot-key', '--value-file', key);
  const files = await addSmallSystem(first, 'shop', { backups: { pages: { at: 'dumps/pages-*.tar' } } });
  mkdirSync(join(files, 'dumps'));
  first.write('orders.csv', 'confidential order');
  execFileSync('tar', ['-cf', join(files, 'dumps', 'pages-1.tar'), 'orders.csv'], { cwd: first.folder });
  utimesSync(join(files, 'dumps', 'pages-1.tar'), MADE, MADE);
  const web = await sampleImage('shop/web:2', [{ 'app.js': 'confidential code' }], ['TOKEN=confidential value']);
  snapshot = await storeSnapshot(first.data, await sampleReading({ images: { web } }));
  await pack();
}, 120_000);

afterAll(() => {
  for (const cli of [first, spare, other]) cli.remove();
});

it('has no backup or image in clear, and does not write them again', { timeout: 120_000 }, async () => {
  expect(listFiles(drive).filter(({ path }) => readFileSync(path).includes('confidential'))).toEqual([]);
  expect((await pack()).copied_bytes).toBe(0);
});

it('gives both to a laptop that opens it', { timeout: 120_000 }, async () => {
  const { images } = new SnapshotStore(spare.data);
  const imported = await run(spare, 'kit', 'import', drive, ...trust);
  expect(imported).toMatchObject({ status: 0, stdout: expect.not.stringContaining('pages-') });
  expect(await images.verify(snapshot)).toMatchObject([{ isEncrypted: true }]);

  await run(spare, 'kit', 'open', '--secret-file', key);
  expect(await images.verify(snapshot)).toEqual([]);
  const backup = join(kitRoot(spare.data), 'runbooks', 'added', '1-shop', 'dumps', 'pages-1.tar');
  expect(readFileSync(backup).includes('confidential order')).toBe(true);
  expect(statSync(backup).mtime).toEqual(MADE);
  expect((await run(spare, 'kit', 'status')).stdout).not.toMatch(/manifest|not decrypted/u);
});

it(
  'imports the intact files of a damaged copy, which no colleague can sign by accident',
  { timeout: 120_000 },
  async () => {
    const copy = join(other.folder, 'drive');
    cpSync(drive, copy, { recursive: true });
    const layer = kitPathOfBlob(snapshot, snapshot.stored_images[0]?.config ?? '');
    writeFileSync(join(copy, layer), readFileSync(join(copy, layer)).reverse());
    rmSync(join(copy, 'escrow', 'register.json'));

    const { status, stdout } = await run(other, 'kit', 'import', copy, ...trust);
    expect(status).toBe(1);
    expect(stdout).toContain(`A rebuild from snapshot ${snapshot.id} of shop lacks software`);
    expect(stdout).toContain('The key shares cannot be checked');
    expect(stdout).not.toMatch(/contains everything|sign (?:it|the)/u);
    expect(existsSync(join(kitRoot(other.data), layer))).toBe(false);
    expect((await run(other, 'kit', 'open', '--secret-file', key)).status).toBe(0);
    expect(new SnapshotStore(other.data).ids('shop')).toEqual([snapshot.id]);

    // The spare laptop has an intact register, which this import would remove.
    expect((await run(spare, 'kit', 'import', copy, ...trust)).stderr).toContain('The installed kit has this file');
    expect(await run(other, 'kit', 'sign', copy)).toMatchObject({ status: 4, stderr: expect.stringContaining(layer) });
    expect((await run(other, 'kit', 'sign', copy, '--accept-changes')).stdout).toContain(layer);
  },
);
