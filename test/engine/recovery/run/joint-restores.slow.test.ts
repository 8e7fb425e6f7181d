/** Tests that a live recovery replaces no data unless all its backups are intact, and are the ones that it selected. */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RunCommand } from '../../../../electron/contract/run.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { incidentReportText } from '../../../../electron/engine/features/after-incident/export-report.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { gzipSync } from 'node:zlib';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';
import { createRedactor } from '../../../../electron/engine/base/secrets/create-redactor.ts';

useCheapScryptStandIn();

const NAMES = ['pages', 'media'];
const MADE = new Date('2026-03-01T02:00:00Z');
const reason = 'A test';
const start = (step: string): RunCommand => ({ do: 'start', step, typed_id: step });

/** @param isDump Makes `media` a database with an encrypted dump. Its step never starts, so it needs no server. */
function prepare(isParallel = false, isDump = false) {
  const folder = mkdtempSync(join(tmpdir(), 'bs-joint-'));
  const at = (...names: string[]): string => join(folder, ...names);
  const backUp = (name: string, text: string, made = MADE): void => {
    writeFileSync(at('source', 'file.txt'), text);
    execFileSync('tar', ['-cf', at(`${name}.tar`), '-C', at('source'), '.']);
    utimesSync(at(`${name}.tar`), made, made);
  };
  mkdirSync(at('source'));
  for (const name of NAMES) {
    backUp(name, 'saved');
    mkdirSync(at("shop's data", name), { recursive: true });
    writeFileSync(at("shop's data", name, 'file.txt'), 'live');
  }
  const system = {
    targets: { rto: '2h', rpo: '3650d' },
    backups: Object.fromEntries(NAMES.map((name) => [name, { at: at(`${name}.tar`) }])),
    places: Object.fromEntries(NAMES.map((name) => [name, { folder: at("shop's data", name) }])),
  };
  const withDump = {
    ...system,
    secrets: { dump_key: { sources: ['prompt'] } },
    backups: { ...system.backups, media: { at: at('media.sql.gz.enc'), key: 'dump_key' } },
    places: { ...system.places, media: { postgres: 'media' } },
  };
  const lanes = isParallel ? { needs: [] } : {};
  const steps = [
    ...NAMES.map((id) => ({ id, kind: 'restore', backup: id, on: id, point_of_no_return: true, ...lanes })),
    { id: 'open', kind: 'manual', confirm: 'It is open.', budget: '1m', ...(isParallel ? { needs: NAMES } : {}) },
  ];
  writeSystem(at('shop'), isDump ? withDump : system, { book: runbookText('book', steps) });
  const data = openDataFolder({
    dataDir: at('data'),
    runbookDirs: [at('shop')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { ...process.env, HOME: folder },
  });
  onTestFinished(async () => {
    await data.close();
    rmSync(folder, { recursive: true, force: true });
  });
  const begin = async () => {
    const { id: operator } = await data.people.enroll({
      name: 'Olga',
      roles: ['operator'],
      passphrase: 'olga olga olga',
    });
    const reasons = { acknowledge_unsigned: reason, proceed_not_ready: reason, outage_at: '2026-03-03T02:00:00Z' };
    const { id } = await data.runs.start({ id: 'book', mode: 'live', params: {}, operator, ...reasons }, 'auto');
    const view = () => data.runs.view(id);
    const send = async (...commands: RunCommand[]): Promise<string[]> => {
      await Promise.all(commands.map((command) => data.runs.executeCommand(id, command)));
      await data.runs.live(id)?.whenIdle();
      return view().steps.map(({ state }) => state);
    };
    const resume = async (): Promise<void> => {
      await data.runs.live(id)?.park('waiting', reason);
      await data.runs.resume(id, { pace: 'auto', operator });
    };
    const startAll = () => send(...(isParallel ? NAMES : ['pages']).map(start));
    return { id, view, send, resume, startAll };
  };
  const live = (): string[] => NAMES.map((name) => readFileSync(at("shop's data", name, 'file.txt'), 'utf8'));
  return { at, data, backUp, begin, live };
}

describe.each([
  ['serial', false],
  ['parallel', true],
])('%s restores with a truncated archive', (_, isParallel) => {
  async function fail() {
    const shop = prepare(isParallel);
    truncateSync(shop.at('media.tar'), 1026);
    const run = await shop.begin();
    expect(await run.startAll()).toEqual(['pending', 'failed', 'pending']);
    expect(shop.live()).toEqual(['live', 'live']);
    expect(readdirSync(shop.at("shop's data"))).toEqual(NAMES.toSorted());
    return { ...shop, ...run };
  }

  it('replace nothing until it is repaired, also after a resume', async () => {
    const { resume, send, backUp, live } = await fail();
    await resume();
    expect(await send({ do: 'retry', step: 'media', reason })).toEqual(['pending', 'failed', 'pending']);
    expect(live()).toEqual(['live', 'live']);
    backUp('media', 'repaired');
    await send({ do: 'retry', step: 'media', reason });
    if (!isParallel) await send(start('media'));
    expect(live()).toEqual(['saved', 'repaired']);
  });

  it('continue in order if it is skipped, and say after an abort how to put the data back', async () => {
    const { data, id, send, view, live } = await fail();
    await data.runs.executeCommand(id, { do: 'skip', step: 'media', reason });
    expect(view().steps.at(-1)?.state).toBe('pending');
    expect(await send()).toEqual(['succeeded', 'skipped', 'waiting']);
    expect(live()).toEqual(['saved', 'live']);
    await send({ do: 'abort', reason });
    execFileSync('sh', ['-c', view().put_back?.[0]?.split(' run: ')[1] ?? 'false']);
    expect(live()).toEqual(['live', 'live']);
  });
});

it.each([
  ['a later time', new Date('2026-03-02T02:00:00Z')],
  ['the same size and time', MADE],
])('asks before it restores a backup that was overwritten with %s, and does not call it verified', async (_, made) => {
  const { data, begin, backUp, live } = prepare();
  await data.readiness.check(data.library.find('book').runbook, {
    fill: (block) => block,
    secrets: createSecretStore,
    redactor: createRedactor([]),
  });
  const { send, startAll, resume, view } = await begin();
  expect(view().copies.map(({ standing }) => standing)).toEqual(['proven', 'proven']);
  backUp('pages', 'other', made);
  await resume();
  expect(await startAll()).toEqual(['failed', 'pending', 'pending']);
  expect(view().steps[0]?.reason).toContain('pages.tar has changed');
  expect(live()).toEqual(['live', 'live']);
  await send({ do: 'retry', step: 'pages', reason });
  await send(start('media'));
  await send({ do: 'confirm', step: 'open' });
  expect(live()).toEqual(['other', 'saved']);
  const report = await incidentReportText(data, 'last', 'html');
  expect(report).toMatch(/For pages, [^.]+\. It had not been tested before the restore/u);
  expect(report).toMatch(/For media, [^.]+\. It had been verified/u);
});

it.each([
  ['an intact', undefined, ['succeeded', 'waiting', 'pending']],
  ['a truncated', -20, ['pending', 'failed', 'pending']],
])('asks for the key of %s dump, and reads it before it replaces the files', async (_, end, states) => {
  const { at, begin } = prepare(false, true);
  const table = 'CREATE TABLE public.t (id integer);\nCOPY public.t (id) FROM stdin;\n1\n\\.\n';
  const dump = `--\n-- PostgreSQL database dump\n--\n\n${table}\n--\n-- PostgreSQL database dump complete\n--\n\n`;
  const encrypt = ['enc', '-aes-256-cbc', '-pbkdf2', '-pass', 'pass:a-long-dump-key', '-out', at('media.sql.gz.enc')];
  execFileSync('openssl', encrypt, { input: gzipSync(dump).subarray(0, end) });
  const { send, startAll, view } = await begin();
  expect(await startAll()).toEqual(['pending', 'waiting', 'pending']);
  expect(await send({ do: 'secret', step: 'media', value: 'a-long-dump-key' }), view().steps[1]?.reason).toEqual(
    states,
  );
});
