/** The rule "A spare laptop knows what the first one knew": each question gets the same answer on both laptops. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { DAY_MS, iso } from '../../electron/contract/wording.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { type DataFolder, openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { readAcceptances, recordDecision } from '../../electron/engine/findings/acceptances.ts';
import { openConsoleEngine } from '../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../support/call-engine.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack, printSnapshotKey, writeSheets } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();

type Laptop = ReturnType<typeof bareLaptop>;

const first = bareLaptop();
const kit = join(first.folder, 'kit');
const members = join(first.folder, 'members.db');
const started = Date.now();
const dayOf = (night: number): string => iso(started - (6 - night) * DAY_MS).slice(0, 10);
const backupOf = (night: number): string => join(first.folder, `nas/members-${dayOf(night)}.db`);
let sheets: string[] = [];

const optionsOf = ({ data }: Laptop) => ({
  dataDir: data,
  runbookDirs: [],
  clock: systemClock(),
  nodePath: process.execPath,
  launcher: 'blackstart',
  env: { PATH: process.env['PATH'] ?? '' },
});

async function inFolder<T>(laptop: Laptop, use: (folder: DataFolder) => T): Promise<T> {
  const folder = openDataFolder(optionsOf(laptop));
  const result = use(folder);
  await folder.close();
  return result;
}

function backUp(night: number, change: string): void {
  using database = new DatabaseSync(members);
  database.exec(change);
  execFileSync('sh', ['-ec', `cp "$0" "$1"; touch -d ${dayOf(night)} "$1"`, members, backupOf(night)]);
}

async function readAlarm(laptop: Laptop) {
  const { systems } = z.object({ systems: z.array(SystemRow) }).parse((await laptop.run('status', '--json')).json());
  const { text: _text, ...alarm } = systems[0]?.suspicion ?? {};
  return alarm;
}

async function readTestResults(laptop: Laptop) {
  const engine = openConsoleEngine(optionsOf(laptop));
  const timeline = await callEngine(engine, 'incident.timeline', {
    runbooks: ['shop'],
    mode: 'live',
    params: {},
  }).finally(() => engine.close());
  return timeline.systems.flatMap(({ tracks }) => tracks).flatMap(({ points }) => points);
}

const QUESTIONS: Record<string, (laptop: Laptop) => Promise<unknown>> = {
  alarms: readAlarm,
  'test results': async (laptop) =>
    (await readTestResults(laptop)).map(({ name, status, proven_at }) => [name, status, proven_at]),
  'accepted findings': (laptop) => inFolder(laptop, ({ journal }) => [...readAcceptances(journal, 'shop')]),
  'health checks': (laptop) =>
    inFolder(
      laptop,
      ({ library }) => library.runbooks().find(({ front }) => front.id === 'shop')?.system?.definition.works,
    ),
  sheets: (laptop) =>
    inFolder(laptop, ({ escrow }) =>
      [...escrow.host.registerState().keys.values()]
        .flatMap(({ versions }) => versions)
        .flatMap(({ generations }) => generations)
        .flatMap(({ shares }) => [...shares.values()].map(({ commitment, custody }) => [commitment, custody])),
    ),
};

beforeAll(async () => {
  mkdirSync(join(first.folder, 'nas'));
  const fields = {
    targets: { rto: '1h', rpo: '7d' },
    backups: { members: { at: join(first.folder, 'nas/members-*.db') } },
    places: { members: { sqlite: join(first.folder, 'live.db') } },
    secrets: { mail: { sources: [{ file: first.write('mail-password', 'hazel-4410-quay') }] } },
    works: { run: ['true'] },
  };
  const steps = [{ id: 'restore', kind: 'restore', backup: 'members', on: 'members', restores_service: true }];
  writeSystem(join(first.folder, 'shop'), fields, { shop: runbookText('shop', steps) });
  await linkSystem(first, 'shop');
  sheets = await printSnapshotKey(first);
  backUp(
    1,
    `CREATE TABLE oarsmen (id INTEGER PRIMARY KEY, name TEXT);
     WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300)
     INSERT INTO oarsmen SELECT i, 'Member ' || i FROM n`,
  );
  await runWell(first, 'ready', 'shop');
  backUp(2, "INSERT INTO oarsmen (name) VALUES ('Member 301')");
  backUp(3, 'UPDATE oarsmen SET name = hex(randomblob(32))');
  await first.run('ready', 'shop');
  const finding = { id: 'a1b2c3d4', systems: ['shop'] };
  await inFolder(first, ({ journal }) => recordDecision(journal, finding, { reason: 'A cache', by: 'kim' }));
  await pack(first, kit);
  for (const night of [4, 5]) backUp(night, 'SELECT 1');
});
afterAll(() => first.remove());

async function setUpSpare({ isOpened }: { isOpened: boolean }): Promise<Laptop> {
  const spare = freshLaptop();
  await runWell(spare, 'kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
  if (isOpened) await runWell(spare, 'kit', 'open', '--shares', ...writeSheets(spare, sheets.slice(0, 3)));
  return spare;
}

it('gives the same answers on both laptops', async () => {
  const spare = await setUpSpare({ isOpened: true });
  for (const [subject, ask] of Object.entries(QUESTIONS)) {
    const answer = await ask(first);
    expect(Object.keys(answer ?? {}), subject).not.toEqual([]);
    expect(await ask(spare), subject).toEqual(answer);
  }
});

it('knows an alarm before the kit is opened, and only the plan names a table in clear', async () => {
  expect(await readAlarm(await setUpSpare({ isOpened: false }))).toEqual(await readAlarm(first));
  expect(filesWith(kit, 'oarsmen')).toEqual([join(kit, 'recovery-plan.html')]);
});

it('lifts an alarm that is accepted on the spare laptop', async () => {
  const spare = await setUpSpare({ isOpened: true });
  const { accept_id: id } = z.object({ accept_id: z.string() }).parse(await readAlarm(spare));
  await runWell(spare, 'prove', '--accept', id);
  expect(await readAlarm(spare)).toEqual({});
});

it('finds the last clean backup without a kit, three nights back', async () => {
  const tested = await freshLaptop().run('prove', join(first.folder, 'nas'), '--json');
  expect(z.object({ proofs: z.array(z.unknown()) }).parse(tested.json()).proofs[0]).toMatchObject({
    evidence: { fault: 'ransomware' },
    comparison: { before: { name: `members-${dayOf(2)}.db` } },
  });
});

it("compares with the kit's reference backup after every clean backup is gone", async () => {
  for (const night of [1, 2]) rmSync(backupOf(night));
  const checked = await (await setUpSpare({ isOpened: true })).run('ready', 'shop', '--json');
  expect(checked.stdout).toContain('"fault":"ransomware"');
});
