// @needs hosts, postgres
/** A cluster is added, rehearsed, lost with its registry, and rebuilt. The tests run in order. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { ATTRIBUTES_LOST } from '../../electron/contract/run/lost-attributes.ts';
import { requireLiveServer } from '../../electron/engine/snapshots/image-server/live-server.ts';
import { type GitServer, gitIn, startGitServer } from '../support/git-server.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, enforceNetworkPolicy, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { installNodeSetting, liveScriptOf } from '../support/hosts/kubernetes/image-server.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import {
  backUpForge,
  browseForge,
  definitionOf,
  installForge,
  INVOICES,
  POSTGRES_PASSWORD,
  queryForge,
} from '../support/hosts/projects/forge.ts';
import { openGiteaAttachment, waitForGitea } from '../support/hosts/projects/gitea-user.ts';
import { GITEA } from '../support/hosts/projects/gitea.ts';
import { REGISTRY_LOGIN } from '../support/hosts/projects/helm-shop.ts';
import { ATTACHMENT } from '../support/hosts/projects/project.ts';
import { recoverAll } from '../support/hosts/recover-all.ts';
import { type Registry, startRegistry } from '../support/hosts/registry.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { expectSameActions } from '../rules/same-actions.ts';

useCheapScryptStandIn();

const SLOW = { timeout: FIRST_START_MS };
const SAVE = ['--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
const CLUSTER_WIDE = ['get', 'namespaces,crds,ingressclasses,priorityclasses,clusterrolebindings', '--output=name'];
const Images = z.object({ server: z.object({ state: z.string(), needed_by: z.array(z.string()) }) });
const Setting = z.object({ setting: z.object({ script: z.string() }) });

const IMAGES = ['get', 'deploy,sts,cronjobs', '--all-namespaces', '--output=jsonpath={..image}'];

const ROLE = 'arn:aws:iam::111122223333:role/attachments';
const APPLICATION = 'application.argoproj.io/gitea';
const APPLICATION_CRD = definitionOf('Application', 'argoproj.io', 'v1alpha1');

let manifests: GitServer;
let deployed: string;
let lab: HostLab;
let prod: Cluster;
let target: Cluster;
let registry: Registry;
let laptop: Laptop;
let productionImage: string;
let hasFailed = false;

async function outputOf(...words: string[]): Promise<string> {
  const { stdout, stderr } = await laptop.run(...words);
  return stdout + stderr;
}

async function succeed(...words: string[]): Promise<void> {
  const { status, stdout, stderr } = await laptop.run(...words, '--yes', '--by', 'Kim');
  expect(status, stdout + stderr).toBe(0);
}

const imageOfPostgres = (cluster: Cluster): Promise<string> =>
  cluster.kubectl(['get', 'sts/postgres', '-n', 'db', '--output=jsonpath={.spec.template.spec.containers[0].image}']);

async function listSystems(): Promise<Record<string, SystemRow>> {
  const listed = await laptop.run('system', 'list', '--json');
  const { systems } = z.object({ systems: z.array(SystemRow) }).parse(listed.json());
  return Object.fromEntries(systems.map((row) => [row.system, row]));
}

/** The recovery must wait for a node that cannot pull from the laptop yet. */
async function prepareNodeLate(): Promise<void> {
  const listEvents = () => target.kubectl(['get', 'events', '--all-namespaces']);
  await expect.poll(listEvents, { timeout: 300_000, interval: 3_000 }).toContain('ErrImagePull');
  await installNodeSetting(target, liveScriptOf(laptop.data));
}

/** The objects stand in for Argo CD, External Secrets and EKS, none of which runs. */
async function addCloudStandIns(): Promise<void> {
  const secretKinds = ['ExternalSecret', 'SecretStore'].map((kind) => definitionOf(kind, 'external-secrets.io', 'v1'));
  await prod.apply(APPLICATION_CRD, ...secretKinds);
  await prod.kubectl(['wait', 'crds', '--all', '--for=condition=Established']);
  const object = (apiVersion: string, kind: string, name: string, body: object, annotations = {}) => ({
    apiVersion,
    kind,
    metadata: { name, namespace: 'git', annotations },
    ...body,
  });
  const source = { repoURL: manifests.url, targetRevision: 'main' };
  const sync = { status: 'Synced', revision: deployed, comparedTo: { source } };
  const secretKey = 'GITEA__security__SECRET_KEY';
  const data = [{ secretKey, remoteRef: { key: 'prod/gitea' } }];
  const provider = { aws: { service: 'SecretsManager' } };
  await prod.apply(
    object('argoproj.io/v1alpha1', 'Application', 'gitea', { spec: { source }, status: { sync } }),
    object('v1', 'ServiceAccount', 'attachments', {}, { 'eks.amazonaws.com/role-arn': ROLE }),
    object('v1', 'Secret', 'key', { stringData: { [secretKey]: GITEA.secretKey } }),
    object('external-secrets.io/v1', 'SecretStore', 'aws', { spec: { provider } }),
    object('external-secrets.io/v1', 'ExternalSecret', 'key', { spec: { secretStoreRef: { name: 'aws' }, data } }),
  );
}

