/**
 * Tests setting up a second laptop with `kit pack` and `kit setup`. A source checkout cannot pack itself; test/install
 * covers that.
 */
import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createPeople } from '../../electron/engine/audit-log/people/people.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { parseVerifier } from '../../electron/engine/base/signed-note/note.ts';
import { viewPackedKit } from '../../electron/engine/features/kit/view-kit.ts';
import { verifyPackedKit } from '../../electron/engine/runbooks/kit/verify-kit.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { mayMountImage, mountFailingDisk } from '../support/small-disk.ts';
import { openFolder } from '../support/till.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASS = 'four unrelated words here';
const first = commandFolder({ PASS });
const stick = join(first.folder, 'stick');
const TRUST = ['--trust', join(stick, 'signer.vkey')];
const enrol = (laptop: CommandFolder, name: string) =>
  laptop.run('people', 'enroll', name, '--role', 'dba', '--passphrase-env', 'PASS');
const CHECK =
  '```yaml check\n{ id: there, title: It is there, kind: backup, engine: tar, level: seen, at: /nas/wiki.tar, severity: blocker, expires: 1d }\n```\n\n';
let packed: string;
let words: string;

async function packAndSign(): Promise<void> {
  packed = (await first.run('kit', 'pack', stick, '--no-program')).stdout;
  words = /device key fingerprint[^:]*: (.+)/u.exec((await first.run('kit', 'sign', stick)).stdout)?.[1] ?? 'no words';
}

function freshLaptop(): CommandFolder {
  const laptop = commandFolder({ PASS });
  onTestFinished(() => laptop.remove());
  return laptop;
}

beforeAll(async () => {
  const runbook = wikiRunbook(
    `${CHECK}## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`,
  );
  await first.run('runbook', 'add', first.write('wiki.runbook.md', runbook), '--sign');
  await first.run('runbook', 'add', first.write('unread.runbook.md', runbook.replace('wiki-restore', 'unread')));
  await enrol(first, 'Ada Keeper');
  await packAndSign();
});
afterAll(() => first.remove());

it('packs the signed runbooks, and names the one that it leaves out', () => {
  expect(packed).toMatch(
    /Runbooks.*: wiki-restore\.\n(?:.+\n)*.+Skipped .*unread\.runbook\.md\..+runbook add .+ --sign/u,
  );
  expect(packed).toContain('wiki-restore reads its backup from /nas/wiki.tar');
});

it('leaves out a backup next to its runbook if it cannot be encrypted', async () => {
  const laptop = freshLaptop();
  mkdirSync(join(laptop.folder, 'wiki'));
  laptop.write('wiki/wiki.tar', 'pages');
  const step = wikiStep('look', 'kind: manual\nconfirm: It is back.');
  const runbook = wikiRunbook(`${CHECK.replace('/nas/', './')}## Work\n${step}`);
  await laptop.run('runbook', 'add', laptop.write('wiki/wiki.runbook.md', runbook), '--sign');
  const { stdout } = await laptop.run('kit', 'pack', join(laptop.folder, 'kit'), '--no-program', '--with-backups');
  expect(stdout).toContain('The kit has no secrets or files');
  expect(existsSync(join(laptop.folder, 'kit/runbooks/added/wiki/wiki.tar'))).toBe(false);
});

it.runIf(mayMountImage)('counts a kit as being on this laptop until a copy on another disk is verified', async () => {
  const disk = mountFailingDisk();
  onTestFinished(() => disk.remove());
  const laptop = freshLaptop();
  const kit = join(laptop.folder, 'kit');
  await laptop.run('kit', 'pack', kit, '--no-program');
  // Another laptop's kit has the same number.
  const other = join(disk.path, 'other');
  await freshLaptop().run('kit', 'pack', other, '--no-program');
  expect(await laptop.run('kit', 'verify', other, '--trust', join(other, 'signer.vkey'))).toMatchObject({ status: 0 });
  rmSync(other, { recursive: true });
  const folder = openFolder(laptop);
  const { journal } = folder;
  const verify = (at: string) =>
    verifyPackedKit(journal, at, [parseVerifier(journal.device.vkey)], { clock: systemClock() });
  await verify(kit);
  cpSync(kit, join(disk.path, 'kit'), { recursive: true });
  rmSync(kit, { recursive: true });
  expect(viewPackedKit(folder).status.packed?.is_on_laptop).toBe(true);
  await verify(disk.path);
  expect(viewPackedKit(folder).status.packed?.is_on_laptop).toBe(false);
});

it.each([
  ['yes', 0],
  ['', 4],
])('shows the fingerprint words of an unknown key; the answer "%s" exits with status %i', async (answer, status) => {
  const laptop = freshLaptop();
  const person = spawnInTerminal(['kit', 'setup', stick, '--data-dir', laptop.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: laptop.folder,
  });
  await person.at(words);
  await person.at('(yes/no): ', answer);
  expect(await person.end()).toMatchObject({ status });
  expect(existsSync(join(laptop.data, 'trust'))).toBe(status === 0);
  expect((await laptop.run('runbook', 'list')).stdout.includes('wiki-restore')).toBe(status === 0);
});

it('does not trust the key on the USB drive without a terminal', async () => {
  expect(await freshLaptop().run('kit', 'setup', stick)).toMatchObject({ status: 5 });
});

it('does not change a person who is already enrolled with another key', async () => {
  const laptop = freshLaptop();
  await enrol(laptop, 'Ada Keeper');
  expect((await laptop.run('kit', 'setup', stick, ...TRUST, '--json')).json()).toMatchObject({
    people: { enrolled: [], different: ['Ada Keeper'] },
  });
});

it('enrols people with their existing passphrases, and revokes them with a later kit', async () => {
  const laptop = freshLaptop();
  await laptop.run('kit', 'setup', stick, ...TRUST);
  const journal = openJournal({ dataDir: laptop.data, clock: systemClock() });
  await expect(createPeople(journal).unlock('ada-keeper', PASS)).resolves.toMatchObject({ name: 'person/ada-keeper' });
  journal.close();
  await first.run('people', 'revoke', 'ada-keeper');
  await packAndSign();
  expect((await laptop.run('kit', 'setup', stick, ...TRUST, '--json')).json()).toMatchObject({
    people: { revoked: ['Ada Keeper'] },
  });
  expect(await laptop.run('audit-log', 'verify')).toMatchObject({ status: 0 });
});

it('reports that a source checkout cannot update or open itself', async () => {
  const statuses = [['kit', 'update'], ['window'], ['setup']];
  const ended = [];
  for (const command of statuses) ended.push((await first.run(...command)).status);
  expect(ended).toEqual([4, 2, 2]);
});
