// @needs ssss
/** Every view of a key verification gives the same result: the terminal, the start page, the record and the audit pack. */
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { generateIdentity } from 'age-encryption';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { judgeVerification } from '../../electron/contract/judge-verification.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { type ConsoleEngine, openConsoleEngine } from '../../electron/engine/window-api/page-engine.ts';
import { unzip } from '../support/audit-pack.ts';
import { callEngine } from '../support/call-engine.ts';
import { nightlyRunbook } from '../support/nightly-runbook.ts';
import { ageBackup, typedPage } from '../support/paper-sheets.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack } from '../support/second-laptop.ts';

useCheapCommitmentsStandIn();
useCheapScryptStandIn();
const SLOW = { timeout: 400_000 };
const laptop = bareLaptop();
const at = (...names: string[]): string => join(laptop.folder, ...names);
let mill: string[];
let kit: string[];

async function createSheets(key: string, ...source: string[]): Promise<string[]> {
  const split = ['--people', 'Ada', 'Ben', 'Cleo', '--threshold', '2', '--folder', at(key)];
  const made = await laptop.run('keys', 'create', ...source, ...split);
  expect(made.status, made.stderr).toBe(0);
  const typed = (x: number): string => typedPage(x, readFileSync(at(key, `sheet-${x}.html`), 'utf8'));
  const sheets = [1, 2, 3].map((x) => laptop.write(`${key}-${x}.txt`, typed(x)));
  const read = await laptop.run('keys', 'read-back', '--key', key, '--sheets', ...sheets);
  expect(read.status, read.stdout).toBe(0);
  return sheets;
}

async function inWindow<T>(work: (engine: ConsoleEngine) => Promise<T>): Promise<T> {
  const folder = { dataDir: laptop.data, runbookDirs: [], env: process.env };
  const engine = openConsoleEngine({ ...folder, clock: systemClock(), nodePath: process.execPath, launcher: 'none' });
  return work(engine).finally(() => engine.close());
}

/** Returns the last verification's result on Keys and in its record, and what To do says about the key. */
async function readViews() {
  const { history } = await inWindow((engine) => callEngine(engine, 'escrow.view', {}));
  await laptop.run('keys', 'record', 'last', '-o', 'record.md');
  return {
    keys: history[0] && judgeVerification(history[0]),
    record: /Passed|Failed|Not verified/u.exec(readFileSync(at('record.md'), 'utf8'))?.[0],
    toDo: /Key mill: (Not \w+)/u.exec((await laptop.run('status')).stdout)?.[1],
  };
}

async function verify(...shares: (string | undefined)[]) {
  const files = shares.map(String);
  const { status, stdout } = await laptop.run('keys', 'verify', '--key', 'mill', '--shares', ...files);
  return { status, sign: stdout[0], ...(await readViews()) };
}

const PASSED = { status: 0, sign: '✓', keys: 'passed', record: 'Passed', toDo: undefined };
const NOT_VERIFIED = { status: 1, sign: '?', keys: 'inconclusive', record: 'Not verified' };

beforeAll(async () => {
  mkdirSync(at('nas'));
  const secret = laptop.write('identity.txt', await ageBackup(at('nas')));
  mill = await createSheets('mill', '--key', 'mill', '--secret-file', secret, '--backups', at('nas'));
  kit = await createSheets('snapshots', '--snapshot-key');
}, SLOW.timeout);
afterAll(() => laptop.remove());

it('ignores a sheet of another key, and counts a repeated sheet once', SLOW, async () => {
  const again = laptop.write('again.txt', readFileSync(mill[0] ?? '', 'utf8').toUpperCase());
  expect(await verify(mill[0], kit[0], again, mill[2])).toEqual(PASSED);
  expect(await verify(mill[0], again)).toEqual({ ...NOT_VERIFIED, toDo: undefined });
});

it('does not verify the key while its backup is unmounted', SLOW, async () => {
  renameSync(at('nas'), at('unmounted'));
  const views = await verify(mill[0], mill[1]);
  renameSync(at('unmounted'), at('nas'));
  expect(views).toEqual({ ...NOT_VERIFIED, toDo: 'Not checked' });
  expect(await verify(mill[0], mill[1])).toEqual(PASSED);
});

it('does not fail the key of a kit that was opened with a stray sheet among its own', SLOW, async () => {
  await laptop.run('credentials', 'set', 'backup/wiki', '--value-file', laptop.write('key', 'the key of the wiki'));
  const runbook = laptop.write('wiki.runbook.md', nightlyRunbook({ key: 'keychain: backup/wiki' }));
  await laptop.run('runbook', 'add', runbook, '--link', '--sign');
  await pack(laptop, at('drive'));
  const spare = freshLaptop();
  const imported = await spare.run('kit', 'import', at('drive'), '--trust', at('drive', 'signer.vkey'));
  expect(imported.status, imported.stderr).toBe(0);
  const open = (...files: (string | undefined)[]) => spare.run('kit', 'open', '--shares', ...files.map(String));
  const refused = await open(kit[0], mill[1]);
  expect(refused.status, refused.stderr).toBe(1);
  expect((await open(kit[0], mill[1], kit[2])).status).toBe(0);
  expect((await spare.run('status')).stdout).not.toContain('Key snapshots');
  expect((await spare.run('keys', 'status')).stdout).not.toMatch(/failed/iu);
});

it('keeps a failure when the ceremony is cancelled, and records nothing without one', SLOW, async () => {
  const cancelAfterTest = () =>
    inWindow(async (engine) => {
      const request = { key: 'mill', purpose: 'routine', goal: 'L4', operator: null } as const;
      const { id: ceremony } = await callEngine(engine, 'escrow.ceremony.start', { ...request, witnesses: [] });
      const enter = (file = '') =>
        callEngine(engine, 'escrow.ceremony.share', { ceremony, x: null, bytes: Uint8Array.from(readFileSync(file)) });
      await enter(mill[0]);
      await enter(mill[1]);
      await callEngine(engine, 'escrow.ceremony.prove', { ceremony });
      await enter(mill[2]);
      const view = await callEngine(engine, 'escrow.ceremony.abort', { ceremony, reason: 'Out of time' });
      return {
        isRecorded: view.history.some(({ id }) => id === ceremony),
        isBad: view.keys.find(({ key }) => key === 'mill')?.state === 'bad',
      };
    });
  expect(await cancelAfterTest()).toEqual({ isRecorded: false, isBad: false });
  await ageBackup(at('nas'), await generateIdentity());
  expect(await cancelAfterTest()).toEqual({ isRecorded: true, isBad: true });
  expect(await readViews()).toEqual({ keys: 'failed', record: 'Failed', toDo: 'Not ready' });
  expect(readFileSync(at('record.md'), 'utf8')).toMatch(/No person signed it[^]*cancelled: Out of time/u);

  await inWindow((engine) => callEngine(engine, 'pack.export', { period: {}, path: at('pack.zip') }));
  const [, index] = [...(await unzip(at('pack.zip')))].find(([path]) => path.endsWith('index.html')) ?? [];
  expect(String(index).match(/The ceremony was aborted/gu)).toHaveLength(1);
  expect(String(index)).toContain('does not decrypt');

  const { status, stdout } = await laptop.run('keys', 'verify-share', '--key', 'mill', '--share', mill[0] ?? '');
  expect({ status, sign: stdout[0], ...(await readViews()) }).toEqual({ ...NOT_VERIFIED, toDo: 'Not ready' });
});