beforeAll(async () => {
  lab = await startHostLab();
  prod = await startCluster(lab, { context: 'prod', storageClass: 'fast-ssd' });
  laptop = laptopFor(lab, 'git', prod.env);
  registry = await installForge(lab, prod);
  productionImage = await imageOfPostgres(prod);
  const job = ['cronjob', 'vacuum', '-n', 'db', '--schedule=0 0 29 2 *', '--image', productionImage];
  await prod.kubectl(['create', ...job, '--', 'vacuumdb', '--all']);
  manifests = await startGitServer();
  deployed = manifests.commit('replicas: 1');
  await addCloudStandIns();
  await backUpForge(prod, laptop.nas);
}, FIRST_START_MS);

beforeEach(({ skip, onTestFailed }) => {
  skip(hasFailed, 'An earlier step failed.');
  onTestFailed(() => {
    hasFailed = true;
  });
});

afterAll(async () => {
  await lab.close();
  laptop.remove();
  manifests.close();
});

it('adds every namespace with one command, and says what a new cluster must provide', SLOW, async () => {
  // The sandbox's context leads to production for now.
  await prod.kubectl(['config', 'set-context', 'staging', '--cluster=prod', '--user=prod']);
  const places = ['--from', 'kubernetes://prod', '--backups', laptop.nas, '--sandbox', 'kubernetes://staging'];
  const output = await outputOf('system', 'add', '--all', ...places, ...SAVE);
  expect(output).toContain('Found 3 systems');
  expect(output).not.toContain('Needs a decision');
  expect(output).toContain('servicemonitors.monitoring.coreos.com');
  expect(output).toContain('keys source --key KEY -- aws secretsmanager get-secret-value --secret-id=prod/gitea');
  const added = { verdict: 'not-rehearsed' };
  expect(await listSystems(), output).toMatchObject({
    db: added,
    traefik: added,
    git: { ...added, depends_on: ['db', 'traefik'] },
  });
});

it('makes them Ready, but only on a cluster that is not production and isolates them', SLOW, async () => {
  const rehearse = (what: string) => outputOf('rehearse', what, '--answers', laptop.write('none.yaml', '{}'));
  expect(await rehearse('traefik')).toContain("production's cluster id");
  expect(await prod.kubectl(CLUSTER_WIDE)).not.toContain('rehearsal');
  await prod.kubectl(['config', 'delete-context', 'staging']);
  await Promise.all([prod.host.destroy(), registry.host.destroy()]);

  const staging = await startCluster(lab, { context: 'staging', storageClass: 'disk' });
  const before = await staging.kubectl(CLUSTER_WIDE);
  const printed = await laptop.run('images', 'setting', '--sandbox', 'kubernetes://staging', '--json');
  await installNodeSetting(staging, Setting.parse(printed.json()).setting.script);
  expect(await rehearse('traefik')).toContain('does not enforce NetworkPolicy');
  expect(await listSystems()).toMatchObject({ traefik: { verdict: 'not-rehearsed' } });
  expect(await outputOf('rehearse', 'git', '--keep')).toContain('runs in a cluster');

  await enforceNetworkPolicy(staging);
  const output = await rehearse('--all');
  // The pod has BusyBox's tar, but the backup has no attributes to lose.
  expect(output).not.toContain(ATTRIBUTES_LOST);
  const ready = { verdict: 'ready' };
  expect(await listSystems(), output).toMatchObject({ db: ready, git: ready, traefik: ready });
  await expect.poll(() => staging.kubectl(CLUSTER_WIDE)).toBe(before);
  await staging.host.destroy();
});

