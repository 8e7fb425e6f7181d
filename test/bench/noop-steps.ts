/**
 * Benchmarks no-op steps, each durably journaled, against `ansible-playbook` running the same commands.
 * Usage: node test/bench/noop-steps.ts [steps, default 100]. Goal: 60 × faster.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  benchSize,
  hasBaselineTool,
  makeBenchFolder,
  median,
  say,
  sayGrowth,
  printGoal,
  secondsOf,
  writeRunbook,
} from '../support/bench-figures.ts';
import { timeRehearsal } from '../support/bench-run.ts';

const steps = Math.round(benchSize(100));
const folder = makeBenchFolder('noop');
// Ansible requires a UTF-8 locale, and by default writes its files to the home folder.
Object.assign(process.env, { LC_ALL: 'C.UTF-8', ANSIBLE_HOME: folder, ANSIBLE_REMOTE_TEMP: join(folder, 'remote') });

async function timeOurs(size: number, rounds: number): Promise<number[]> {
  const runbook = writeRunbook(folder, size);
  const times: number[] = [];
  for (let round = 0; round < rounds; round += 1) times.push(await timeRehearsal(folder, runbook));
  return times;
}

function timeAnsible(): Promise<number> {
  const tasks = Array.from({ length: steps }, (_, i) => `    - name: s${i}\n      ansible.builtin.command: "true"\n`);
  const play = join(folder, 'noop.yml');
  writeFileSync(play, `- hosts: localhost\n  connection: local\n  gather_facts: false\n  tasks:\n${tasks.join('')}`);
  return secondsOf(() => execFileSync('ansible-playbook', ['-i', 'localhost,', play], { stdio: 'ignore' }));
}

// Measure before and after the baseline, which takes about 30 seconds, so that background load affects both.
const before = await timeOurs(steps, 2);
const peer = hasBaselineTool('ansible-playbook', 'ansible-core') ? await timeAnsible() : null;
const times = [...before, ...(await timeOurs(steps, 3))];
const seconds = median(times);
const all = times.map((one) => Math.round(1000 * one)).join(', ');
say(
  `${steps} steps: ours ${Math.round(1000 * seconds)} ms, ${((1000 * seconds) / steps).toFixed(1)} ms a step (median of ${all})`,
);
if (peer !== null)
  say(`ansible-playbook ${Math.round(1000 * peer)} ms: ours is ${(peer / seconds).toFixed(1)} × as fast`);
sayGrowth('step', { size: steps, seconds }, { size: 4 * steps, seconds: median(await timeOurs(4 * steps, 3)) });
if (peer !== null)
  printGoal(
    '60 × as fast as ansible-playbook',
    peer / seconds >= 60,
    'a step is two syncs (intent, result) and one start of a program; to share a sync, the next step would have to be chosen from a result that is not durable yet',
  );
