/**
 * Benchmarks a Compose project with 1 GB of images on real hosts: the first snapshot against `ssh docker save`, a
 * refresh without changes, and a rebuild against a shell script. Requires root.
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { benchSize, makeBenchFolder, say, secondsOf } from '../support/bench-figures.ts';
import { runShell } from '../support/bench-proof.ts';
import { addLargeShop, compareTimes, firstSnapshot, sayLongSteps } from '../support/bench-snapshot.ts';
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
on "\${host[@]}" "$compose up --detach --pull never --scale worker=0"`;

const REQUEST_SITE = `curl -fs --noproxy '*' --cacert "$1" --resolve "${SHOP.hostName}:443:$2" https://${SHOP.hostName}/ | grep -q Order`;
/** A bare connection costs far less than curl, which would slow down the rebuild that it waits for. */
const WAIT_FOR_SITE = `until (: <>"/dev/tcp/$2/443") 2>/dev/null && ${REQUEST_SITE}; do sleep 0.2; done`;

const folder = makeBenchFolder('snapshot');
const lab = await startHostLab();
const ended = new AbortController();
const waitForSite = (address: string) =>
  promisify(execFile)('bash', ['-c', WAIT_FOR_SITE, 'bash', lab.authority, address], { signal: ended.signal });
try {
  const shop = await addLargeShop(lab, folder, benchSize(1000));
  const { host, blackstart } = shop;
  const save = `ssh -F "$1" "$2" 'cd ${SHOP.folder}; docker save $(docker compose config --images)' >images.tar`;
  const saved = await secondsOf(() => runShell(folder, save, [lab.sshConfig, host.url]));
  const first = await firstSnapshot(shop);
  compareTimes('first snapshot', first.seconds, 'ssh docker save', saved, 1.2);
  const again = await blackstart(['system', 'refresh', '--skip-checks'], 'has not changed');
  compareTimes('refresh', again.seconds, 'first snapshot', first.seconds);

  await host.run(`tar -C / -c .${SHOP.folder}`, { outputFile: join(folder, 'config.tar') });
  await blackstart(['system', 'snapshots', 'shop', '--accept'], 'accepted');
  await blackstart(['ready', 'shop-rebuild'], '');
  await blackstart(ENROLL, 'Kim');
  await host.destroy();
  const scripted = await lab.startHost({ engine: 'docker' });
  const script = await secondsOf(() => {
    runShell(folder, REBUILD_SCRIPT, [lab.sshConfig, scripted.url]);
    return waitForSite(scripted.address);
  });
  await scripted.destroy();
  const { url, address } = await lab.startHost({ engine: 'docker' });
  writeFileSync(join(folder, 'answers.yaml'), RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', 'answers.yaml'];
  const begun = Date.now();
  const [rebuilt, answered] = await Promise.all([
    blackstart(['recover', 'shop', '--to', url, ...start, '--json'], '"uncompared":[]'),
    secondsOf(() => waitForSite(address)),
  ]);
  const { run } = z.object({ run: RunDocument }).parse(JSON.parse(rebuilt.printed));
  const compared = (Date.parse(run.steps.find(({ id }) => id === 'compare')?.finished_at ?? '') - begun) / 1000;
  sayLongSteps(run, begun);
  compareTimes('rebuild until the site answers', answered, 'shell script', script, 1.1);
  compareTimes('rebuild until the comparison has ended', compared, 'shell script', script, 1.4);
  say(`whole command ${rebuilt.seconds.toFixed(1)} s`);
  say(`memory: ${first.megabytes} MB for the snapshot, ${rebuilt.megabytes} MB for the rebuild`);
} finally {
  ended.abort();
  await lab.close();
}