it('rebuilds them with one command and no registry, and a user logs in over TLS', SLOW, async () => {
  const backups = laptop.backupDigests();
  target = await startCluster(lab, { context: 'dr', storageClass: 'local-disk' });
  await laptop.run(...ENROLL);
  const [{ runs, stderr }] = await Promise.all([
    recoverAll(laptop, '--to', 'kubernetes://dr', '--serve-images'),
    prepareNodeLate(),
  ]);
  expect(runs).toHaveLength(3);
  expect(stderr).toMatch(new RegExp(`${ROLE}.*issuer https://${target.host.address}:6443 .*:git:attachments`, 'u'));
  expect(await imageOfPostgres(target)).toBe(productionImage);
  expect(await openGiteaAttachment(await browseForge(lab, target))).toBe(ATTACHMENT);
  expect(await queryForge(target, 'billing', 'SELECT count(*) FROM invoices')).toBe(`${INVOICES}\n`);

  const restricted = '--selector=pod-security.kubernetes.io/enforce=restricted';
  const names = '--output=jsonpath={.items[*].metadata.name}';
  expect(await target.kubectl(['get', 'namespaces', restricted, names])).toBe('db git traefik');
  expect(await target.kubectl(['get', 'quota', '--all-namespaces', names])).toBe('quota quota quota');
  expect(await target.helm(['list', '-n', 'git', '--short'])).toBe('gitea\n');
  expect(await outputOf('normal')).toContain('servicemonitor');
  const { server } = Images.parse((await laptop.run('images', '--json')).json());
  expect(server.state).toBe('serving');
  expect(server.needed_by.toSorted()).toEqual(['db', 'git', 'traefik']);
  expect(laptop.backupDigests()).toEqual(backups);
  for (const secret of [GITEA.secretKey, GITEA.databasePassword, POSTGRES_PASSWORD, REGISTRY_LOGIN.password])
    expect(filesWith(laptop.data, secret)).toEqual([]);
});

it('shows whether Git has moved before it releases Argo CD, and has the deployed commit in the kit', SLOW, async () => {
  const askToRelease = () => outputOf('normal', 'release', `git/${APPLICATION}`);
  expect(await askToRelease()).toContain('Git has not moved');
  const later = manifests.commit('replicas: 2');
  expect(await askToRelease()).toMatch(
    new RegExp(`Git has moved.*${deployed.slice(0, 12)}.*${later.slice(0, 12)}`, 'u'),
  );
  manifests.state.isDown = true;
  expect(await askToRelease()).toContain('It is not known whether Git has moved');

  const exported = await laptop.run('system', 'export-git', 'git', '--to', 'bundles', '--json');
  const [{ path }] = z.object({ bundles: z.tuple([z.object({ path: z.string() })]) }).parse(exported.json()).bundles;
  gitIn(manifests.folder, 'clone', path, 'clone');
  expect(gitIn(join(manifests.folder, 'clone'), 'rev-parse', 'HEAD')).toBe(deployed);
  const kit = join(laptop.folder, 'kit');
  await pack(laptop, kit);
  expect(globSync('**/git-*.bundle.age', { cwd: kit })).not.toEqual([]);
  expect(filesWith(kit, deployed.concat(' HEAD'))).toEqual([]);

  await target.apply(APPLICATION_CRD);
  await target.kubectl(['wait', 'crds', '--all', '--for=condition=Established']);
  await succeed('normal', 'release', `git/${APPLICATION}`);
  expect(await target.kubectl(['get', APPLICATION, '-n', 'git', '--output=name'])).toContain(APPLICATION);
});

it('moves the images to a new registry, and stops serving them', SLOW, async () => {
  await succeed('normal', 'refresh');
  const { password } = requireLiveServer(laptop.data);
  const { address } = await startRegistry(lab, { tls: true });
  await succeed('normal', 'move-images', '--registry', address);
  expect((await laptop.run('images', '--json')).json()).toEqual({ server: null });
  // Two Gitea pods cannot share the claim, so a rolling update would never end.
  const fields = '--output=jsonpath={.spec.strategy.type} {.spec.template.spec.containers[0].image}';
  expect(await target.kubectl(['get', 'deployment/gitea', '-n', 'git', fields])).toContain(`RollingUpdate ${address}/`);
  const browse = await browseForge(lab, target);
  await waitForGitea(browse);
  expect(await openGiteaAttachment(browse)).toBe(ATTACHMENT);
  expect(await target.kubectl(['get', 'deploy', '-n', 'git', '--output=json'])).not.toContain('blackstart/strategy');

  await succeed('normal', 'release', 'db/cronjob/vacuum');
  expect(await target.kubectl(IMAGES)).not.toContain(`${registry.address}/`);
  await succeed('normal', 'refresh');
  expect(filesWith(laptop.data, password)).toEqual([]);
});

it('has done what its rehearsal did', () => expectSameActions(laptop.data));
