/** Tests which changes between two nightly backups are signs of ransomware and which are normal. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  compareBackupCounts,
  examineFirstBackup,
} from '../../../../electron/engine/comparison/previous/compare-counts.ts';
import type { CountedBackup } from '../../../../electron/engine/comparison/previous/counts.ts';
import { measureFiles } from '../../../../electron/engine/comparison/previous/measure-files.ts';
import { FileSample, type SampledFile } from '../../../../electron/engine/backups/core/file-sample.ts';

type Content = (name: string) => Buffer;

const noise: Content = (name) => createHash('shake256', { outputLength: 400 }).update(name).digest();
const text =
  (words: string): Content =>
  () =>
    Buffer.from(words);
const prose = text('An ordinary line of text.\n'.repeat(20));
const photo: Content = (name) => Buffer.concat([Buffer.from([0xff, 0xd8, 0xff]), noise(name)]);
const NOTE = text('All your files have been encrypted. Pay 2 BTC to get them back.');

/** @param pattern file name, where `#` is replaced with the file's number */
function files(pattern: string, count: number, content: Content = prose, from = 0): SampledFile[] {
  return Array.from({ length: count }, (_, index) => pattern.replace('#', String(from + index))).map((name) => ({
    name,
    head: content(name),
  }));
}

async function measure(...lists: SampledFile[][]): Promise<CountedBackup> {
  const all = [...files('site/index.php', 1), ...lists.flat()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const sample = new FileSample<SampledFile>();
  for (const file of all) sample.offer(file.name, file.head.length)?.push(file);
  const inMemory = {
    list: all.map(({ name, head }) => ({ name, size: head.length, mtimeMs: 0 })),
    links: () => new Map(),
    folders: () => [],
    outline: () => ({ folders: new Map(), links: [] }),
    head: () => null,
    sample: () => sample.items(),
    onDisk: async () => '',
  };
  const counts = { name: '', parts: [], files: await measureFiles(inMemory, [], Buffer.alloc(32)) };
  return { name: 'site.tar', madeMs: 0, size: 1, counts };
}

const raisesAlarm = (before: CountedBackup, now: CountedBackup): boolean =>
  compareBackupCounts(before, now).changes.some(({ kind }) => kind === 'ransomware');

const INVOICES = files('site/up/#.pdf', 60);
const CODE = files('site/lib/#.php', 5000);

describe('the backup after one with 60 readable invoices among 5,000 source files', () => {
  it.each([
    ['encrypted in place', [files('site/up/#.pdf', 60, noise)]],
    ['a third encrypted', [files('site/up/#.pdf', 20, noise), INVOICES.slice(20)]],
    ['encrypted with a suffix', [files('site/up/#.pdf.x7k2', 60, noise)]],
    ['encrypted under random names', [files('site/up/f3a#.q9', 60, noise)]],
    ['renamed, with their first bytes intact', [files('site/up/#.pdf.locked', 60)]],
    ['joined by a ransom note', [INVOICES, files('site/up/HOW_TO_DECRYPT.txt', 1, NOTE)]],
    ['joined by a note called README', [INVOICES, files('site/up/a81.README.txt', 1, NOTE)]],
  ])('raises the alarm if they are %s', async (_, now) => {
    expect(raisesAlarm(await measure(CODE, INVOICES), await measure(CODE, ...now))).toBe(true);
  });

  it.each([
    ['new photos', [INVOICES, files('site/up/#.jpg', 500, photo)]],
    ['new videos in an unknown format', [INVOICES.slice(8), files('site/up/#.mp4', 500, noise)]],
    ['new encrypted exports', [INVOICES.slice(8), files('site/up/#.pdf.gpg', 500, noise, 100)]],
    ['a cache of random bytes', [INVOICES, files('site/cache/#.pdf', 500, noise)]],
    ['deleted files', []],
    ['a manual', [INVOICES, files('site/how-to-decrypt.txt', 1, text('Your data is encrypted with age. Use age -d.'))]],
  ])('raises none for %s', async (_, now) => {
    expect(raisesAlarm(await measure(CODE, INVOICES), await measure(CODE, ...now))).toBe(false);
  });
});

it('raises no alarm in a month of turnover among files of which many were always encrypted', async () => {
  const mixed: Content = (name) => ((noise(name)[0] ?? 0) < 100 ? noise(name) : prose(name));
  const night = (day: number) => measure(files('site/blobs/#', 1500 + 7 * day, mixed, 40 * day));
  for (let day = 0; day < 30; day += 1) expect(raisesAlarm(await night(day), await night(day + 1))).toBe(false);
});

it('compares with the counts that an earlier version stored', async () => {
  const before = await measure(INVOICES);
  delete before.counts.files?.content;
  expect(raisesAlarm(before, await measure(files('site/up/#.pdf', 60, noise)))).toBe(true);
  expect(raisesAlarm(before, await measure(INVOICES))).toBe(false);
});

it.each([
  ['locked files', [files('site/#.pdf.locked', 9, noise)], 'ransomware'],
  ['a note beside unreadable files', [files('site/#.pdf', 9, noise), files('site/_readme.txt', 1, NOTE)], 'ransomware'],
  ['unreadable documents', [files('site/#.pdf', 9, noise)], 'noise'],
  ['files that say that they are encrypted', [files('site/#.pdf.enc', 9, noise)], undefined],
])('a first backup with %s', async (_, lists, kind) => {
  expect(examineFirstBackup(await measure(...lists))?.changes[0]?.kind).toBe(kind);
});
