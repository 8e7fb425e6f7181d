/** Sets up the snapshot benchmarks: a Compose project with large images, added as a system. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { imagesFolder, systemsFolder } from '../../electron/engine/snapshots/store/paths.ts';
import { type Measurement, measureCommand } from './bench-proof.ts';
import type { HostLab } from './hosts/host-lab.ts';
import type { Host } from './hosts/host.ts';
import { largeImages } from './hosts/large-images.ts';
import { OPERATOR_ENV, UNLOCK } from './hosts/operator.ts';
import { installShop, SHOP } from './hosts/projects/shop.ts';
import { printGoal, say } from './bench-figures.ts';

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

export function compareTimes(what: string, ours: number, peer: string, theirs: number, goal: number): void {
  say(`${what} ${ours.toFixed(1)} s   ${peer} ${theirs.toFixed(1)} s`);
  printGoal(`${what} at most ${goal} × (${(ours / theirs).toFixed(2)} ×)`, ours / theirs <= goal);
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
