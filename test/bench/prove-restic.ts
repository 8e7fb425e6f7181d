/** Benchmarks the restore test of a 40,000-file restic snapshot, against `restic restore --verify`. Goal: ≤ 1.1 ×. */
import { join } from 'node:path';
import { benchSize, hasBaselineTool, makeBenchFolder } from '../support/bench-figures.ts';
import { timeAgainstBaseline, measureProof, runShell, sayAtMost, writeManyFiles } from '../support/bench-proof.ts';

if (hasBaselineTool('restic', 'restic')) {
  const folder = makeBenchFolder('restic');
  const files = await writeManyFiles(join(folder, 'site.tar.gz'), benchSize(40_000), 4000);
  runShell(folder, 'tar -xzf site.tar.gz && restic -r repo init && restic -r repo backup site && rm -r site');
  const peer = {
    name: 'restic restore --verify',
    run: () => runShell(folder, 'restic -r repo restore latest --target copy --verify'),
    tidy: () => runShell(folder, 'rm -r copy'),
  };
  sayAtMost(1.1, await timeAgainstBaseline(peer, () => measureProof(folder, 'repo', files)));
}
