/** Which sheets open which kit, after a re-split and after a rotation of the kit's key. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { readKitContents } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import {
  decryptWithKey,
  generateSnapshotKey,
  recipientOfKey,
  saveSnapshotRecipient,
  snapshotRecipient,
} from '../../electron/engine/snapshots/store/key.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { errorOf } from '../support/command-folder.ts';
import { backUpShop, writeShop } from '../support/packed-shop.ts';
import { typedPage } from '../support/paper-sheets.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack, writeSheets } from '../support/second-laptop.ts';
import { SAMPLE_KEY, sampleReading, storeSnapshot } from '../support/snapshots.ts';

useCheapScryptStandIn();

type Laptop = ReturnType<typeof freshLaptop>;

async function printSheets(laptop: Laptop, people: string, threshold: number, ...more: string[]): Promise<string[]> {
  const folder = join(laptop.folder, `sheets-${people}`);
  const split = ['--people', people, '--threshold', `${threshold}`, '--folder', folder];
  await runWell(laptop, 'keys', 'create', '--snapshot-key', ...split, ...more);
  return people
    .split(',')
    .map((_, at) => typedPage(at + 1, readFileSync(join(folder, `sheet-${at + 1}.html`), 'utf8')));
}

const storeKeys = (laptop: Laptop, ...keys: string[]): Promise<string> =>
  runWell(
    laptop,
    'credentials',
    'set',
    'blackstart/snapshot-key',
    '--value-file',
    laptop.write('key', keys.join('\n')),
  );

async function packFirstKit() {
  const laptop = freshLaptop();
  writeShop(laptop.folder);
  backUpShop(laptop.folder, 1);
  laptop.write('shop/notes.txt', 'The alarm code is in the safe.');
  await linkSystem(laptop, 'shop');
  await storeKeys(laptop, SAMPLE_KEY);
  const snapshot = await storeSnapshot(laptop.data, await sampleReading(), { system: 'shop' });
  const sheets = await printSheets(laptop, 'Nina,Tomas,Aylin', 2);
  const kit = join(laptop.folder, 'kit');
  await pack(laptop, kit, '--with-backups', 'shop');
  return { laptop, kit, sheets, snapshot };
}

async function open(kit: string, sheets: readonly string[], spare = freshLaptop()) {
  await runWell(spare, 'kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
  return spare.run('kit', 'open', '--json', '--shares', ...writeSheets(spare, sheets));
}

async function listOpenedBySampleKey(kit: string): Promise<string[]> {
  const recipient = (await recipientOfKey(SAMPLE_KEY)) ?? '';
  const opened = listFiles(kit).map(({ path }) =>
    decryptWithKey(readFileSync(path), SAMPLE_KEY, recipient).then(
      () => [path],
      () => [],
    ),
  );
  return (await Promise.all(opened)).flat();
}

it('opens each kit with a quorum of any split, and records no failure for it', async () => {
  const { laptop, kit, sheets } = await packFirstKit();
  const later = await printSheets(laptop, 'Nina,Aylin,Jonas,Mira', 3, '--reshare');
  const spare = freshLaptop();
  expect((await open(kit, [...later.slice(1), ...sheets.slice(0, 1)], spare)).status).toBe(0);
  expect(errorOf(await spare.run('keys', 'record', 'last', '--json')).code).toBe('not-found');
  expect(errorOf(await open(kit, later.slice(2))).reason).toBe('wrong-shares');
  await pack(laptop, kit);
  expect((await open(kit, sheets.slice(1))).status).toBe(0);
});

it('encrypts all of the next kit to a rotated key, and a spare laptop follows it', async () => {
  const { laptop, kit, sheets, snapshot } = await packFirstKit();
  const spare = freshLaptop();
  expect((await open(kit, sheets.slice(1), spare)).status).toBe(0);
  expect((await listOpenedBySampleKey(kit)).length).toBeGreaterThan(3);

  const later = await printSheets(laptop, 'Jonas,Mira,Ines', 2, '--rotate');
  expect((await laptop.run('kit', 'status', '--json')).json()).toHaveProperty(
    'kit.status.packed.lacks_key_shares',
    true,
  );
  await pack(laptop, kit);
  expect(await listOpenedBySampleKey(kit)).toEqual([]);
  expect(errorOf(await open(kit, sheets.slice(1))).code).toBe('bad');
  const fresh = freshLaptop();
  for (const one of [spare, fresh]) {
    expect((await open(kit, later.slice(1), one)).status).toBe(0);
    expect(snapshotRecipient(one.data)).toBe(readKitContents(kit)?.recipient);
    expect((await new SnapshotStore(one.data).open(snapshot, SAMPLE_KEY)).files).toHaveLength(snapshot.files.length);
  }
  expect(await pack(fresh, join(fresh.folder, 'kit'))).toMatchObject({
    opened_by: { custodians: ['Jonas', 'Mira', 'Ines'] },
  });
  expect(await listOpenedBySampleKey(join(fresh.folder, 'kit'))).toEqual([]);
});

it('keeps the drive after a rotation that was interrupted before its sheets were enrolled, and finishes it', async () => {
  const { laptop, kit } = await packFirstKit();
  await runWell(laptop, 'kit', 'setup', kit);
  await runWell(laptop, 'kit', 'open');
  const key = await generateSnapshotKey();
  await storeKeys(laptop, key, SAMPLE_KEY);
  saveSnapshotRecipient(laptop.data, (await recipientOfKey(key)) ?? '');
  expect(errorOf(await laptop.run('kit', 'pack', kit, '--no-program', '--json')).hint).toContain('--rotate');

  const sheets = await printSheets(laptop, 'Jonas,Mira,Ines', 2, '--rotate');
  await pack(laptop, kit);
  expect(readKitContents(kit)?.recipient).toBe(await recipientOfKey(key));
  expect((await open(kit, sheets.slice(1))).status).toBe(0);
});

it("refuses to replace the kit's key with one that the laptop would not store", async () => {
  const { laptop } = await packFirstKit();
  const rotation = ['keys', 'create', '--key', 'snapshots', '--rotate', '--folder', laptop.folder, '--json'];
  const refused = await laptop.run(...rotation, '--generate', 'age', '--new-key-file', 'new.key');
  expect(errorOf(refused).hint).toContain('--snapshot-key --rotate');
});

it('refuses a revoked custodian in any spelling, until they are reinstated', async () => {
  const { laptop } = await packFirstKit();
  await runWell(laptop, 'keys', 'custodian', 'revoke', 'Tomas', '--reason', 'Left');
  const split = ['--reshare', '--people', 'Nina,tomás', '--threshold', '2', '--folder', laptop.folder, '--json'];
  expect(errorOf(await laptop.run('keys', 'create', '--snapshot-key', ...split)).message).toContain('revoked');
  await runWell(laptop, 'keys', 'custodian', 'reinstate', 'tomás', '--reason', 'A mistake');
  expect((await laptop.run('keys', 'status', '--json')).stdout).not.toContain('custodian-left');
  await printSheets(laptop, 'Nina,Tomas', 2, '--reshare');
});

it('stops asking to destroy an old sheet once that is recorded, and asks again if it turns up', async () => {
  const { laptop, sheets } = await packFirstKit();
  const later = await printSheets(laptop, 'Nina,Aylin,Jonas', 2, '--reshare');
  const showOldSheet = () =>
    laptop.run('keys', 'verify-share', '--key', 'snapshots', '--share', ...writeSheets(laptop, sheets.slice(0, 1)));
  const asksToDestroy = async (): Promise<boolean> =>
    (await laptop.run('keys', 'status', '--json')).stdout.includes('mixed-generations');
  const destroy = ['--key', 'snapshots', '--generation', '1', '--share', '1', '2', '3', '--how', 'Shredded'];
  await showOldSheet();
  expect(await asksToDestroy()).toBe(false);
  await runWell(laptop, 'keys', 'read-back', '--key', 'snapshots', '--sheets', ...writeSheets(laptop, later));
  expect(await asksToDestroy()).toBe(true);
  await runWell(laptop, 'keys', 'custodian', 'revoke', 'Tomas', '--reason', 'Left');
  expect((await laptop.run('keys', 'status', '--json')).json()).toHaveProperty(
    'keys.0.versions.0.generations.0.holders.1',
    { x: 2, custodian: 'Tomas', has_left: true },
  );
  await runWell(laptop, 'keys', 'mark-destroyed', ...destroy);
  expect(await asksToDestroy()).toBe(false);
  await showOldSheet();
  expect(await asksToDestroy()).toBe(true);
});
