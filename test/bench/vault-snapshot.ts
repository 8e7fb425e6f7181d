/**
 * Opens a Vault snapshot of 1 GB with its unseal keys, beside `vault operator raft snapshot inspect`, which decrypts
 * nothing. Goal: no process needs more than 400 MB.
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { benchSize, LAUNCHER, makeBenchFolder, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { startVault, writeShares } from '../support/vault-server.ts';

const SECRET_BYTES = 250_000;
const folder = makeBenchFolder('vault');
const snapshots = join(folder, 'snapshots');
const snapshot = join(snapshots, 'vault.snap');
mkdirSync(snapshots);

const vault = await startVault(join(folder, 'vault'));
try {
  await vault.post('sys/mounts/secret', { type: 'kv' });
  const value = randomBytes(SECRET_BYTES / 2).toString('hex');
  for (let index = 0; index < benchSize(4_000); index += 1) await vault.post(`secret/${index}`, { value });
  vault.saveSnapshot(snapshot);
} finally {
  await vault.stop();
}

const key = ['--key', 'unseal', '--data-dir', join(folder, 'data')];
const shares = writeShares(join(folder, 'shares'), vault.shares);
execFileSync(LAUNCHER, ['keys', 'enroll', ...key, '--scheme', 'vault', '--threshold', '3', '--from-dir', shares]);
execFileSync(LAUNCHER, ['keys', 'backup-set', ...key, '--backups', snapshots]);

// GNU time reports the largest of all processes, which includes the key process.
const peak = join(folder, 'peak');
const verify = [LAUNCHER, 'keys', 'verify', ...key, '--shares', shares, '--backups'];
const ours = await secondsOf(() => execFileSync('/usr/bin/time', ['-f', '%M', '-o', peak, ...verify]));
const theirs = await secondsOf(() => vault.ask('operator', 'raft', 'snapshot', 'inspect', snapshot));
const megabytes = Math.round((Number(readFileSync(peak, 'utf8')) * 1024) / 1e6);
const size = Math.round(statSync(snapshot).size / 1e6);
say(`${size} MB: ${ours.toFixed(1)} s and ${megabytes} MB of memory; Vault inspects it in ${theirs.toFixed(1)} s`);
printGoal('at most 400 MB', megabytes <= 400);
