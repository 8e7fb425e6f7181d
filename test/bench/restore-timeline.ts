/**
 * Measures the restore point timeline after an attack on a host with many systems, each with two nightly backups.
 * Usage: node test/bench/restore-timeline.ts [SYSTEMS] [DAYS]. The default is 30 systems and 90 days.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  listRestorePoints,
  proposeRestorePoint,
  selectRestorePoint,
} from '../../electron/contract/restore-timeline.ts';
import { DAY_MS, iso } from '../../electron/contract/wording.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { prepareIncident } from '../../electron/engine/features/start-incident/prepare-incident.ts';
import { readRestoreTimeline } from '../../electron/engine/features/start-incident/restore-timeline.ts';
import type { NewEvent } from '../../electron/engine/audit-log/journal/journal.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

const [systems = 30, days = 90] = process.argv.slice(2).map(Number);
const BACKUPS = ['database', 'uploads'];
const TAMPERED_NIGHTS = 2;
const root = mkdtempSync(join(tmpdir(), 'restore-timeline-'));
const sample = join(root, 'sample.tar');
const lastNight = Math.floor(Date.now() / DAY_MS - 1) * DAY_MS;

/** Returns the nightly test results of the system's backups. */
function createSystem(index: number): NewEvent[] {
  const system = `system-${index}`;
  const each = (of: (name: string) => object) => Object.fromEntries(BACKUPS.map((name) => [name, of(name)]));
  const steps = BACKUPS.map((name) => ({ id: name, kind: 'restore', backup: name, on: name }));
  const backups = each((name) => ({ at: join(root, 'nas', system, `${name}-*.tar`) }));
  const places = { server: 'laptop', ...each((name) => ({ folder: join(root, 'live', system, name), on: 'server' })) };
  const runbooks = { [system]: runbookText(system, steps, { system }) };
  writeSystem(join(root, 'books', system), { system, backups, places }, runbooks);
  mkdirSync(join(root, 'nas', system), { recursive: true });
  return BACKUPS.flatMap((name) =>
    Array.from({ length: days }, (_, day): NewEvent => {
      const made = new Date(lastNight - (days - 1 - day) * DAY_MS + 7_200_000 + index * 20_000);
      const path = join(root, 'nas', system, `${name}-${made.toISOString().slice(0, 10)}.tar`);
      copyFileSync(sample, path);
      utimesSync(path, made, made);
      const isTampered = index === 0 && name === 'uploads' && day >= days - TAMPERED_NIGHTS;
      const evidence = {
        path,
        made_at: made.toISOString(),
        level: 'restored',
        ...(isTampered ? { fault: 'ransomware' } : {}),
      };
      const check = { runbook: system, sha256: '', check: `backup-${name}`, duration_ms: 1 };
      const result = { outcome: isTampered ? 'fail' : 'pass', summary: 'A result.', evidence };
      return { type: 'check.result', run: null, actor: 'engine', data: { ...check, ...result } };
    }),
  );
}

async function measure<T>(title: string, work: () => T | Promise<T>): Promise<T> {
  const start = performance.now();
  const cpu = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(cpu);
  const wall = (performance.now() - start).toFixed(0);
  process.stdout.write(`${title.padEnd(22)}${wall.padStart(6)} ms, ${((user + system) / 1000).toFixed(0)} ms of CPU\n`);
  return result;
}

writeFileSync(join(root, 'file.txt'), 'text');
execFileSync('tar', ['-cf', sample, '-C', root, 'file.txt']);
const results = Array.from({ length: systems }, (_, index) => createSystem(index));
const runbooks = results.map((_, index) => `system-${index}`);
const folder = openDataFolder({
  dataDir: join(root, 'data'),
  runbookDirs: runbooks.map((name) => join(root, 'books', name)),
  clock: systemClock(),
  nodePath: process.execPath,
  launcher: 'blackstart',
  env: process.env,
});
try {
  for (const events of results) folder.journal.appendAll(events);
  const read = () => readRestoreTimeline(folder, { runbooks, mode: 'live', params: {} });
  await measure('first timeline', read);
  const timeline = await measure('timeline again', read);
  await measure('preview of the start', () => prepareIncident(folder, { systems: runbooks, mode: 'live' }));
  const points = await measure('list restore points', () => listRestorePoints(timeline));
  const proposed = await measure('propose one', () => proposeRestorePoint(timeline));
  await measure('select one', () => selectRestorePoint(timeline, proposed ?? '', iso(Date.now())));
  const later = points.filter(({ at }) => at > (proposed ?? '')).length;
  process.stdout.write(`${points.length} restore points, ${later} after the proposed one\n`);
} finally {
  await folder.close();
  rmSync(root, { recursive: true, force: true });
}
