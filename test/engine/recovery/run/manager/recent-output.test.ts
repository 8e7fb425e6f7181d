import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { RecentOutput } from '../../../../../electron/engine/recovery/run/manager/recent-output.ts';

const MIB = 2 ** 20;

it.each([65_521, 3 * MIB])('keeps the last MiB of output that comes in chunks of %i bytes', (chunk) => {
  const recent = new RecentOutput();
  const all = randomBytes(2.5 * MIB);
  for (let at = 0; at < all.length; at += chunk) recent.add('run', 'step', at, all.subarray(at, at + chunk));
  const part = recent.read('run', 'step', 0, 2 * MIB);
  recent.add('run', 'step', all.length, Buffer.alloc(MIB)); // Must not change data that was already read.
  expect([part?.offset, part?.size]).toEqual([1.5 * MIB, all.length]);
  expect(all.subarray(-MIB).equals(part?.bytes ?? Buffer.of())).toBe(true);
});

it('returns nothing outside the buffered range', () => {
  const recent = new RecentOutput();
  recent.add('run', 'step', 100, Buffer.from('rope'));
  expect(recent.read('run', 'step', 0, 50)).toEqual({ offset: 100, bytes: Buffer.from('rope'), size: 104 });
  expect(recent.read('run', 'step', 101, 2)?.bytes).toEqual(Buffer.from('op'));
  expect(recent.read('run', 'step', 200, 50)?.bytes).toHaveLength(0);
});
