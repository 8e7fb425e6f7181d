/** Benchmarks the restore test of a 40,000-file tar.gz, against `tar -xzf` and `rm -r`. Goal: ≤ 1 ×. */
import { join } from 'node:path';
import { benchSize, makeBenchFolder } from '../support/bench-figures.ts';
import { timeAgainstBaseline, measureProof, runShell, sayAtMost, writeManyFiles } from '../support/bench-proof.ts';

const folder = makeBenchFolder('tar');
const files = await writeManyFiles(join(folder, 'site.tar.gz'), benchSize(40_000), 4000);
const peer = { name: 'tar -xzf, rm -r', run: () => runShell(folder, 'tar -xzf site.tar.gz && rm -r site') };
sayAtMost(1, await timeAgainstBaseline(peer, () => measureProof(folder, 'site.tar.gz', files)));
