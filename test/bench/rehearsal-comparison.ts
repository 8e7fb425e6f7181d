/** Benchmarks the rehearsal of a Compose project with 1 GB of images, with and without a baseline. Requires root. */
import { renameSync } from 'node:fs';
import { baselinesFolder } from '../../electron/engine/comparison/catalog.ts';
import { benchSize, makeBenchFolder, printGoal, say } from '../support/bench-figures.ts';
import { addLargeShop, firstSnapshot, timeRebuild } from '../support/bench-snapshot.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';

const GOAL_PERCENT = 10;

process.env['PATH'] = await pathWithCompose();
const folder = makeBenchFolder('rehearsal-comparison');
const lab = await startHostLab();
try {
  const shop = await addLargeShop(lab, folder, benchSize(1000));
  await firstSnapshot(shop);
  await shop.host.destroy();
  const rehearse = (expected: string) => shop.blackstart(['rehearse', 'shop', '--operator', 'Kim', '--json'], expected);
  const baselines = baselinesFolder(shop.dataDir, 'shop');
  const rehearsePlain = async () => {
    renameSync(baselines, `${baselines}-unused`);
    const measured = await rehearse('"has_baseline":false');
    renameSync(`${baselines}-unused`, baselines);
    return measured;
  };
  // The first rehearsal only warms the caches.
  await rehearsePlain();
  const plain = await rehearsePlain();
  const compared = await rehearse('"uncompared":[]');
  const percent = 100 * (compared.seconds / plain.seconds - 1);
  say(`rehearsal ${compared.seconds.toFixed(1)} s   without the comparison ${plain.seconds.toFixed(1)} s`);
  printGoal(`the comparison adds at most ${GOAL_PERCENT} % (${percent.toFixed(0)} %)`, percent <= GOAL_PERCENT);
  const { url } = await lab.startHost({ engine: 'docker' });
  await timeRebuild(shop, 'shop', url);
} finally {
  await lab.close();
}
