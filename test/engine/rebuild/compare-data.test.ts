import { expect, it } from 'vitest';
import type { DataItem } from '../../../electron/contract/snapshot.ts';
import { DAY_MS, iso } from '../../../electron/contract/wording.ts';
import {
  type MeasuredFiles,
  type MeasuredTree,
  unmeasuredFiles,
} from '../../../electron/engine/comparison/files/measured.ts';
import { NOTHING_MEASURED } from '../../../electron/engine/comparison/measurement.ts';
import { compareData } from '../../../electron/engine/rebuild/compare-data.ts';
import { sampleShop } from './sample-shop.ts';
import type { MeasuredDatabase } from '../../../electron/engine/comparison/databases/measured.ts';

const ITEM = 'volume:uploads';
const BACKUP_AT = Date.parse('2026-09-22T02:00:00Z');
const WRITTEN_AT = BACKUP_AT - 9 * DAY_MS;
const ALL = ['lease.pdf', 'photo.png'];
const FEWER = ['photo.png'];

const shop = (await sampleShop()).deployment;
const data: DataItem[] = shop.data.filter(({ id }) => id === ITEM);
const deployment = { ...shop, data };

function treeOf(paths: string[]): MeasuredTree {
  const facts = { size: 10, mtime: WRITTEN_AT, ctime: WRITTEN_AT, since: WRITTEN_AT, uid: 0, gid: 0, mode: 0o755 };
  const files = paths.map((path, index) => ({ ...facts, path, type: 'file' as const, size: paths.length - index }));
  const named = [{ ...facts, path: '', type: 'folder' as const }, ...files];
  const totals = { files: files.length, bytes: files.reduce((sum, { size }) => sum + size, 0) };
  return {
    kind: 'tree',
    item: ITEM,
    at: BACKUP_AT + DAY_MS,
    ...totals,
    named,
    groups: [],
    thinning: 1,
    caches: [],
    key_id: '',
  };
}

function backupOf(paths: string[]): MeasuredFiles {
  return [{ ...treeOf(paths), at: BACKUP_AT, backup: { started: BACKUP_AT, separate: [] } }];
}

/** @param backup Null if no step restores the volume. */
function compare(backup: MeasuredFiles | null, rebuilt: string[], excluded: string[] = []) {
  const measurement = { ...NOTHING_MEASURED, files: [treeOf(ALL)] };
  const baseline = {
    system: 'shop',
    snapshot: '',
    measured_at: iso(BACKUP_AT + DAY_MS),
    key: Buffer.alloc(32),
    measurement,
  };
  const { rows, uncompared } = compareData({
    targets: backup === null ? [] : [{ kind: 'volume', name: 'uploads' }],
    restores:
      backup === null ? [] : [{ items: [ITEM], files: backup, databases: [], period: null, made_ms: BACKUP_AT }],
    selected: { baseline, history: [] },
    rebuilt: { files: [treeOf(rebuilt)], databases: [] },
    occasion: { reference: 'production', subject: 'rehearsal', deployment, excluded, paused: [], addresses: new Map() },
  });
  return {
    differences: rows.filter(({ result }) => result === 'different').map(({ found }) => found),
    ofVolume: rows.filter(({ item }) => item === 'Volume uploads').map(({ result }) => result),
    uncompared,
  };
}

it('gives a sound volume one row', () => {
  expect(compare(backupOf(ALL), ALL)).toEqual({ differences: [], ofVolume: ['matches'], uncompared: [] });
});

it.each([
  ['the backup', FEWER, 'Missing: not in the backup'],
  ['the restore', ALL, 'Missing: in the backup, but not on the rebuilt system'],
])('names a file that %s lost once, and does not call its volume a match', (_, inBackup, text) => {
  expect(compare(backupOf(inBackup), FEWER)).toEqual({ differences: [text], ofVolume: [], uncompared: [] });
});

it('does not count a volume as compared if its backup was not measured', () => {
  const result = compare([unmeasuredFiles(ITEM, 'It was restored manually.')], ALL);
  expect(result).toEqual({ differences: [], ofVolume: ['not-compared'], uncompared: ['files'] });
});

it('reports a volume that no step restores, unless it is excluded', () => {
  expect(compare(null, []).differences).toEqual(['Missing: not in the backup']);
  expect(compare(null, [], [ITEM]).differences).toEqual([]);
});

it("compares an operator's database that a person has restored with production", () => {
  const servers = shop.database_servers.map((server) => ({ ...server, placement: 'operator' as const }));
  const item = shop.data.find(({ kind }) => kind === 'database') ?? expect.fail();
  const operated = { ...shop, database_servers: servers, data: [item] };
  const tables = [{ name: 'orders', rows: null }];
  const database: MeasuredDatabase = {
    kind: 'database',
    item: item.id,
    name: item.name,
    engine: 'postgres',
    at: BACKUP_AT,
    tables,
  };
  const measurement = { ...NOTHING_MEASURED, databases: [database] };
  const baseline = { system: 'shop', snapshot: '', measured_at: iso(BACKUP_AT), key: Buffer.alloc(32), measurement };
  const differs = (databases: MeasuredDatabase[]): boolean =>
    compareData({
      targets: [],
      restores: [],
      selected: { baseline, history: [] },
      rebuilt: { files: [], databases },
      occasion: {
        reference: 'production',
        subject: 'live',
        deployment: operated,
        excluded: [],
        paused: [],
        addresses: new Map(),
      },
    }).rows.some(({ result }) => result === 'different');
  expect(differs([database])).toBe(false);
  expect(differs([{ ...database, tables: [] }])).toBe(true);
});
