/** Tests the engine through the renderer's API, on real data folders and without a window. */
import { cpSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { MethodName, MethodParams, MethodResult } from '../../../electron/contract/methods.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../electron/engine/base/tool/installation.ts';
import { openConsoleEngine, type ConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../../support/call-engine.ts';
import { filesWith, sealedSample } from '../../support/secret-traces.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { checkText, runbookText, writeSystem } from '../../support/system-folder.ts';

useCheapScryptStandIn();

let dataDir: string;
let engine: ConsoleEngine;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'blackstart-page-engine-'));
  engine = open([join(import.meta.dirname, '../../fixtures', 'live-lab')]);
});
afterEach(async () => {
  await engine.close();
  rmSync(dataDir, { recursive: true, force: true });
});

function open(books: string[]): ConsoleEngine {
  const { node, launcher, runbooks } = findInstallation(process.execPath);
  return openConsoleEngine({
    dataDir,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: process.env,
    runbookDirs: [runbooks, ...books],
  });
}

const call = <M extends MethodName>(method: M, params: MethodParams<M>): Promise<MethodResult<M>> =>
  callEngine(engine, method, params);

describe('a page that has just connected', () => {
  it('receives the Home data in the greeting', async () => {
    const { home } = await engine.greeting();
    expect(home?.examples.all.map(({ system }) => system)).toContain('ampora');
    expect(home).toEqual(await call('home.view', {}));
  });
});

describe('the demo', () => {
  it('is created once for concurrent requests, and reads as empty until then', async () => {
    const [first, second, readiness] = await Promise.all([
      call('run.prepare', { id: 'first-drill', mode: 'rehearsal', params: {} }),
      call('run.prepare', { id: 'first-drill', mode: 'rehearsal', params: {} }),
      call('readiness.view', { id: 'first-drill' }),
      call('home.view', {}),
    ]);
    expect(second).toEqual(first);
    expect(readiness.state).toBe('NEEDS_VERIFICATION');
    const { run } = await call('run.start', { id: 'first-drill', mode: 'rehearsal', params: {} });
    const { people } = await call('people.list', { run });
    expect(people.map(({ name }) => name)).toEqual(['Demo Approver', 'Demo Operator']);
    expect((await call('people.list', {})).people).toEqual([]);
  });

  it('needs no further start if its rehearsal is continuous', async () => {
    const { run } = await call('run.start', { id: 'first-drill', mode: 'rehearsal', params: {}, continuous: true });
    const firstStep = async () => (await call('run.view', { run })).steps[0];
    await expect.poll(async () => (await firstStep())?.state).not.toBe('pending');
    expect(await firstStep()).not.toHaveProperty('starts_line');
  });

  it('replaces sample data that would miss the RPO, unless a run is using it', async () => {
    const request = { id: 'first-drill', mode: 'rehearsal', params: {} } as const;
    const sheet = join(dataDir, 'first-drill', 'demo-shop', 'sheets', 'sheet-2.share');
    const age = (): string => {
      const twoDaysAgo = new Date(Date.now() - 48 * 3_600_000);
      utimesSync(sheet, twoDaysAgo, twoDaysAgo);
      return readFileSync(sheet, 'utf8');
    };
    await call('run.prepare', request);
    const stale = age();
    await call('run.start', request);
    const inUse = age();
    expect(inUse).not.toBe(stale);
    await call('run.prepare', request);
    expect(readFileSync(sheet, 'utf8')).toBe(inUse);
  });
});

describe('an attestation for a check', () => {
  const word = { id: 'live-lab', check: 'envelope', note: 'its seal is whole' };

  it('is accepted only from a person with the role that the runbook requires', async () => {
    await call('people.enroll', { name: 'Kim Lee', roles: ['dba'], passphrase: 'four words of a kind' });
    await call('people.enroll', { name: 'Ada Keeper', roles: ['harbour-master'], passphrase: 'four words of a kind' });
    await expect(call('readiness.attest', { ...word, by: 'Kim Lee' })).rejects.toThrow(
      'Only harbour-master can attest this check',
    );
    const { checks } = await call('readiness.attest', { ...word, by: 'Ada Keeper' });
    expect(checks.find(({ id }) => id === 'envelope')).toMatchObject({
      outcome: 'pass',
      evidence: { by: 'Ada Keeper' },
    });
  });
});

