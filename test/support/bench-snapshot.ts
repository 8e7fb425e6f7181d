/** Sets up the snapshot benchmarks: a Compose project with large images, added as a system. */
import { rmSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { imagesFolder, systemsFolder } from '../../electron/engine/snapshots/store/paths.ts';
import { type Measurement, measureCommand } from './bench-proof.ts';
import type { HostLab } from './hosts/host-lab.ts';
import type { Host } from './hosts/host.ts';
import { largeImages } from './hosts/large-images.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from './hosts/operator.ts';
import { installShop, SHOP } from './hosts/projects/shop.ts';
import { printGoal, say } from './bench-figures.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { openJournalReader } from '../../electron/engine/audit-log/journal/read-journal.ts';
import { readIncidents } from '../../electron/engine/recovery/incident/read-incidents.ts';

export interface LargeShop {
  host: Host;
  dataDir: string;
  blackstart(words: readonly string[], expected: string): Promise<Measurement>;
}

type Commands = Omit<LargeShop, 'host'>;

export function commandsIn(lab: HostLab, folder: string): Commands {
  const dataDir = join(folder, 'data');
  const blackstart: LargeShop['blackstart'] = (words, expected) =>
    measureCommand([...words, ...UNLOCK, '--data-dir', dataDir], expected, {
      cwd: folder,
      env: { ...lab.env, ...OPERATOR_ENV },
    });
  return { dataDir, blackstart };
}

export function compareTimes(what: string, ours: number, peer: string, theirs: number, goal?: number): void {
  say(`${what} ${ours.toFixed(1)} s   ${peer} ${theirs.toFixed(1)} s   load ${loadavg()[0]?.toFixed(1)}`);
  const ratio = `${(ours / theirs).toFixed(2)} ×`;
  if (goal === undefined) say(`${what}: ${ratio}`);
  else printGoal(`${what} at most ${goal} × (${ratio})`, ours / theirs <= goal);
}

/** @param begun The time at which the command was started. */
export function sayLongSteps({ steps }: RunDocument, begun: number): void {
  const secondsAt = (time: string | null): number => (Date.parse(time ?? '') - begun) / 1000;
  for (const { id, started_at, finished_at } of steps) {
    const from = secondsAt(started_at);
    const until = secondsAt(finished_at);
    if (until - from >= 0.5) say(`  ${id}: ${from.toFixed(1)} to ${until.toFixed(1)} s`);
  }
}

/** The backups are in `FOLDER/nas`. */
export async function addLargeShop(lab: HostLab, folder: string, megabytes: number): Promise<LargeShop> {
  const host = await lab.startHost({ engine: 'docker' });
  await (await installShop(lab, host)).backUp(join(folder, 'nas'));
  const { dataDir, blackstart } = commandsIn(lab, folder);
  await blackstart(
    ['system', 'add', 'shop', '--from', host.url, '--backups', 'nas', '--yes', '--sign', '--no-rehearse'],
    'Stored',
  );
  const images = await largeImages(megabytes);
  for (const { archive } of images) await host.run('docker load', { inputFile: archive });
  const services = images.map(({ tag }, index) => `  part-${index}: { image: '${tag}' }\n`).join('');
  await host.write(`${SHOP.folder}/compose.override.yaml`, `services:\n${services}`);
  await host.run(`cd ${SHOP.folder}; docker compose down; docker compose up --detach; sync`);
  return { host, dataDir, blackstart };
}

/** `system add` also tests the backups, so the snapshot alone is measured as a refresh of an emptied store. */
export function firstSnapshot({ dataDir, blackstart }: Commands): Promise<Measurement> {
  for (const folder of [imagesFolder(dataDir), systemsFolder(dataDir)]) rmSync(folder, { recursive: true });
  return blackstart(['system', 'refresh', '--skip-checks'], 'stored a new snapshot');
}

/** Rebuilds the only system, and prints its estimate beside the real time. */
export async function timeRebuild(
  { dataDir, blackstart }: Commands,
  system: string,
  url: string,
): Promise<RunDocument> {
  await blackstart(ENROLL, 'Kim');
  const answers = join(dataDir, '..', 'answers.yaml');
  writeFileSync(answers, RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers];
  const anyway = ['--proceed-not-ready', 'A benchmark'];
  const { printed } = await blackstart(['recover', system, '--to', url, ...start, ...anyway, '--json'], '');
  const { run } = z.object({ run: RunDocument }).parse(JSON.parse(printed));
  const journal = openJournalReader(dataDir);
  const estimate = (readIncidents(journal).at(-1)?.members[0]?.expected_ms ?? 0) / 1000;
  journal.close();
  const real = run.rto.achieved_s ?? 0;
  say(`estimate ${estimate.toFixed(1)} s   recovery ${real.toFixed(1)} s`);
  printGoal('estimate within 30 %', Math.abs(estimate / real - 1) <= 0.3);
  return run;
}
