/** Benchmarks a restore step over SSH against `gzip -dc | ssh tar -x`, with 400 MB and 4 GB of files. Requires root. */
import { join } from 'node:path';
import { benchSize, makeBenchFolder, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { type Measurement, measureCommand, runShell } from '../support/bench-proof.ts';
import { cutLink } from '../support/hosts/cut-connection.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { ENROLL, OPERATOR_ENV } from '../support/hosts/operator.ts';
import { MB, untilStaged, UPLOADS, writeUploads } from '../support/hosts/projects/large-shop.ts';
import { mountSmallDisk } from '../support/small-disk.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

const STOCK = `gzip -dc nas/uploads.tar.gz | ssh -F "$1" "$2" tar -x -C ${UPLOADS}`;
const RUN = ['recover', 'files', '--runbooks', 'shop', '--operator', 'Kim'];
const REASONS = ['--acknowledge-unsigned', 'a benchmark', '--proceed-not-ready', 'a benchmark'];

const folder = makeBenchFolder('large-files');
const disk = mountSmallDisk('500m');
const lab = await startHostLab();
try {
  const host = await lab.startHost();
  const env = { ...lab.env, ...OPERATOR_ENV, TMPDIR: disk.path, BLACKSTART_DATA: join(disk.path, 'data') };
  const blackstart = (...words: string[]) => measureCommand(words, '', { cwd: folder, env });
  const empty = () => host.run(`rm -rf ${UPLOADS}; mkdir -p ${UPLOADS}; sync`);
  const places = { server: { ssh: `root@${host.address}` }, uploads: { folder: UPLOADS, on: 'server' } };
  const step = { id: 'restore', kind: 'restore', backup: 'files', on: 'uploads', replace: false };
  const backups = { files: { at: join(folder, 'nas/uploads.tar.gz') } };
  writeSystem(join(folder, 'shop'), { backups, places }, { files: runbookText('files', [step]) });
  await blackstart(...ENROLL);

  for (const megabytes of [benchSize(4000) / 10, benchSize(4000)]) {
    const pack = 'tar -c . | gzip -1 >../nas/uploads.tar.gz; touch -d -1hour ../nas/*';
    runShell(folder, `mkdir -p nas old; cd old; ${writeUploads(megabytes)}; ${pack}; rm -r ../old`);
    await empty();
    const stock = await secondsOf(() => runShell(folder, STOCK, [lab.sshConfig, host.url]));
    await empty();
    const restoring: Promise<Measurement> = blackstart(...RUN, ...REASONS);
    const growth = await disk.growthDuring(() => restoring);
    const ours = await restoring;
    say(`${megabytes} MB: restore ${ours.seconds.toFixed(1)} s   gzip -dc | ssh tar -x ${stock.toFixed(1)} s`);
    say(`memory: ${ours.megabytes} MB`);
    printGoal(`at most 1.1 × (${(ours.seconds / stock).toFixed(2)} ×)`, ours.seconds <= 1.1 * stock);
    printGoal(`at most 200 MB of disk space (${(growth / MB).toFixed(1)} MB)`, growth <= 200 * MB);

    await empty();
    await host.throttle(Math.min(megabytes, 2000));
    const before = host.traffic().received;
    const interrupted = blackstart(...RUN, ...REASONS);
    await untilStaged(host, 0.8 * megabytes * MB, interrupted);
    await cutLink(host);
    await interrupted;
    await host.throttle(null);
    const again = (host.traffic().received - before) / (megabytes * MB) - 1;
    printGoal(`at most 10 % sent again after a cut at 80 % (${(100 * again).toFixed(1)} %)`, again <= 0.1);
  }
} finally {
  await lab.close();
  disk.unmount();
}
