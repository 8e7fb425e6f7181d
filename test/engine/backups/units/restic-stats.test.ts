import { expect, it } from 'vitest';
import { InconclusiveError } from '../../../../electron/engine/backups/core/outcome.ts';
import { parseStats } from '../../../../electron/engine/backups/formats/restic/snapshots.ts';

const PROGRESS = '[0:02] 100.00%  1 / 1 snapshots, 14 files, 3.000 KiB\n';

it('reads the size after the progress that restic 0.19.0 prints', () => {
  const output = `${PROGRESS}\n{"total_size":3072,"total_file_count":14,"snapshots_count":1}\n`;
  expect(parseStats(output).total_size).toBe(3072);
});

it('reads the size of a snapshot without files, whose count restic leaves out', () => {
  expect(parseStats('{"total_size":0,"snapshots_count":1}\n').total_size).toBe(0);
});

it('does not blame the repository for output without a result', () => {
  expect(() => parseStats(PROGRESS)).toThrow(InconclusiveError);
});
