import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { trackProgress } from '../../../electron/engine/backups/core/track-progress.ts';
import { makeBench } from '../../support/probe.ts';
import { verifyBackup } from '../../../electron/engine/restore/verify/verify-backup.ts';

it('restore test progress advances by level, and one pass verifies and extracts an archive', async () => {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  writeFileSync(join(bench.folder, 'a'), 'a');
  execFileSync('tar', ['-czf', 'a.tar.gz', 'a'], { cwd: bench.folder });
  const context = bench.context();
  const levels: string[] = [];
  const progress = trackProgress(context.clock, ({ level }) => {
    if (levels.at(-1) !== level) levels.push(level);
  });
  const assert = [{ query: 'count *', number: { min: 1 } }];
  await verifyBackup(
    { kind: 'backup', engine: 'tar', at: 'a.tar.gz', level: 'restored' },
    { ...context, progress: progress.report, tracker: progress },
    { name: 'a.tar.gz', assert },
  );
  expect(levels).toEqual(['listed', 'asserted']);
});
