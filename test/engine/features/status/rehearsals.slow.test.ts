import { mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { showsSystemFault } from '../../../../electron/engine/recovery/run/state/coverage.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { stageRequestOf } from '../../../../electron/contract/step.ts';
import { SystemFile } from '../../../../electron/contract/system.ts';
import { DAY_MS } from '../../../../electron/contract/wording.ts';
import { findDueRehearsal, pruneUnneeded } from '../../../../electron/engine/features/nightly/nightly-snapshots.ts';
import { runbookForMode } from '../../../../electron/engine/recovery/prepare/for-mode.ts';
import { listAttempts } from '../../../../electron/engine/features/status/rehearsals.ts';
import { recordNightlyRehearsal } from '../../../../electron/engine/rebuild/nightly-rehearsals.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { sampleReading, tarOf } from '../../../support/snapshots.ts';
import { REBUILT } from '../../../support/system-row.ts';
import { sampleShop, sampleShopFiles } from '../../rebuild/sample-shop.ts';
import { RESERVE } from '../../../../electron/contract/disk-space.ts';
import { estimateSizes } from '../../../../electron/engine/rebuild/restored-sizes.ts';
import { rebuildFiles } from '../../../support/rebuild-files.ts';
import { sampleKubernetesReading } from '../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { estimateRecovery } from '../../../../electron/engine/recovery/run/rules/estimate-recovery.ts';
import { expectDurations, findRehearsedTimes } from '../../../../electron/engine/recovery/run/rules/rehearsed-times.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

useCheapScryptStandIn();

const { deployment } = await sampleShop();
const FILE = 'shop-rebuild.runbook.md';

function rebuildWith(more: Partial<SystemFile> = {}, edit = (text: string) => text, name = FILE): Runbook {
  const files = sampleShopFiles(deployment, more);
  const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(edit(files[file])));
  const { runbook, findings } = parseRunbook(read(name) ?? Buffer.alloc(0), `/shop/${name}`, read);
  return runbook ?? expect.fail(JSON.stringify(findings));
}

const fileOf = (runbook: Runbook) => ({
  path: '',
  definition: SystemFile.parse(runbook.system?.definition),
  runbooks: [runbook],
});

