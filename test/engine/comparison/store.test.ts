import { copyFileSync, mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { DAY_MS, HOUR_MS } from '../../../electron/contract/wording.ts';
import { BASELINE_LIMITS, decodeBaseline, encodeBaseline } from '../../../electron/engine/comparison/baseline.ts';
import { findUnneededBaselines, listBaselines } from '../../../electron/engine/comparison/catalog.ts';
import { FILE_LIMITS } from '../../../electron/engine/comparison/files/measured.ts';
import { BaselineStore } from '../../../electron/engine/comparison/store.ts';
import { SAMPLE_SNAPSHOT, sampleBaseline } from '../../support/baselines.ts';

const UPGRADED = '20261120T020000Z-ffffffff';
const night = (number: number): number => Date.parse('2026-11-01T03:00:00Z') + number * DAY_MS;

describe('the baseline store', () => {
  let dataDir: string;
  let store: BaselineStore;
  beforeEach(() => {
    dataDir = mkdtempSync(join(tmpdir(), 'bs-baselines-'));
    store = new BaselineStore(dataDir);
  });
  afterEach(() => rmSync(dataDir, { recursive: true }));
  const pathOf = (index: number): string => listBaselines(dataDir, 'shop').at(index)?.path ?? '';

  it('keeps names as they are, in a private file', () => {
    const baseline = sampleBaseline(night(0), {}, '/app/<b>"$(id)"\n\u001B[2J\u202E../Å');
    store.save(baseline);
    expect(store.latest('shop')).toEqual(baseline);
    expect(statSync(pathOf(0)).mode & 0o777).toBe(0o600);
  });

  it("takes the latest snapshot's baseline as the latest, whatever the clock showed", () => {
    const upgraded = sampleBaseline(night(2), { snapshot: UPGRADED });
    for (const baseline of [sampleBaseline(night(400)), upgraded]) store.save(baseline);
    expect(store.latest('shop')).toEqual(upgraded);
  });

  it('prefers the baseline that follows a restore point to a nearer one before it', () => {
    for (const number of [0, 1, 9]) store.save(sampleBaseline(night(number)));
    expect(store.around('shop', night(0) + HOUR_MS)?.baseline).toEqual(sampleBaseline(night(1)));
    expect(store.around('shop', night(2))?.baseline).toEqual(sampleBaseline(night(1)));
  });

  it('selects within one snapshot, and leaves neighbours with another key out of the history', () => {
    const upgraded = sampleBaseline(night(2), { snapshot: UPGRADED });
    store.save(sampleBaseline(night(0), { key: Buffer.alloc(32, 2) }));
    store.save(sampleBaseline(night(1)));
    store.save(upgraded);
    expect(store.around('shop', night(2), SAMPLE_SNAPSHOT)).toEqual({
      baseline: sampleBaseline(night(1)),
      history: [upgraded.measurement],
    });
  });

  it.each<[string, (path: string) => void]>([
    ['is truncated', (path) => truncateSync(path, 60)],
    ['exceeds the size limit', (path) => truncateSync(path, BASELINE_LIMITS.storedBytes + 1)],
    ['is a renamed older one', (path) => copyFileSync(pathOf(0), path)],
    [
      'belongs to another system',
      (path) => writeFileSync(path, encodeBaseline(sampleBaseline(night(2), { system: 'wiki' }))),
    ],
  ])('skips a file that %s', (_, spoil) => {
    for (const number of [0, 1, 2]) store.save(sampleBaseline(night(number)));
    spoil(pathOf(-1));
    expect(store.latest('shop')).toEqual(sampleBaseline(night(1)));
  });

  it('refuses a measurement over a limit, and stores nothing', () => {
    const baseline = sampleBaseline(night(0), {}, 'x'.repeat(FILE_LIMITS.path + 1));
    expect(() => store.save(baseline)).toThrow(expect.objectContaining({ code: 'refused' }));
    expect(listBaselines(dataDir, 'shop')).toEqual([]);
  });
});

it('does not decompress a baseline beyond its limit', () => {
  const json = gunzipSync(encodeBaseline(sampleBaseline(night(0))));
  const megabyte = gzipSync(Buffer.alloc(1_000_000, ' '));
  const padded = (length: number): Buffer => Buffer.concat([gzipSync(json), ...Array.from({ length }, () => megabyte)]);
  expect(decodeBaseline(padded(1))).toEqual(sampleBaseline(night(0)));
  expect(decodeBaseline(padded(BASELINE_LIMITS.jsonBytes / 1_000_000))).toBeNull();
});

it('keeps two weeks of nights, a year of months, and the last baseline of each stored snapshot', () => {
  const all = Array.from({ length: 800 }, (_, number) => ({
    name: `${number}`,
    path: '',
    measuredMs: night(number),
    snapshot: number <= 20 ? SAMPLE_SNAPSHOT : UPGRADED,
  }));
  const keptWith = (snapshots: string[]): number[] => {
    const unneeded = new Set(findUnneededBaselines(all, snapshots));
    return all.flatMap((baseline, number) => (unneeded.has(baseline) ? [] : number));
  };
  const kept = keptWith([UPGRADED]);
  expect(kept.slice(-14)).toEqual(Array.from({ length: 14 }, (_, index) => 786 + index));
  expect(kept.length).toBeLessThanOrEqual(14 + 11);
  expect(kept[0]).toBeLessThan(800 - 300);
  expect(keptWith([SAMPLE_SNAPSHOT, UPGRADED])).toEqual([20, ...kept]);
});
