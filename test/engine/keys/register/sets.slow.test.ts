/** Tests adding, changing and removing backups from the window, with the same events and messages as the CLI. */
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EngineError } from '../../../../electron/contract/errors.ts';
import { KEY_ACTIONS } from '../../../../electron/contract/share-sheets.ts';
import type { MethodName, MethodParams, MethodResult } from '../../../../electron/contract/methods.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../../electron/engine/base/tool/installation.ts';
import { openConsoleEngine, type ConsoleEngine } from '../../../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../../../support/call-engine.ts';
import { blackstart } from '../../../integration/command-line.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const BY = 'Kim Lee';
const WRONG = 'kind: openssl-enc\nmagic: gzip\ncypher: x\n';
let folder: string;
let engine: ConsoleEngine;

function open(): ConsoleEngine {
  const { node, launcher } = findInstallation(process.execPath);
  return openConsoleEngine({
    dataDir: join(folder, 'data'),
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: process.env,
    runbookDirs: [],
  });
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'blackstart-sets-'));
  engine = open();
  await call('escrow.enroll', {
    key: 'door',
    scheme: 'passphrase',
    threshold: 1,
    total: 1,
    shares: [{ label: 'k', bytes: new TextEncoder().encode('seven grey herons') }],
    as: 'new',
    by: BY,
  });
});
afterEach(async () => {
  await engine.close();
  rmSync(folder, { recursive: true, force: true });
});

const call = <M extends MethodName>(method: M, params: MethodParams<M>): Promise<MethodResult<M>> =>
  callEngine(engine, method, params);

function file(name: string, day: string): string {
  const path = join(folder, name);
  writeFileSync(path, name);
  utimesSync(path, new Date(day), new Date(day));
  return path;
}

const set = (change: Partial<MethodParams<'escrow.set'>> = {}) =>
  call('escrow.set', {
    key: 'door',
    set: 'daily',
    answer: 'kind: openssl-enc\nmagic: gzip\n',
    samples: join(folder, '*.enc'),
    oldest: null,
    newest: null,
    by: BY,
    ...change,
  });

describe('choosing a key in the window', () => {
  const choose = (key: string, secret: string) =>
    call('sheets.choose-key', { key, as: 'new', from: { given: Buffer.from(secret) }, backups: null, is_unused: true });

  it.each([
    ['Schlüssel', expect.stringContaining('not printable ASCII')],
    ['two  spaces', expect.stringContaining('repeated space')],
    ['x'.repeat(129), expect.stringContaining('longer than 128 bytes')],
    ['plain $ words', null],
  ])('says before printing why %j needs longer sheets', async (secret, wrapping) => {
    expect((await choose('gate', secret)).chosen).toMatchObject({ wrapping });
  });

  it('names controls instead of flags', async () => {
    await expect(choose('door', 'x')).rejects.toMatchObject({ hint: expect.stringContaining(KEY_ACTIONS.rotate) });
  });
});

describe('a backup', () => {
  it('is created, updated, and removed with all its results', async () => {
    expect((await set()).keys[0]?.sets).toMatchObject([
      { id: 'daily', title: 'daily', definition: { samples: join(folder, '*.enc'), oldest: null } },
    ]);
    const changed = await set({ title: 'Daily dumps', oldest: '/a', newest: '/b', samples: null });
    expect(changed.keys[0]?.sets).toMatchObject([{ id: 'daily', title: 'Daily dumps', oldest: '/a', newest: '/b' }]);
    const answer = changed.keys[0]?.sets[0]?.definition?.answer ?? '';
    expect(answer).toContain('magic: gzip');
    expect((await set({ answer })).keys[0]?.sets[0]?.definition?.answer).toBe(answer); // The displayed definition round-trips unchanged.
    expect(
      (await call('escrow.set-remove', { key: 'door', set: 'daily', reason: 'gone', by: BY })).keys[0],
    ).toMatchObject({ sets: [], matrix: [] });
    await engine.close();
    engine = open();
    expect((await call('escrow.view', {})).keys[0]?.sets).toEqual([]);
  });

  it('is rejected with the same messages as on the command line', async () => {
    await engine.close();
    const answer = join(folder, 'a.yaml');
    const good = join(folder, 'b.yaml');
    writeFileSync(answer, WRONG);
    writeFileSync(good, 'kind: age\n');
    const said = async (...argv: string[]) =>
      (
        await blackstart(['keys', 'backup-set', '--key', 'door', ...argv, '--data-dir', join(folder, 'data')], {
          cwd: folder,
          env: { PATH: process.env['PATH'] ?? '' },
        })
      ).stderr;
    const words = {
      unknown: await said('--set', 'daily', '--canary', answer, '--samples', 'x'),
      none: await said('--set', 'daily', '--canary', good),
      id: await said('--set', 'a b', '--canary', good, '--samples', 'x'),
      gone: await said('--set', 'weekly', '--remove', '--reason', 'x'),
    };
    engine = open();
    const asked: [() => Promise<unknown>, string][] = [
      [() => set({ answer: WRONG }), words.unknown],
      [() => set({ answer: 'kind: age', samples: null }), words.none],
      [() => set({ set: 'a b' }), words.id],
      [() => call('escrow.set-remove', { key: 'door', set: 'weekly', reason: 'x', by: BY }), words.gone],
    ];
    for (const [ask, stderr] of asked) {
      const thrown = await ask().then(
        () => null,
        (error: unknown) => error,
      );
      expect(thrown).toBeInstanceOf(EngineError);
      expect(stderr).toContain(thrown instanceof Error ? thrown.message : '');
    }
    expect(words.unknown).toContain('Line 3');
    await expect(set({ samples: 'here/*.enc' })).rejects.toThrow('is not an absolute path');
  });

  it('shows its current samples: the oldest and latest match, unless a file is named', async () => {
    const first = file('b.enc', '2026-01-01');
    file('a.enc', '2026-02-01');
    const last = file('c.enc', '2026-03-01');
    file('a.enc.sha256', '2025-01-01');
    mkdirSync(join(folder, 'z.enc'));
    const asked = { samples: join(folder, '*.enc*'), oldest: null, newest: null, has_answer: true };
    expect(await call('escrow.samples', asked)).toMatchObject({
      backups: [
        { copies: 3, oldest: { at: first, size: 5, made_at: '2026-01-01T00:00:00.000Z' }, newest: { at: last } },
      ],
      obstacles: [],
    });
    expect(await call('escrow.samples', { ...asked, newest: join(folder, 'none') })).toMatchObject({
      backups: [{ oldest: { at: first } }],
      obstacles: [expect.stringContaining(`No backup found at ${join(folder, 'none')}`)],
    });
  });
});
