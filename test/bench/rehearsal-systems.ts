/** Benchmarks the rehearsal of six small Compose projects of one server against that of one. Requires root. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { makeBenchFolder } from '../support/bench-figures.ts';
import { commandsIn, compareTimes, sayLongSteps } from '../support/bench-snapshot.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';
import { composeUp } from '../support/hosts/projects/office/compose-up.ts';
import { tarOfVolume } from '../support/hosts/projects/project.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';

const SYSTEMS = ['board', 'menu', 'news', 'rota', 'stock', 'wiki'];

/** Starts a web server that serves its volume, and writes the volume's backup. */
async function installSite(host: Host, name: string, port: number, backups: string): Promise<void> {
  const web = {
    image: 'busybox:1',
    init: true,
    command: 'httpd -f -p 8080 -h /pages',
    ports: [`${port}:8080`],
    volumes: ['pages:/pages'],
  };
  await composeUp(host, name, { web }, ['pages']);
  await host.write(
    `/var/lib/docker/volumes/${name}_pages/_data/index.html`,
    `<title>${name}</title>This week's ${name}`,
  );
  mkdirSync(backups);
  await host.run(tarOfVolume(host, `${name}_pages`), { outputFile: join(backups, `${name}_pages.tar.gz`) });
}

process.env['PATH'] = await pathWithCompose();
const folder = makeBenchFolder('rehearsal-systems');
const lab = await startHostLab();
try {
  const { blackstart } = commandsIn(lab, folder);
  const host = await lab.startHost({ engine: 'docker' });
  await loadImage(host, 'busybox');
  for (const [index, name] of SYSTEMS.entries()) {
    const port = 8080 + index;
    const backups = join(folder, `backups-${name}`);
    await installSite(host, name, port, backups);
    const source = ['--from', host.url, '--backups', backups, '--health-check', `http://${host.address}:${port}/`];
    await blackstart(['system', 'add', name, ...source, '--yes', '--sign', '--no-rehearse'], 'Stored');
  }
  await host.destroy();

  const rehearse = (which: string) => blackstart(['rehearse', which, '--operator', 'Kim', '--json'], '"uncompared":[]');
  // The first rehearsal only warms the caches.
  await rehearse('board');
  const one = await rehearse('board');
  const begun = Date.now();
  const all = await rehearse('--all');
  const { runs } = z.object({ runs: z.array(RunDocument).length(SYSTEMS.length) }).parse(JSON.parse(all.printed));
  for (const run of runs.slice(-1)) sayLongSteps(run, begun);
  compareTimes('six systems', all.seconds, 'one system', one.seconds, 2.5);
} finally {
  await lab.close();
}
