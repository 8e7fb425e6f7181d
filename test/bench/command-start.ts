/**
 * Measures CLI startup time against an empty Node process. The bundle is started the same way the launcher starts it.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLI } from '../../scripts/places.mjs';
import { HEAP_FLAGS } from '../../scripts/run-child.mjs';
import { median, printGoal, writeRunbook } from '../support/bench-figures.ts';
import { rebuildFiles } from '../support/rebuild-files.ts';
import { sampleReading, storeSnapshot } from '../support/snapshots.ts';

const ROUNDS = 21;
const folder = mkdtempSync(join(tmpdir(), 'blackstart-bench-'));
const NODE_FLAGS = ['--no-warnings', ...HEAP_FLAGS];
const LAUNCHER_ENV = { ...process.env, GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };
const ours = (...words: string[]): string[] => [...NODE_FLAGS, CLI, ...words];

function timeOf(words: readonly string[], env: NodeJS.ProcessEnv = LAUNCHER_ENV): number {
  const begun = performance.now();
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', env });
  if (stdout === '' && stderr !== '') throw new Error(stderr);
  return performance.now() - begun;
}

/** Adds signed Compose systems, each with a system file, a snapshot and two generated runbooks. */
async function addSystems(dataDir: string, count: number): Promise<void> {
  const path = '/srv/shop/uploads';
  const uploads = { id: `folder:${path}`, name: path, path, workloads: ['web'], owner: null, size: null };
  const reading = await sampleReading({ deployment: { data: [{ ...uploads, kind: 'folder', files_of: null }] } });
  const systems = join(folder, 'systems');
  for (let number = 1; number <= count; number += 1) {
    const system = `shop-${number}`;
    const snapshot = await storeSnapshot(dataDir, reading, { system });
    const fields = {
      system,
      places: { server: { ssh: `root@${system}.invalid` } },
      backups: { files: { at: join(folder, `${system}.tar`), only: '.' } },
      snapshot: { compose: '/srv/shop', on: 'server' },
    };
    const files = rebuildFiles(snapshot, fields, [{ backup: 'files', item: uploads.id }]);
    mkdirSync(join(systems, system), { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(systems, system, name), text);
  }
  timeOf(ours('runbook', 'add', systems, '--link', '--sign', '--by', 'Kim', '--data-dir', dataDir));
}

timeOf(ours('demo', '--data-dir', folder));
const demo = join(folder, 'first-drill');
mkdirSync(join(demo, 'runbooks'), { recursive: true });
writeRunbook(join(demo, 'runbooks'), 10);
const company = join(folder, 'company');
await addSystems(company, 30);
const ROWS = [
  { command: '--version', words: ['--version'], goal: 2 },
  { command: 'status last', words: ['status', 'last', '--data-dir', demo] },
  { command: 'status', words: ['status', '--data-dir', demo] },
  { command: 'status, 30 systems', words: ['status', '--data-dir', company] },
];
for (const { command, words, goal } of ROWS) {
  const rounds = Array.from({ length: ROUNDS }, () => ({
    own: timeOf(ours(...words)),
    peer: timeOf(['-e', '0'], process.env),
  }));
  const own = median(rounds.map((one) => one.own));
  const peer = median(rounds.map((one) => one.peer));
  console.log(
    `${command.padEnd(20)} ${own.toFixed(0)} ms; node -e 0 ${peer.toFixed(0)} ms; ${(own / peer).toFixed(1)} ×`,
  );
  if (goal !== undefined) printGoal(`at most ${goal} ×`, own <= goal * peer);
}
rmSync(folder, { recursive: true });