describe('a check that reports no progress', () => {
  it('is listed as running', async () => {
    await engine.close();
    const check = checkText({
      id: 'slow',
      kind: 'command',
      run: ['sleep', '60'],
      verify: [{ stdout: { equals: '' } }],
    });
    const book = runbookText('book', [{ id: 'start', kind: 'run', run: ['true'], budget: '1m' }], {}, check);
    engine = open([writeSystem(join(dataDir, 'books'), {}, { book })]);
    await call('readiness.start', { id: 'book', only: ['slow'] });
    const stages = async () => (await call('task.list', {})).tasks[0]?.stages;
    await expect.poll(stages).toMatchObject([{ id: 'slow', state: 'running' }]);
  });
});

describe('a secret entered for checks', () => {
  const KEY = 'seven grey herons at the weir';
  const book = (): string => join(dataDir, 'books');
  const give = (value = KEY): Promise<MethodResult<'readiness.secret'>> =>
    call('readiness.secret', { id: 'live-lab', secret: 'vault_key', value });

  beforeEach(async () => {
    await engine.close();
    cpSync(join(import.meta.dirname, '../../fixtures', 'live-lab'), book(), { recursive: true });
    writeFileSync(join(book(), 'canary.txt'), sealedSample(KEY));
    engine = open([book()]);
  });

  /** Runs a round of checks and returns the outcome from its last report. */
  async function round(): Promise<string | undefined> {
    const before = (await call('readiness.view', { id: 'live-lab' })).checks.find(
      ({ id }) => id === 'vault-key',
    )?.checked_at;
    const judged = new Promise<string>((resolve) =>
      engine.subscribe((event) => {
        if (event.event !== 'readiness.changed') return;
        const check = event.report.checks.find(({ id }) => id === 'vault-key');
        if (check?.checked_at !== null && check?.checked_at !== before) resolve(check?.outcome ?? '');
      }),
    );
    await call('readiness.start', { id: 'live-lab', only: ['vault-key'] });
    return judged;
  }

  it('is reused across check runs until it is cleared', async () => {
    expect(await give()).toEqual({ held: ['vault_key'] });
    expect([await round(), await round()]).toEqual(['pass', 'pass']);
    expect(await call('readiness.secrets', { id: 'live-lab' })).toEqual({ held: ['vault_key'] });
    expect(await call('readiness.secrets', { id: 'first-drill' })).toEqual({ held: [] });
    expect(await call('readiness.forget', { id: 'live-lab' })).toEqual({ held: [] });
    expect(await round()).toBe('unknown');
    expect(filesWith(dataDir, KEY)).toEqual([]);
  });

  it('is replaced by a newer one, and is cleared if that one is rejected', async () => {
    await give('another key, of another day');
    expect(await round()).toBe('fail');
    await give();
    expect(await round()).toBe('pass');
    await expect(give('short')).rejects.toMatchObject({ code: 'refused' });
    expect(await call('readiness.secrets', { id: 'live-lab' })).toEqual({ held: [] });
    await expect(call('readiness.secret', { id: 'live-lab', secret: 'nothing', value: KEY })).rejects.toMatchObject({
      code: 'not-found',
    });
  });

  it('is kept while a window is open', async () => {
    const first = engine.subscribe(() => undefined);
    const second = engine.subscribe(() => undefined);
    await give();
    first();
    expect(await call('readiness.secrets', { id: 'live-lab' })).toEqual({ held: ['vault_key'] });
    second();
    expect(await call('readiness.secrets', { id: 'live-lab' })).toEqual({ held: [] });
  });
});
