// @needs hosts, age, ssss, shellcheck
/** Restores claims on real clusters through a stand-in for Velero: in a sandbox, in a rebuild, in place and from paper. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { SNAPSHOT_CREDENTIAL } from '../../electron/contract/snapshot.ts';
import {
  backUpAsVeleroStandIn,
  backupLocation,
  type StandInBackup,
  startVeleroStandIn,
} from '../lab/velero/server-stand-in.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, enforceNetworkPolicy, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { installHelmShop } from '../support/hosts/projects/helm-shop.ts';
import { ATTACHMENT } from '../support/hosts/projects/project.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { startRegistry } from '../support/hosts/registry.ts';

useCheapScryptStandIn();

const SLOW = { timeout: FIRST_START_MS };
const UNVERIFIED = ['--proceed-not-ready', 'No sandbox has restored this backup'];
const METHODS = { uploads: 'files', 'data-db-0': 'native' } as const;

let lab: HostLab;
let dr: Cluster;
let laptop: Laptop;
let registry: string;
let earlier: StandInBackup;
let stopVelero = (): void => {};

const inWeb = (namespace: string, script: string): Promise<string> =>
  dr.kubectl(['-n', namespace, 'exec', 'deployment/web', '--container=web', '--', 'sh', '-c', script]);
const readUploads = (namespace: string): Promise<string> => inWeb(namespace, 'cat /app/uploads/*');

beforeAll(async () => {
  lab = await startHostLab();
  const prod = await startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'public' });
  const shop = await installHelmShop(lab, prod);
  registry = (await startRegistry(lab, { tls: true })).address;
  laptop = laptopFor(lab, 'shop', { ...prod.env, SAMPLE_KEY });
  await laptop.run('credentials', 'set', SNAPSHOT_CREDENTIAL, '--value-env', 'SAMPLE_KEY');
  const backUp = () =>
    backUpAsVeleroStandIn(prod, { namespace: 'shop', bucket: laptop.nas, scratch: lab.folder }, METHODS);
  earlier = await backUp();
  dr = await startCluster(lab, { context: 'dr', storageClass: 'disk', ingressClass: 'traefik' });
  await shop.kubectl(['exec', 'deployment/web', '--container=web', '--', 'sh', '-c', 'echo later >/app/uploads/later']);
  stopVelero = await startVeleroStandIn(dr, [earlier, await backUp()]);
  await enforceNetworkPolicy(dr);
  const sandbox = ['--sandbox', 'kubernetes://dr', '--sandbox-registry', registry, '--no-rehearse', '--no-nightly'];
  await laptop.add({ url: 'kubernetes://prod/shop' }, ...sandbox);
  await shop.destroy();
}, FIRST_START_MS);

afterAll(async () => {
  stopVelero();
  await lab.close();
  laptop.remove();
});

const rehearse = () => laptop.run('rehearse', 'shop', '--answers', laptop.write('none.yaml', '{}'));

it.runIf(isLongRun)('refuses a cluster that can write to the bucket, and does not blame the backup', SLOW, async () => {
  await dr.apply(backupLocation('second', 'ReadWrite'));
  const { stdout, stderr } = await rehearse();
  await dr.kubectl(['-n', 'velero', 'delete', 'backupstoragelocation/second']);
  expect(stdout + stderr).toContain('backup location second is writable');
});

it('is not verified until a sandbox has restored it', SLOW, async () => {
  expect.soft(await laptop.status()).toMatchObject({ verdict: 'not-checked', fix: { action: 'rehearse' } });
  const { stdout, stderr } = await rehearse();
  const status = await laptop.status();
  expect(status, stdout + stderr + JSON.stringify(status.prerequisites)).toMatchObject({ verdict: 'ready' });
});

it('rebuilds an earlier restore point, in another namespace and class', SLOW, async () => {
  const betweenBackups = new Date(Date.parse(earlier.completed) + 1000).toISOString();
  const run = await laptop.rebuildOn(
    { url: 'kubernetes://dr/store' },
    '--registry',
    registry,
    '--time',
    betweenBackups,
    ...UNVERIFIED,
  );
  expect(run.state, troubleOf(run)).toBe('succeeded');
  expect(await readUploads('store')).toBe(ATTACHMENT);
  const list = (what: string, field: string) =>
    dr.kubectl(['-n', 'store', 'get', what, `--output=jsonpath={.items[*].${field}}`]);
  expect(await list('pvc', 'spec.storageClassName')).toBe('disk disk');
  expect(await list('pods', 'metadata.labels')).not.toContain('velero');
  expect(lab.mail.messages.filter((message) => !message.includes('from prod-node'))).toEqual([]);
});

it.runIf(isLongRun)('restores in place, and keeps the previous volumes', SLOW, async () => {
  await inWeb('store', 'echo spoilt >/app/uploads/stray');
  const answers = laptop.write(
    'in-place.yaml',
    'confirmations: { works: {} }\npoint_of_no_return: { restore-uploads: restore-uploads, restore-data-db-0: restore-data-db-0 }',
  );
  const { status, stdout, stderr } = await laptop.run(
    'recover',
    'shop-restore',
    '--incident-start',
    'now',
    '--operator',
    'Kim',
    '--answers',
    answers,
    ...UNVERIFIED,
  );
  expect(status, stdout + stderr).toBe(0);
  expect(await readUploads('store')).toBe(`${ATTACHMENT}later\n`);
  expect((await dr.kubectl(['get', 'pv'])).match(/Retain +Released/gu)).toHaveLength(2);
});
