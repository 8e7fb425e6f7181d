// @needs hosts, postgres, mariadb, redis, sqlite3, conda, docker, age, skopeo
/** One project with a real database of each engine is rebuilt. */
import { statSync, truncateSync } from 'node:fs';
import { delimiter } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SNAPSHOT_CREDENTIAL } from '../../electron/contract/snapshot.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import {
  DEPOT_ENGINES,
  addItem,
  backUpDepot,
  countItems,
  DEPOT_PASSWORD,
  DEPOT_PRODUCT,
  installDepot,
} from '../support/hosts/projects/depot.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { installMongoDb } from '../support/mongodb.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';

useCheapScryptStandIn();

const SETTINGS = [
  '--not-needed=tls=Internal',
  '--not-needed=master-key=None',
  '--health-check=http://depot.example.com:8080/',
  `--expect=${DEPOT_PRODUCT}`,
];
const OVERWRITE =
  'confirmations: { review: {}, fence: {}, overwrite: {} }\npoint_of_no_return: { overwrite: overwrite }\n';

async function expectItems(host: Host, count: number): Promise<void> {
  const expected = DEPOT_ENGINES.map((id) => `${id} ${count}\n`).join('');
  await expect.poll(() => countItems(host), { timeout: 60_000, interval: 1000 }).toBe(expected);
}

it(
  'rebuilds all five databases, and keeps their data if the dumps are truncated',
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    const PATH = [await pathWithCompose(), (await installMongoDb()).path].join(delimiter);
    const laptop = laptopFor(lab, 'depot', { PATH, SAMPLE_KEY });
    onTestFinished(laptop.remove);
    await laptop.run('credentials', 'set', SNAPSHOT_CREDENTIAL, '--value-env', 'SAMPLE_KEY');
    const old = await lab.startHost({ engine: 'docker' });
    await installDepot(old);
    await addItem(old, 'lantern');
    const dumps = await backUpDepot(old, laptop.nas);
    // A rehearsal would restore and compare the same dumps as the rebuild below.
    const added = await laptop.add(old, ...SETTINGS, ...(isLongRun ? [] : ['--no-rehearse']));
    const verdict = isLongRun ? 'ready' : 'not-rehearsed';
    expect.soft(await laptop.status(), added.stdout + added.stderr).toMatchObject({ verdict });
    await old.destroy();

    const empty = await lab.startHost({ engine: 'docker' });
    const run = await laptop.rebuildOn(empty);
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect.soft(run.coverage?.comparison).toMatchObject({ has_baseline: true, not_ready: [], at_risk: [] });
    await expectItems(empty, 1);
    await addItem(empty, 'compass');

    for (const dump of dumps) truncateSync(dump, Math.floor(statSync(dump).size * 0.7));
    const failed = await laptop.rebuildOn(
      empty,
      '--proceed-not-ready=A test',
      '--acknowledge-unsigned=A test',
      '--answers',
      laptop.write('overwrite.yaml', OVERWRITE),
    );
    expect.soft(troubleOf(failed)).toMatch(/^restore-[\w-]+: failed .*truncated/mu);
    await empty.run('docker start $(docker ps --all --quiet)');
    await expectItems(empty, 2);
    expect(filesWith(laptop.data, DEPOT_PASSWORD)).toEqual([]);
  },
);
