import { expect, it } from 'vitest';
import { readProgress } from '../../../../renderer/src/screens/run/stages/progress.ts';

const restored = (percent: string): string =>
  `P01 DETAIL: restore file /pg/base/1/113 (8KB, ${percent}%) checksum 1c\n`;

it.each([
  [`${restored('12.00')}${restored('99.75')}P01 DETAIL: rest`, '99 %', 0.9975],
  ['0/400 kB (0%), 0/1 tablespace\r200/400 kB (50%), 0/1 tablespace\r', '50 %', 0.5],
  ['Completed 512.0 MiB/2.0 GiB (9.9 MiB/s) with 1 file(s) remaining\r', '512.0 MiB of 2.0 GiB', 0.25],
  [
    'Waiting for deployment "web" rollout to finish: 3 of 4 updated replicas are available...\n',
    '3 of 4 available',
    0.75,
  ],
])('reads the latest progress in %j', (output, words, share) => {
  const progress = readProgress(output);
  expect(progress?.words).toBe(words);
  expect((progress?.done ?? 0) / (progress?.total ?? 1)).toBeCloseTo(share, 4);
});

it.each([
  ['a full disk', '/dev/sda1 100G 81G 19G 81% /\n'],
  ['a total that is still counted', 'Completed 1.0 MiB/~2.0 MiB (1 MiB/s) with ~4 file(s) remaining (calculating...)'],
  ['more than the whole', 'Completed 5.0 MiB/1.0 KiB (1 MiB/s) with 1 file(s) remaining'],
  ['work that is over', `${restored('100.00')}sync path\nsync path\nsync path\n`],
])('does not treat %s as progress', (_, output) => {
  expect(readProgress(output)).toBeNull();
});
