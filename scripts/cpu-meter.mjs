// Measures the CPU time of a test file. It takes a cgroup, because no parent inherits the time of a killed host's processes.
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { CACHE, ROOT } from './places.mjs';

const READINGS = join(CACHE, 'cpu-readings.jsonl');
const PREFIX = 'blackstart-meter-';

export const isRecordingCosts = process.env.BLACKSTART_RECORD_COSTS === '1';

function ownGroup() {
  const mount = existsSync('/sys/fs/cgroup/unified') ? '/sys/fs/cgroup/unified' : '/sys/fs/cgroup';
  const [, path] = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'));
  return join(mount, path);
}

function enter(group) {
  writeFileSync(join(group, 'cgroup.procs'), String(process.pid));
}

/**
 * Starts to measure this process and all that it starts. Requires root.
 * @param {string} testFile
 * @returns A function that stops the meter and saves its reading.
 */
export function startMeter(testFile) {
  const path = relative(ROOT, testFile);
  const home = ownGroup();
  const group = join(home, `${PREFIX}${process.pid}-${path.replaceAll('/', '-')}`);
  mkdirSync(group);
  enter(group);
  return () => {
    enter(home);
    const [, microseconds] = /^usage_usec (\d+)$/m.exec(readFileSync(join(group, 'cpu.stat'), 'utf8'));
    appendFileSync(READINGS, `${JSON.stringify([path, Number(microseconds) / 1e6])}\n`);
  };
}

/**
 * Returns the CPU seconds of each measured file, and removes the meters.
 * @returns {Record<string, number>}
 */
export function takeReadings() {
  const home = ownGroup();
  const meters = readdirSync(home).filter((name) => name.startsWith(PREFIX));
  for (const name of meters) spawnSync('find', [join(home, name), '-depth', '-type', 'd', '-delete']);
  const lines = existsSync(READINGS) ? readFileSync(READINGS, 'utf8').trim().split('\n') : [];
  rmSync(READINGS, { force: true });
  return Object.fromEntries(lines.map((line) => JSON.parse(line)));
}
