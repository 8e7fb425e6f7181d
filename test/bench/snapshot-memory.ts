/** Compares Blackstart's memory use for snapshots with 100 MB and 1 GB of images. Goal: flat. Requires root. */
import { benchSize, makeBenchFolder, printGoal, say } from '../support/bench-figures.ts';
import { addLargeShop, firstSnapshot } from '../support/bench-snapshot.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';

const used: number[] = [];
for (const size of [benchSize(1000) / 10, benchSize(1000)]) {
  const lab = await startHostLab();
  try {
    const { megabytes } = await firstSnapshot(await addLargeShop(lab, makeBenchFolder('snapshot'), size));
    say(`${size} MB of images: ${megabytes} MB of memory`);
    used.push(megabytes);
  } finally {
    await lab.close();
  }
}
const [small = 0, large = 0] = used;
printGoal(`at most 1.2 × the memory (${(large / small).toFixed(2)} ×)`, large / small <= 1.2);
