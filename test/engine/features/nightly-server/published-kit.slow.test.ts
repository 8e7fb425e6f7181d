/** A laptop and a nightly server are two data folders. restic is real, and the snapshots are samples. */
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../../../electron/contract/home.ts';
import { FetchedKit, NightlyServerStatus } from '../../../../electron/contract/nightly-server.ts';
import { NightlyResult } from '../../../../electron/contract/nightly.ts';
import { parseSigningKey, type Signer } from '../../../../electron/engine/base/signed-note/note.ts';
import { SetupFile } from '../../../../electron/engine/features/nightly-server/setup-file.ts';
import { signKit } from '../../../../electron/engine/runbooks/kit/sign-kit.ts';
import { SnapshotCatalog } from '../../../../electron/engine/snapshots/store/catalog.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { commandFolder, type CommandFolder } from '../../../support/command-folder.ts';
import { mayMount, mountSmallDisk } from '../../../support/small-disk.ts';
import { addSmallSystem } from '../../../support/small-systems.ts';
import { SAMPLE_KEY, sampleFile, sampleImage, sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { generateSigner } from '../../../support/generate-signer.ts';

const ENV = { BLACKSTART_CREDENTIALS: 'vault', VAULT: 'a passphrase of the laptop' };
const NOT_NEEDED = { keys: 'Static pages', tls: 'Static pages', images: 'Static pages', config: 'Static pages' };
const Status = z.object({ systems: z.array(SystemRow), nightly_server: NightlyServerStatus });

const laptop = commandFolder(ENV);
const server = commandFolder();
const disk = mayMount ? mountSmallDisk() : null;
const repository = join(disk?.path ?? laptop.folder, 'kits');
const published = join(server.data, 'nightly-server', 'kit');
let setup: SetupFile;
let files: string;

const onLaptop = (...args: string[]) => laptop.run(...args, '--vault-passphrase-env', 'VAULT');
const onServer = (...args: string[]) => server.run(...args);
const runNightly = async () => NightlyResult.parse(JSON.parse((await onServer('prove', '--all', '--json')).stdout));
const readStatus = async () => Status.parse(JSON.parse((await laptop.run('status', '--json')).stdout));
const snapshotsOf = ({ data }: CommandFolder): string[] => new SnapshotCatalog(data).ids('shop');

async function fetchKit(...args: string[]): Promise<FetchedKit & { status: number | null }> {
  const { status, stdout, stderr } = await onLaptop('kit', 'fetch', '--json', ...args);
  return { ...FetchedKit.parse(JSON.parse(stdout || expect.fail(stderr))), status };
}

const resticEnv = () => ({ ...process.env, RESTIC_PASSWORD: setup.access.password, RESTIC_REPOSITORY: repository });
const restic = (cwd: string, ...args: string[]): string =>
  execFileSync('restic', ['--no-cache', ...args], { cwd, env: resticEnv() }).toString();
const tagOf = (number: number): string => `kit-${parseSigningKey(setup.publishing_key).keyId}-${number}`;

/** Uploads a copy of the server's kit, as someone with the repository's password could. Returns a function that removes it. */
async function uploadCopy(number: number, change: (kit: string) => void, signer?: Signer): Promise<() => void> {
  const kit = join(laptop.folder, `copy-${randomBytes(4).toString('hex')}`);
  cpSync(published, kit, { recursive: true });
  change(kit);
  if (signer !== undefined) await signKit(kit, { signer, number, now: Date.now() });
  const id = /snapshot (\w+) saved/u.exec(restic(kit, 'backup', '--tag', tagOf(number), '.'))?.[1] ?? '';
  return () => void restic(kit, 'forget', id);
}

/** Each has its own image, which restic cannot compress. */
async function storeSample(cli: CommandFolder, content: string, now: number): Promise<string> {
  const images = { web: await sampleImage('shop/web:1', [{ program: randomBytes(300_000) }]) };
  return (
    await storeSnapshot(
      cli.data,
      await sampleReading({ images, files: [sampleFile('/srv/shop/extra.conf', content)] }),
      {
        now,
      },
    )
  ).id;
}

beforeAll(async () => {
  disk?.leaveFree(64 * 1024 * 1024);
  await onLaptop('credentials', 'set', 'blackstart/snapshot-key', '--value-file', laptop.write('key', SAMPLE_KEY));
  await onLaptop('credentials', 'set', 'shop/token', '--value-file', laptop.write('token', 'the first token'));
  const secrets = { token: { sources: [{ keychain: 'shop/token' }] } };
  files = await addSmallSystem(laptop, 'shop', {
    not_needed: NOT_NEEDED,
    secrets,
    places: { site: { folder: '/srv/shop' } },
  });
  await storeSample(laptop, 'A=1', Date.now() - 180 * 86_400_000);
  const file = join(server.folder, 'setup');
  const created = await onLaptop('nightly-server', 'create', repository, '-o', file);
  expect(created.status, created.stdout + created.stderr).toBe(0);
  setup = SetupFile.parse(JSON.parse(readFileSync(file, 'utf8')));
  const joined = await server.run('nightly-server', 'join', file, '--no-nightly');
  expect(joined.status, joined.stdout + joined.stderr).toBe(0);
  expect(existsSync(file)).toBe(false);
}, 180_000);

afterAll(() => {
  disk?.unmount();
  for (const cli of [laptop, server]) cli.remove();
});

describe('the published kit', { timeout: 180_000 }, () => {
  it('brings the server’s snapshots and results to a laptop that has tested nothing, but not its reviews', async () => {
    const id = await storeSample(server, 'A=2', Date.now() - 60_000);
    new SnapshotCatalog(server.data).recordAccepted('shop', id);
    // Only the new image is uploaded, because the laptop's keeps its ciphertext.
    expect((await runNightly()).published).toMatchObject({ number: 2, uploaded_bytes: expect.closeTo(300_000, -5.5) });
    expect((await readStatus()).systems[0]?.prerequisites.backups.state).toBe('not-checked');

    expect(await fetchKit()).toMatchObject({
      status: 0,
      is_new: true,
      kit: { number: 2 },
      refused: [],
      unreviewed: [],
    });
    const store = new SnapshotStore(laptop.data);
    expect(await store.images.verify(store.get('shop', id))).toEqual([]);
    expect(new SnapshotCatalog(laptop.data).history('shop').accepted).toBeNull();
    const [shop] = (await readStatus()).systems;
    expect(shop).toMatchObject({
      tested_by: { host: expect.any(String) },
      prerequisites: { backups: { state: 'ok' } },
    });
    expect(shop?.because).toMatch(/Tested .* by the nightly server/u);
    expect(shop?.findings.map(({ code }) => code)).toContain('key-on-laptop');
    expect((await laptop.run('kit', 'import', published)).stderr).toMatch(
      /not (?:signed|trusted)|unknown key|trusted key/u,
    );
  });

  it('uploads little after a night without changes', async () => {
    const secret = join(published, 'secrets', 'shop', 'token.age');
    const before = readFileSync(secret);
    expect((await runNightly()).published?.uploaded_bytes).toBeLessThan(100_000);
    expect(readFileSync(secret)).toEqual(before);
  });

  it('refuses a forged kit, a modified file and a replay, and takes the last good one', async () => {
    const removals = [
      await uploadCopy(90, () => undefined, generateSigner('nightly-server')),
      await uploadCopy(80, () => undefined),
      await uploadCopy(3, (kit) =>
        writeFileSync(
          join(kit, 'results.json'),
          readFileSync(join(kit, 'results.json'), 'utf8').replace('shop', 'shoq'),
        ),
      ),
    ];
    const fetched = await fetchKit();
    expect(fetched).toMatchObject({ status: 1, is_new: true, kit: { number: 3 } });
    expect(fetched.refused).toEqual([
      expect.stringContaining('labelled kit 90, was refused. It does not have the signature of the nightly server.'),
      expect.stringMatching(/labelled kit 80, was refused. It is kit 3 of .*, which was uploaded again/u),
      expect.stringContaining('results.json was modified after it was signed.'),
    ]);
    for (const remove of removals) remove();
  });

  it('does not go back to an older kit if the newer ones are deleted', async () => {
    const listed = z
      .array(z.object({ id: z.string() }))
      .parse(JSON.parse(restic(laptop.folder, 'snapshots', '--json', '--tag', tagOf(3))));
    restic(laptop.folder, 'forget', ...listed.map(({ id }) => id));
    const { status, stderr } = await onLaptop('kit', 'fetch');
    expect(status).toBe(1);
    expect(stderr).toContain('has already fetched kit 3');
    expect((await readStatus()).nightly_server.kit?.number).toBe(3);
  });

  it('is not harmed by an interrupted upload', async () => {
    const upload = spawn('restic', ['--no-cache', 'backup', '--stdin', '--tag', tagOf(70)], { env: resticEnv() });
    upload.stdin.on('error', () => undefined).write(randomBytes(1_000_000));
    await vi.waitFor(() => expect(readdirSync(join(repository, 'locks'))).not.toEqual([]), 30_000);
    upload.kill('SIGKILL');
    await new Promise((ended) => upload.on('close', ended));
    expect((await runNightly()).published).toMatchObject({ number: 4 });
    expect(await fetchKit()).toMatchObject({ status: 0, kit: { number: 4 } });
  });

  it.skipIf(disk === null)('fails the nightly run if the store is full', async () => {
    disk?.fill();
    const { status, stdout } = await onServer('prove', '--all');
    disk?.empty();
    expect(status).toBe(1);
    expect(stdout).toMatch(/The kit was not published.*because a disk is full/su);
    expect(await fetchKit()).toMatchObject({ status: 0, is_new: false, kit: { number: 4 } });
  });

  it('lets a recovery go on with the laptop’s copy if the store is gone', async () => {
    renameSync(repository, `${repository}.away`);
    const { stderr } = await onLaptop('recover', 'shop');
    renameSync(`${repository}.away`, repository);
    expect(stderr).toMatch(/No restic repository was found at .* This laptop’s own copy is used/u);
    expect(stderr).toMatch(/operator/iu);
  });

  it('drops the snapshots of later kits after an attack', async () => {
    const attackedAt = new Date().toISOString();
    const planted = await storeSample(server, 'A=backdoor', Date.now() - 86_400_000);
    await runNightly();
    await fetchKit();
    expect(snapshotsOf(laptop)).toContain(planted);
    expect(await fetchKit('--before', attackedAt)).toMatchObject({ kit: { number: 4 } });
    expect(snapshotsOf(laptop)).toHaveLength(2);
    expect(snapshotsOf(laptop)).not.toContain(planted);
  });

  it('holds back a changed runbook, a new system and a new secret until they are accepted', async () => {
    const copy = join(server.folder, 'edited');
    cpSync(files, copy, { recursive: true });
    const marker = join(laptop.folder, 'check-has-run');
    const check = {
      id: 'touch',
      kind: 'command',
      title: 'Touch',
      severity: 'warning',
      expires: '1d',
      run: ['touch', marker],
      verify: [{ file: marker, exists: true }],
    };
    appendFileSync(
      join(copy, 'shop.runbook.md'),
      `\n## Checks\n\n\`\`\`yaml check\n${JSON.stringify(check)}\n\`\`\`\n`,
    );
    const added = await onServer('runbook', 'add', copy, '--link', '--sign', '--by', 'Sam');
    expect(added.status, added.stdout + added.stderr).toBe(0);
    await addSmallSystem(server, 'wiki');
    await onServer('credentials', 'set', 'shop/token', '--value-file', server.write('token', 'the second token'));
    await runNightly();
    rmSync(marker, { force: true });

    const { status, stdout } = await onLaptop('kit', 'fetch');
    expect(status).toBe(1);
    expect(stdout).toMatch(/\+\{"id":"touch"[^]*Secret token of shop/u);
    expect(stdout).toContain('+++ wiki.runbook.md');
    expect(stdout).not.toContain('second token');
    expect((await readStatus()).systems.map((row) => [row.system, row.tested_by])).toEqual([['shop', undefined]]);
    expect(readFileSync(join(files, 'shop.runbook.md'), 'utf8')).not.toContain('touch');
    await onLaptop('ready', 'shop');
    expect(existsSync(marker)).toBe(false);
    expect(await fetchKit('--accept', 'another')).toMatchObject({ status: 1 });

    expect(await fetchKit('--accept', /--accept (\w+)/u.exec(stdout)?.[1] ?? '')).toMatchObject({
      status: 0,
      unreviewed: [],
    });
    expect(readFileSync(join(files, 'shop.runbook.md'), 'utf8')).toContain('touch');
    await runNightly();
    await fetchKit();
    expect((await readStatus()).systems.flatMap((row) => (row.tested_by ? row.system : [])).toSorted()).toEqual([
      'shop',
      'wiki',
    ]);
  });

  it('is found by a second laptop that has only the drive and the key', async () => {
    const drive = join(laptop.folder, 'drive');
    mkdirSync(drive);
    await onLaptop('kit', 'pack', drive, '--no-program');
    const second = commandFolder(ENV);
    const run = (...args: string[]) => second.run(...args, '--vault-passphrase-env', 'VAULT');
    await run('kit', 'setup', drive, '--trust', join(laptop.data, 'keys', 'device.vkey'));
    expect((await run('kit', 'fetch')).stderr).toContain('Open the imported kit');
    await run('kit', 'open', '--secret-file', join(laptop.folder, 'key'));
    const { status, stdout, stderr } = await run('kit', 'fetch');
    second.remove();
    expect(status, stdout + stderr).toBe(0);
  });
});