describe('a rehearsal', () => {
  const original = rebuildWith();

  it.each([
    ['Teapot', 'Kettle', false],
    ['/mnt/nas/shop/volume', '/mnt/usb/volume', false],
    ['- {do: verify-data', '# {do: verify-data', false],
    ['root@shop.example.com', 'root@new.example.com', true],
    ['rto: 4h', 'rto: 2h', true],
    ['Restore the volume uploads', 'Restore the uploads', true],
    ['## Hand over', '## Go live', true],
  ])('after changing "%s" to "%s" still counts: %s', (before, after, counts) => {
    const edited = rebuildWith({}, (text) => text.replace(before, after));
    expect(edited).not.toEqual(original);
    expect(edited.system?.procedure === original.system?.procedure).toBe(counts);
  });

  const nightOf = (procedure = '', seconds = 1, at = '') =>
    ({ system: 'shop', at, outcome: 'pass', seconds, coverage: { ...REBUILT, procedure } }) as const;

  it('still counts after a rebuild on another cluster, and if an earlier release recorded it', async () => {
    const namespace = (await sampleKubernetesReading()).deployment;
    const rebuildOn = (context: string, paused: string[] = []): Runbook => {
      const cluster = { kubernetes: context, namespace: 'shop' };
      const places = { cluster, books: { postgres: 'books', host: `db.${context}.example.com` } };
      const snapshot = { kubernetes: 'shop', on: 'cluster', paused };
      const files = rebuildFiles(namespace, { system: 'shop', places, snapshot }, []);
      const read = (file: string): Buffer => Buffer.from(files[file] ?? '');
      const { runbook, findings } = parseRunbook(read(FILE), `/shop/${FILE}`, read);
      return runbook ?? expect.fail(JSON.stringify(findings));
    };
    const resultOf = (recorded: string | undefined, runbook: Runbook) =>
      listAttempts([], [nightOf(recorded)], true, [runbook])[0]?.result;
    const before = rebuildOn('prod');
    expect(resultOf(before.system?.procedure, rebuildOn('spare'))).toBe('passed');
    expect(resultOf(before.system?.procedure, rebuildOn('spare', ['cronjob/report']))).toBe('outdated');
    expect(resultOf(before.system?.addressed_procedure, before)).toBe('passed');
  });

  it('gives the estimate of a recovery, also through a kit, unless its procedure has changed', () => {
    const own = original.system?.procedure;
    const other = nightOf('other', 5, '2026-03-03');
    const latest = { ...nightOf(own, 900, '2026-03-02'), step_ms: { 'restore-db': 180_000, start: 120_000 } };
    const kit = [{ system: 'shop', time: latest.coverage, rebuild_ms: { start: 420_000 } }];
    const minutesOf = (known: Partial<Parameters<typeof findRehearsedTimes>[1]>, uploadMs = 0): number => {
      const history = { runs: [], stepsOf: () => ({}), nightly: [], kit: [], ...known };
      const ofOtherSystem = Object.fromEntries(original.steps.map(({ sha256 }) => [sha256, 36e6]));
      const measured = expectDurations(original, ofOtherSystem, findRehearsedTimes(original, history), uploadMs);
      const root = { runbook: original, folder: '', params: {}, open: [] };
      return Math.round((estimateRecovery({ format: 1, root, calls: {}, measured }, 'live')?.restored ?? 0) / 60_000);
    };
    expect(minutesOf({ nightly: [nightOf(own, 90, '2026-03-01'), latest, other], kit })).toBe(5);
    expect(minutesOf({ nightly: [latest] }, 600_000)).toBe(15);
    expect(minutesOf({ nightly: [nightOf(own, 120)] })).toBe(2);
    expect(minutesOf({ kit })).toBe(7);
    expect(minutesOf({ nightly: [other] })).toBe(minutesOf({}));
    expect(minutesOf({})).toBeLessThan(60);
  });

  it('still counts after a rebuild has moved its health check to the new address', () => {
    const procedureOf = (http: string) => rebuildWith({ works: { http, contains: 'Teapot' } }).system?.procedure;
    expect(procedureOf('http://192.0.2.1:8080/a')).toBe(procedureOf('http://192.0.2.2:8080/a'));
    expect(procedureOf('http://192.0.2.1:8080/a')).not.toBe(procedureOf('http://192.0.2.1:8080/b'));
  });

  it('no longer counts with other dependencies, unless an earlier release recorded none', () => {
    const runbook = rebuildWith({ depends_on: ['store', 'edge'] });
    const { procedure = '', definition } = runbookForMode(runbook, 'rehearsal', []).system ?? {};
    const results = [{ depends_on: definition?.depends_on?.toReversed() ?? [] }, { depends_on: ['edge'] }, {}].flatMap(
      (recorded) => {
        const coverage = { ...REBUILT, procedure, ...recorded };
        return listAttempts([], [{ system: 'shop', at: '', outcome: 'pass', seconds: 1, coverage }], true, [runbook]);
      },
    );
    expect(results.map(({ result }) => result)).toEqual(['passed', 'outdated', 'passed']);
  });

  it.each(['live', 'rehearsal'] as const)('has the same procedure in a %s run', (mode) => {
    expect(runbookForMode(original, mode, []).system?.procedure).toBe(original.system?.procedure ?? expect.fail());
  });

  it.each([
    [{ http: 'https://shop.example.com/products/Teapot', contains: 'Teapot' }, 'content'],
    [{ http: 'https://shop.example.com/search?q=Storm+lantern', contains: 'Storm lantern' }, 'status'],
    [{ http: 'https://shop.example.com/', contains: 'example.com' }, 'status'],
    [{ http: 'https://shop.example.com/', contains: 'Welcome', unverified: true }, 'status'],
  ])('with the health check %j verifies the %s', (works, verifies) => {
    expect(rebuildWith({ works }).steps.flatMap((step) => step.health_check ?? [])).toEqual([verifies]);
  });

  it.each([
    ['check-target', false, false],
    ['restore-db', false, false],
    ['restore-db', true, true],
    ['start', false, true],
  ])('that fails at %s (backup was read: %s) blames the system: %s', (id, isRead, blames) => {
    const { block } = original.steps.find((step) => step.id === id) ?? expect.fail(id);
    const captures = isRead ? { [`${stageRequestOf(block)?.prefix ?? ''}_copy`]: 'db.dump' } : {};
    const end = { state: 'failed', attempts: 1, missing: [], stopped: false, rowsDone: [], fault: null } as const;
    const step = { ...end, captures, exitCodes: [1], isLinkLost: false, plan: { block } };
    expect(showsSystemFault(step)).toBe(blames);
    expect(showsSystemFault({ ...step, isLinkLost: true })).toBe(false);
    // No command has failed, so the store has.
    expect(showsSystemFault({ ...step, exitCodes: [] })).toBe(id === 'start');
  });

  it.each([true, false])('keeps other runbooks off a sandbox server if rebuild_only is %s', (isOnly) => {
    const more = { rehearsal: { places: { server: { ssh: 'root@spare.example.com' } }, rebuild_only: isOnly } };
    const stepsOf = (file: string): string =>
      JSON.stringify(runbookForMode(rebuildWith(more, undefined, file), 'rehearsal', []).steps);
    expect(stepsOf(FILE).includes('spare.example.com')).toBe(true);
    expect(stepsOf('shop-restore.runbook.md').includes('spare.example.com')).toBe(!isOnly);
  });

  it('needs space for the staged data of parallel steps, and for a dump of several databases once', () => {
    const step = original.steps.find(({ id }) => id === 'restore-db') ?? expect.fail();
    const request = stageRequestOf(step.block) ?? expect.fail();
    const saved: Record<string, 'laptop' | 'target'> = { a: 'laptop', c: 'target' };
    const restore = (id: string, ...needs: string[]) => {
      const actions = [
        { title: id, stage: { ...request, backup: { ...request.backup, database: id }, saves_dump: saved[id] } },
      ];
      const at = { ...(step.block.at ?? expect.fail()), name: id };
      return { ...step, id, needs, block: { ...step.block, at, actions } };
    };
    const evidence = { restore_sizes: [{ into: request.into, only: '', sent: 30, restored: 90, staged: 1000 }] };
    const runbook = { ...original, steps: [restore('a'), restore('b', 'a'), restore('c')] };
    const checks = original.checks.map(({ id }) => ({ id, evidence }));
    const { sent, data, laptop } = estimateSizes(
      { runbook, checks, snapshot: null },
      { stored: 0, unpacked: 0, sent: 0 },
    );
    expect([sent, data, laptop - RESERVE]).toEqual([0, 100, 2110]);
  });

  it('is repeated by the nightly run after a health check change, and a week before it expires', async () => {
    const shop = new CheckedSystem();
    const { id } = await shop.snapshot(await sampleReading());
    const coverage = { ...REBUILT, snapshot: id, procedure: original.system?.procedure ?? expect.fail('no procedure') };
    recordNightlyRehearsal(shop.folder.journal, { system: 'shop', outcome: 'pass', coverage, seconds: 9 });
    const isDue = (runbook: Runbook): boolean => findDueRehearsal(shop.folder, fileOf(runbook)) !== null;
    expect([original, rebuildWith({}, (text) => text.replace('Teapot', 'Kettle'))].map(isDue)).toEqual([false, true]);
    shop.aheadMs = 85 * DAY_MS;
    expect(isDue(original)).toBe(true);
  });
});

