/**
 * Benchmarks a Compose project with 1 GB of images on real hosts: the first snapshot against `ssh docker save`, a
 * refresh without changes, and a rebuild against a shell script. Requires root.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { benchSize, makeBenchFolder, say, secondsOf } from '../support/bench-figures.ts';
import { runShell } from '../support/bench-proof.ts';
import { addLargeShop, compareTimes, firstSnapshot } from '../support/bench-snapshot.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';

const REBUILD_SCRIPT = `set -e; on() { ssh -F "$1" "$2" "cd /; \${@:3}"; }; host=("$1" "$2")
compose='cd ${SHOP.folder} && docker compose --progress quiet'
on "\${host[@]}" docker load <images.tar
on "\${host[@]}" tar -x <config.tar
on "\${host[@]}" "$compose up --wait --pull never db"
on "\${host[@]}" "$compose exec -T db pg_restore -U shop -d shop --clean --if-exists" <nas/shop-db-*
on "\${host[@]}" "$compose create --pull never"
on "\${host[@]}" tar -C /var/lib/docker/volumes/shop_uploads/_data -xz <nas/shop-files-*
on "\${host[@]}" "$compose up --detach --pull never --scale worker=0"
until curl -fs --noproxy '*' --cacert "$3" --resolve "${SHOP.hostName}:443:$4" https://${SHOP.hostName}/ | grep -q Order; do sleep 0.2; done`;

function sayLongSteps(printed: string): void {
  const { steps } = z.object({ run: RunDocument }).parse(JSON.parse(printed)).run;
  const secondsAt = (time: string | null): number => Date.parse(time ?? '') / 1000;
  const begun = secondsAt(steps[0]?.started_at ?? null);
  for (const { id, started_at, finished_at } of steps) {
    const from = secondsAt(started_at) - begun;
    const until = secondsAt(finished_at) - begun;
    if (until - from >= 0.5) say(`  ${id}: ${from.toFixed(1)} to ${until.toFixed(1)} s`);
  }
}

const folder = makeBenchFolder('snapshot');
const lab = await startHostLab();
try {
  const shop = await addLargeShop(lab, folder, benchSize(1000));
  const { host, blackstart } = shop;
  const save = `ssh -F "$1" "$2" 'cd ${SHOP.folder}; docker save $(docker compose config --images)' >images.tar`;
  const saved = await secondsOf(() => runShell(folder, save, [lab.sshConfig, host.url]));
  const first = await firstSnapshot(shop);
  compareTimes('first snapshot', first.seconds, 'ssh docker save', saved, 1.2);
  const again = await blackstart(['system', 'refresh', '--skip-checks'], 'has not changed');
  compareTimes('refresh', again.seconds, 'first snapshot', first.seconds, 0.1);

  await host.run(`tar -C / -c .${SHOP.folder}`, { outputFile: join(folder, 'config.tar') });
  await blackstart(['system', 'snapshots', 'shop', '--accept'], 'accepted');
  await blackstart(['ready', 'shop-rebuild'], '');
  await blackstart(ENROLL, 'Kim');
  await host.destroy();
  const scripted = await lab.startHost({ engine: 'docker' });
  const words = [lab.sshConfig, scripted.url, lab.authority, scripted.address];
  const script = await secondsOf(() => runShell(folder, REBUILD_SCRIPT, words));
  await scripted.destroy();
  const { url } = await lab.startHost({ engine: 'docker' });
  writeFileSync(join(folder, 'answers.yaml'), RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', 'answers.yaml'];
  const rebuilt = await blackstart(['recover', 'shop', '--to', url, ...start, '--json'], '');
  sayLongSteps(rebuilt.printed);
  compareTimes('rebuild', rebuilt.seconds, 'shell script', script, 1);
  say(`memory: ${first.megabytes} MB for the snapshot, ${rebuilt.megabytes} MB for the rebuild`);
} finally {
  await lab.close();
}
