import { expect, it } from 'vitest';
import { secondsLeftIn } from '../../../../electron/contract/transfer-progress.ts';
import { printProgress } from '../../../../electron/engine/recovery/run/steps/print-progress.ts';

const RATE = 12.5e6;

/** Returns each line with the time that was really left. The link's speed varies by 15%. */
function transfer(total: number, skipped: number): { line: string; at: number; left: number }[] {
  let seconds = 0;
  let resumed = 0;
  const lines: { line: string; at: number }[] = [];
  const report = printProgress({ uptime: () => seconds * 1000 }, (line) => void lines.push({ line, at: seconds }));
  for (let done = 0; done < total; seconds += 0.5) {
    report('reading the backup', done, total, 'bytes');
    report('reading a dump in it', done % 1000, 1000, 'bytes');
    if (done < skipped) resumed = seconds;
    done += 0.5 * RATE * (done < skipped ? 20 : 1 + 0.15 * Math.sin(seconds));
  }
  return lines.map(({ line, at }) => ({ line, at: at - resumed, left: seconds - at }));
}

it.each([
  ['a transfer of 11 hours', 500e9, 0],
  ['a resumed transfer', 4e9, 3.2e9],
  ['a long resumed transfer', 500e9, 400e9],
])('forecasts the end of %s closely, in little output', (_, total, skipped) => {
  const lines = transfer(total, skipped);
  const settled = lines.filter(({ at, left }) => at > (total > 4e9 ? 20 : 8) && left > 10);
  expect(settled.length).toBeGreaterThan(10);
  expect(settled.filter(({ line, left }) => Math.abs((secondsLeftIn(line) ?? 0) / left - 1) > 0.2)).toEqual([]);
  expect(lines.map(({ line }) => line).join('').length).toBeLessThan(100_000);
});
