/** Tests that only stalled programs end the work. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { MARKER_NAME } from '../../../../electron/engine/base/tool/process-table.ts';
import { watchProgress } from '../../../../electron/engine/base/tool/watch-progress.ts';

const STALLED_MS = 1_200;

function watch(script: string): Promise<string> {
  const marker = `listing/${randomUUID()}`;
  return watchProgress(marker, STALLED_MS, (signal) => {
    const child = spawn('perl', ['-e', script], { env: { ...process.env, [MARKER_NAME]: marker }, signal });
    return once(child, 'exit').then(
      () => 'finished',
      () => 'stalled',
    );
  });
}

it.runIf(process.platform === 'linux')('lets a silent program read for longer than it lets one hang', async () => {
  const reads =
    'open my $in, "<", "/dev/zero"; for (1..120) { sysread $in, my $data, 4096; select undef, undef, undef, 0.02 }';
  expect(await Promise.all([watch(reads), watch('sleep 60')])).toEqual(['finished', 'stalled']);
});
