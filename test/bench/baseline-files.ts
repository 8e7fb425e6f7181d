/** Compares the baseline of 1,000,000 files in 200,000 folders with `find -printf` over SSH. Requires root. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { benchSize, makeBenchFolder, median, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { measureFolder } from '../support/measure-folder.ts';
import { sourceFolder } from '../support/source-folder.ts';
import { SshLab } from '../support/ssh-host.ts';

const FILES_PER_FOLDER = 5;
const top = makeBenchFolder('baseline-files');
const count = benchSize(1_000_000);

// Random names do not compress. Most files are empty, to spare the disk.
for (let index = 0; index < count / FILES_PER_FOLDER; index += 1) {
  const folder = join(top, String(index % 10), String(index % 997), String(index));
  mkdirSync(folder, { recursive: true });
  for (let file = 0; file < FILES_PER_FOLDER; file += 1)
    writeFileSync(join(folder, `${randomUUID()}.jpg`), index % 101 === 0 ? randomUUID() : '');
}

const lab = new SshLab();
try {
  const host = await lab.onLoopback();
  writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
  const place = { ssh: `root@${host.address}`, port: host.port };
  const access = { folder: sourceFolder({ HOME: lab.home }), place };
  const login = ['-F', join(lab.home, '.ssh', 'config'), '-p', String(place.port), place.ssh];
  const find = String.raw`find '${top}' -printf '%y %s %T@ %C@ %U %G %m %P\0'`;
  let stored = 0;
  const measure = async (folder: string): Promise<void> => {
    stored = gzipSync(JSON.stringify(await measureFolder(folder, { access }))).length / 1e6;
  };
  const peakAfter = async (folder: string): Promise<number> => {
    await measure(folder);
    return Math.round(process.resourceUsage().maxRSS / 1024);
  };
  const small = await peakAfter(join(top, '0'));
  const large = await peakAfter(top);
  const theirs: number[] = [];
  const ours: number[] = [];
  for (let round = 0; round < 3; round += 1) {
    theirs.push(await secondsOf(() => once(spawn('ssh', [...login, find], { stdio: 'ignore' }), 'close')));
    ours.push(await secondsOf(() => measure(top)));
  }
  const ratio = median(ours) / median(theirs);
  say(`${count.toLocaleString('en')} files: ${median(ours).toFixed(2)} s, find ${median(theirs).toFixed(2)} s`);
  printGoal(`at most 1.5 × the time of find (${ratio.toFixed(2)} ×)`, ratio <= 1.5);
  printGoal(`at most 5 MB stored (${stored.toFixed(2)} MB)`, stored <= 5);
  printGoal(`at most 1.2 × the memory for a tenth (${large} MB and ${small} MB)`, large / small <= 1.2);
} finally {
  lab.close();
}