it('removes no snapshot until the backups have passed their test and are not suspect', async () => {
  const shop = new CheckedSystem();
  const places = { media: { folder: '/srv/shop/media', on: 'server' } };
  shop.define({ places, backups: { media: { at: `${shop.backups}/media.tar` } } }, { media: 'media' });
  const archive = await tarOf({ 'a.txt': 'Teapot' });
  shop.backUp('media.tar', hoursAgo(1), (path) => writeFileSync(path, archive));
  for (const hours of [48, 24])
    await shop.snapshot(await sampleReading({ secrets: { APP_KEY: `key ${hours}` } }), hoursAgo(hours));
  await pruneUnneeded(shop.folder, fileOf(shop.runbook));
  expect(shop.store.ids('shop')).toHaveLength(2);
  await shop.run(['backup-media']);
  const sign = { system: 'wiki', backup: 'pages', text: '', accept_id: null, last_clean_at: null, until: null };
  const suspicions = () => new Map([['shop', [{ ...sign, first_sign_at: '2026-01-01T00:00:00Z' }]]]);
  await pruneUnneeded({ ...shop.folder, suspicions }, fileOf(shop.runbook));
  expect(shop.store.ids('shop')).toHaveLength(2);
  await pruneUnneeded(shop.folder, fileOf(shop.runbook));
  expect(shop.store.ids('shop')).toHaveLength(1);
});

it('keeps the snapshot of a weekly backup if the system restores from last/', async () => {
  const shop = new CheckedSystem();
  const places = { media: { folder: '/srv/shop/media', on: 'server' } };
  shop.define({ places, backups: { media: { at: `${shop.backups}/last/media-*.tar` } } }, { media: 'media' });
  for (const [tier, hours] of Object.entries({ last: 1, weekly: 36 })) {
    const archive = await tarOf({ 'a.txt': tier });
    const name = `${tier}/media-${Math.floor(hoursAgo(hours) / 1000)}.tar`;
    mkdirSync(`${shop.backups}/${tier}`);
    shop.backUp(name, hoursAgo(hours), (path) => writeFileSync(path, archive));
  }
  for (const hours of [72, 48, 24])
    await shop.snapshot(await sampleReading({ secrets: { APP_KEY: `key ${hours}` } }), hoursAgo(hours));
  await shop.run(['backup-media']);
  await pruneUnneeded(shop.folder, fileOf(shop.runbook));
  expect(shop.store.ids('shop')).toHaveLength(2);
});
