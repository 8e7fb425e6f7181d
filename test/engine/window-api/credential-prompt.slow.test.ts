/** A locked credential file leads to a prompt, and never lowers a result. The OS keyring is a stand-in. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import type { EngineEvent } from '../../../electron/contract/methods.ts';
import { ReadinessReport } from '../../../electron/contract/readiness.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import type { WritableKeychain } from '../../../electron/engine/base/secrets/keychain.ts';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../../support/call-engine.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { nightlyRunbook } from '../../support/nightly-runbook.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();
const ID = 'wiki-restore';
const ENV = { BLACKSTART_CREDENTIALS: 'vault', RIGHT: 'four words of a kind', WRONG: 'four other words' };
const RIGHT = ['--vault-passphrase-env', 'RIGHT'];
const unavailable = async () => ({ kind: 'unavailable', why: 'there is none' }) as const;
const keyring: WritableKeychain = { read: unavailable, write: unavailable, remove: unavailable };
const here = commandFolder(ENV);
const run = (...args: string[]) => here.run(...args, '--runbooks', here.folder);

beforeAll(async () => {
  const database = new DatabaseSync(join(here.folder, 'plain'));
  database.exec("CREATE TABLE pages (title); INSERT INTO pages VALUES ('Home')");
  database.close();
  const key = here.write('key', 'the key of the wiki');
  const files = ['-in', 'plain', '-out', 'wiki.db.enc'];
  execFileSync('openssl', ['enc', '-aes-256-cbc', '-pbkdf2', '-pass', `file:${key}`, ...files], { cwd: here.folder });
  here.write('wiki.runbook.md', nightlyRunbook({ key: 'keychain: backup/wiki', place: 'at: wiki.db.enc' }));
  await run('credentials', 'set', 'backup/wiki', '--value-file', key, ...RIGHT);
  const { status, stdout } = await run('ready', ID, ...RIGHT);
  expect(status, stdout).toBe(0);
});
afterAll(() => here.remove());

function openWindow() {
  const engine = openConsoleEngine({
    dataDir: here.data,
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { ...ENV, PATH: process.env['PATH'] },
    runbookDirs: [here.folder],
    keyrings: { keyring, keytar: keyring },
  });
  onTestFinished(() => engine.close());
  const events: EngineEvent[] = [];
  const disconnect = engine.subscribe((event) => events.push(event));
  const count = (name: EngineEvent['event']): number => events.filter(({ event }) => event === name).length;
  const readResult = async () => (await callEngine(engine, 'readiness.view', { id: ID })).checks[0];
  const checksEnded = () => expect.poll(async () => (await callEngine(engine, 'task.list', {})).tasks).toEqual([]);
  const startChecks = async (): Promise<void> => {
    const before = count('credentials.wanted');
    await callEngine(engine, 'credentials.prompt', { is_offered: true });
    await callEngine(engine, 'readiness.start', { id: ID });
    await expect.poll(() => count('credentials.wanted')).toBe(before + 1);
  };
  return { engine, count, disconnect, readResult, startChecks, checksEnded };
}

it.each([
  ['ready', ['ready', ID]],
  ['ready with a wrong passphrase', ['ready', ID, '--vault-passphrase-env', 'WRONG']],
  ['the nightly run', ['prove', '--all']],
  ['prove', ['prove', 'wiki.db.enc']],
])('%s without a terminal does not pass, and keeps the last result', async (_, args) => {
  const before = (await run('status', 'wiki')).stdout.split('\n')[0];
  const { readResult } = openWindow();
  const recorded = await readResult();
  const { status, stdout, stderr } = await run(...args);
  expect(status).not.toBe(0);
  if (!args.includes('WRONG')) expect(stdout + stderr).toMatch(/--(?:vault-)?passphrase-file/u);
  expect(await readResult()).toEqual(recorded);
  expect((await run('status', 'wiki')).stdout.split('\n')[0]).toBe(before);
});

it('ready reports the check that did not run', async () => {
  expect(ReadinessReport.parse((await run('ready', ID, '--json')).json())).toMatchObject({
    state: 'NEEDS_VERIFICATION',
    checks: [{ outcome: 'unknown', evidence: { reason: 'secret-missing', store_lock: expect.any(String) } }],
  });
});

it('the window keeps the result if the prompt is cancelled, and runs the check once it is answered', async () => {
  const { engine, count, readResult, startChecks, checksEnded } = openWindow();
  const recorded = await readResult();
  await startChecks();
  await callEngine(engine, 'credentials.prompt', { is_offered: false });
  await checksEnded();
  expect([await readResult(), count('notice'), count('credentials.wanted')]).toEqual([recorded, 1, 1]);

  await startChecks();
  const unlock = (text: string) => callEngine(engine, 'credentials.unlock', { passphrase: Buffer.from(text) });
  await expect(unlock(ENV.WRONG)).rejects.toMatchObject({ reason: 'wrong-passphrase' });
  await unlock(ENV.RIGHT);
  await checksEnded();
  const renewed = await readResult();
  expect([renewed?.outcome, renewed?.checked_at === recorded?.checked_at]).toEqual(['pass', false]);
});

it('nothing waits for the prompt of a window that has closed, or of the start form', async () => {
  const { engine, count, disconnect, startChecks, checksEnded } = openWindow();
  await callEngine(engine, 'credentials.prompt', { is_offered: true });
  await callEngine(engine, 'incident.timeline', { runbooks: [ID], mode: 'live', params: {} });
  expect(count('credentials.wanted')).toBe(0);
  await startChecks();
  disconnect();
  await checksEnded();
});

it('a locked login of the first location does not lead to a warning about the second', async () => {
  const store = createServer((_, response) => response.writeHead(503).end()).listen(0, '127.0.0.1');
  onTestFinished(() => void store.close());
  await once(store, 'listening');
  const { port } = z.object({ port: z.number() }).parse(store.address());
  const place = `at: s3://wiki/plain\nendpoint: http://127.0.0.1:${port}\nregion: eu\nor_at: { at: plain }`;
  const path = here.write('mirror.runbook.md', nightlyRunbook({ place }).replaceAll('wiki', 'mirror'));
  onTestFinished(() => rmSync(path));
  expect(ReadinessReport.parse((await run('ready', 'mirror-restore', '--json')).json())).toMatchObject({
    checks: [{ outcome: 'unknown', evidence: { store_lock: expect.any(String) } }],
  });
});

it('a fault that needs no credential is still recorded', async () => {
  rmSync(join(here.folder, 'wiki.db.enc'));
  await run('ready', ID);
  expect(await openWindow().readResult()).toMatchObject({ outcome: 'fail', evidence: { fault: 'missing' } });
});
