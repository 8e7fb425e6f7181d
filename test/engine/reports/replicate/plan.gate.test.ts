import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import {
  deviceFolder,
  prefixFolder,
  parseSegmentKey,
  segmentKey,
} from '../../../../electron/engine/reports/replicate/layout.ts';
import { computeDigests, planCopy } from '../../../../electron/engine/reports/replicate/plan.ts';

let folder: string;
let journal: Journal;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'bs-plan-'));
  journal = openJournal({ dataDir: folder, clock: systemClock() });
  for (let index = 0; index < 40; index += 1)
    journal.append({ type: 'test.entry', run: null, actor: 'engine', data: { index, text: 'x'.repeat(index * 20) } });
});
afterEach(() => {
  journal.close();
  rmSync(folder, { recursive: true, force: true });
});

describe('the replication plan', () => {
  it('covers every entry once, wherever earlier uploads were interrupted', async () => {
    const { size } = journal.head;
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: 1, max: size }), { maxLength: 6 }), (cuts) => {
        let stored: string[] = [];
        for (const to of [...cuts.sort((a, b) => a - b), size]) {
          const { groups, conflicts } = planCopy(journal, folder, to, stored);
          expect(conflicts).toEqual([]);
          stored = groups.flat().map(({ key }) => key);
        }
        const segments = stored.flatMap((key) => parseSegmentKey(key) ?? []);
        const covered = segments.flatMap(({ from, to }) =>
          Array.from({ length: to - from + 1 }, (_, index) => from + index),
        );
        expect(covered.sort((a, b) => a - b)).toEqual(Array.from({ length: size }, (_, index) => index + 1));
      }),
      { numRuns: 25 },
    );
  });

  it('names each object by its content', async () => {
    for (const object of planCopy(journal, folder, journal.head.size, []).groups.flat()) {
      const { sha256 } = await computeDigests(object);
      expect(object.sha256).toBe(sha256);
      const segment = parseSegmentKey(object.key);
      if (segment !== null) expect(segment.sha256).toBe(sha256);
    }
  });

  it('splits anything over 1 GiB into ordered parts', async () => {
    const { sha256, size } = journal.blobs.put(randomBytes(100));
    journal.append({ type: 'test.output', run: null, actor: 'engine', data: { output: { sha256, size } } });
    truncateSync(journal.blobs.path(sha256), 2.5 * 2 ** 30); // A sparse file is enough, since only the size is used.
    const parts = planCopy(journal, folder, journal.head.size, [])
      .groups.flat()
      .filter(({ key }) => key.includes('.part-'));
    expect(parts.map(({ key, size: bytes }) => [key.slice(-18), bytes])).toEqual([
      ['.part-0001-of-0003', 2 ** 30],
      ['.part-0002-of-0003', 2 ** 30],
      ['.part-0003-of-0003', 2 ** 29],
    ]);
    truncateSync(journal.blobs.path(sha256), 2 ** 30 + 3);
    const last = planCopy(journal, folder, journal.head.size, [])
      .groups.flat()
      .findLast(({ key }) => key.includes('.part-'));
    expect(last === undefined ? null : await computeDigests(last)).toEqual({
      sha256: createHash('sha256').update(Buffer.alloc(3)).digest('hex'),
      md5: createHash('md5').update(Buffer.alloc(3)).digest('base64'),
    });
  });
});

describe('object keys', () => {
  it('round-trip', () => {
    const segment = { from: 1, to: 83, sha256: 'a'.repeat(64) };
    expect(parseSegmentKey(segmentKey(segment))).toEqual(segment);
    for (const odd of ['journal/1-2.ndjson', `journal/${segmentKey(segment)}`, 'blobs/aa', `${segmentKey(segment)}x`])
      expect(parseSegmentKey(odd)).toBeNull();
  });

  it('are distinct per laptop, and safe for object stores and shells', () => {
    expect(deviceFolder('device/0badcafe+1234abcd+AAAA/BBB=')).toBe('0badcafe-1234abcd/');
    expect([prefixFolder(''), prefixFolder('/a/b/'), prefixFolder('a')]).toEqual(['', 'a/b/', 'a/']);
  });
});
