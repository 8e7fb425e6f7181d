// @needs hosts
/** Rebuilds a Helm release with a subchart, a claim and PostgreSQL as a StatefulSet on an empty cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { checkRebuildTarget } from '../../electron/engine/features/test-targets/check-rebuild-target.ts';
import { takeSnapshot } from '../../electron/engine/features/refresh/take-snapshot.ts';
import { saveSnapshotRecipient } from '../../electron/engine/snapshots/store/key.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { openSource } from '../../electron/engine/platforms/open-source.ts';
import { BLACKSTART } from '../integration/command-line.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { supportFile } from '../support/hosts/cache.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import {
  addOperatorDatabases,
  installOperatorDefinitions,
  LEDGER,
  MONGODB,
  reconcileAsOperatorStandIn,
} from '../support/hosts/kubernetes/operator-database.ts';
import { troubleOf } from '../support/hosts/laptop.ts';
import { type HelmShop, installHelmShop, NOTICE } from '../support/hosts/projects/helm-shop.ts';
import { ATTACHMENT, openBrowser } from '../support/hosts/projects/project.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';
import { type Registry, startRegistry } from '../support/hosts/registry.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { sampleObject } from '../support/kubernetes-snapshots.ts';
import { rebuildFiles } from '../support/rebuild-files.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../support/snapshots.ts';

const ANYWAY = ['--incident-start', 'now', '--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const ANSWERS = { confirmations: { fence: {}, cutover: {} }, secrets: { snapshot_key: { env: 'KEY' } } };
const LOGIN = { user: 'operator', password: 'made-up-push-password-8Zq' };
const settings = { kubernetes: 'shop', on: 'cluster' };
const placesOf = (namespace: string) => ({ cluster: { kubernetes: 'prod', namespace } });

/** A worker with an autoscaler, a Helm hook, a finished Job, and WAL archiving. */
const MORE = String.raw`pod() { echo "{ imagePullSecrets: [{ name: registry }], terminationGracePeriodSeconds: 1, restartPolicy: $1,
  containers: [{ name: main, image: '{{ .Values.global.registry }}/library/busybox:1', command: [sleep, '$2'] }] }"; }
cat >templates/more.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker }
spec: { selector: { matchLabels: { app: worker } }, template: { metadata: { labels: { app: worker } }, spec: $(pod Always 9999) } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: worker }
spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: worker } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: seed }
spec: { template: { spec: $(pod Never 0) } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: migrate, annotations: { helm.sh/hook: 'post-install,post-upgrade' } }
spec: { template: { spec: $(pod Never 0) } }
END
sed -i '/library.postgres/a\          args: [postgres, -c, archive_mode=on, -c, archive_command=true]' templates/*`;

const quotaOf = (hard: Record<string, string>) => sampleObject('v1', 'ResourceQuota', 'team', { spec: { hard } });

/** A range for whole pods sets no defaults, so it refuses a pod without resources. */
const LIMIT_RANGE = sampleObject('v1', 'LimitRange', 'team', {
  spec: {
    limits: [
      {
        type: 'Pod',
        min: { memory: '80Mi' },
        max: { cpu: '700m', memory: '200M' },
        maxLimitRequestRatio: { cpu: '3' },
      },
    ],
  },
});

describe('a rebuild on a cluster', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let cli: CommandFolder;
  let prod: Cluster;
  let dr: Cluster;
  let shop: HelmShop;
  let registry: Registry;
  let env: Record<string, string>;
  const books = (name = 'shop'): string => join(cli.folder, name);
  const openFolder = () =>
    openDataFolder({
      dataDir: cli.data,
      runbookDirs: [books()],
      clock: systemClock(),
      nodePath: process.execPath,
      launcher: BLACKSTART,
      env,
    });
  const withAnswers = (words: string[], answers: object = {}, folder = books()): string[] => [
    ...words,
    '--operator',
    'Kim',
    '--runbooks',
    folder,
    '--answers',
    cli.write('answers.yaml', stringify({ ...ANSWERS, ...answers })),
  ];
  const recover = (namespace: string, system = 'shop'): string[] => [
    'recover',
    system,
    '--to',
    `kubernetes://dr/${namespace}`,
    '--registry',
    registry.address,
    ...ANYWAY,
  ];
  async function carry(...args: Parameters<typeof withAnswers>): Promise<RunDocument> {
    const said = await cli.run(...withAnswers(...args), '--json');
    expect(said.stdout, said.stderr).not.toBe('');
    return z.object({ run: RunDocument }).parse(said.json()).run;
  }
  const stepOf = ({ steps }: RunDocument, id: string) => steps.find((step) => step.id === id);
  const expectSuccess = ({ state, steps }: RunDocument): void =>
    expect(state, steps.map((step) => `${step.id} ${step.state} ${step.reason ?? ''}`).join('\n')).toBe('succeeded');
  const inShop = (...args: string[]): Promise<string> => dr.kubectl(['--namespace=shop', ...args]);
  const inShell = (line: string): Promise<string> =>
    runProgram(['env', '-i', ...Object.entries(env).map((pair) => pair.join('=')), 'bash', '--norc', '-ec', line]);

  async function limit(namespace: string, hard: Record<string, string>, ...others: object[]): Promise<void> {
    const file = cli.write(
      'limits.json',
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [quotaOf(hard), ...others] }),
    );
    await inShell(`kubectl --context=dr --namespace=${namespace} apply --filename=${file}`);
    await dr.kubectl([
      'wait',
      `--namespace=${namespace}`,
      'quota/team',
      `--for=jsonpath={.status.hard.pods}=${hard['pods']}`,
    ]);
  }

  function writeFiles(folder: string): void {
    const snapshot = new SnapshotStore(cli.data).latest('shop') ?? expect.fail('no snapshot');
    const at = (name: string) => ({ at: join(cli.folder, 'nas', `shop-${name}-*`) });
    const fields = {
      system: 'shop',
      places: placesOf('shop'),
      snapshot: settings,
      master_key: { secret: 'shop-secrets/APP_KEY' },
      backups: { database: at('db'), files: at('files') },
      works: { http: `https://${SHOP.hostName}/`, contains: 'Storm lantern', within: '30s' },
    };
    const restores = [
      { backup: 'database', item: 'database:statefulset/db/shop' },
      { backup: 'files', item: 'volume:uploads' },
    ];
    mkdirSync(books(folder), { recursive: true });
    for (const [name, text] of Object.entries(rebuildFiles(snapshot, fields, restores)))
      cli.write(join(folder, name), text);
  }

  async function takeAccepted(system: string): Promise<void> {
    const folder = openFolder();
    const request = { settings: { ...settings, kubernetes: system }, definition: { places: placesOf(system) } };
    const source = openSource(folder, { ...request, baseDir: books() });
    await takeSnapshot(folder, { system, source, by: 'Kim', signal: AbortSignal.timeout(200_000) });
    await folder.close();
    const store = new SnapshotStore(cli.data);
    store.recordAccepted(system, store.latest(system)?.id ?? '');
  }

  beforeAll(async () => {
    lab = await startHostLab();
    prod = await startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'nginx' });
    env = {
      ...prod.env,
      KEY: SAMPLE_KEY,
      PASSWORD: "it's a secret",
      REGISTRY_AUTH_FILE: join(lab.folder, 'auth.json'),
    };
    cli = commandFolder(env);
    shop = await installHelmShop(lab, prod);
    await shop.changeChart(MORE);
    await shop.kubectl(['wait', '--for=condition=Complete', 'job/seed']);
    await shop.kubectl(['rollout', 'status', 'statefulset/db']);
    await shop.backUp(join(cli.folder, 'nas'));
    await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSWORD');
    mkdirSync(books());
    saveSnapshotRecipient(cli.data, SAMPLE_RECIPIENT);
    await addOperatorDatabases(prod, shop.registry);
    await takeAccepted('shop');
    await takeAccepted(LEDGER);
    for (const name of ['shop', 'mirrored']) writeFiles(name);
    [dr, registry] = await Promise.all([
      startCluster(lab, { context: 'dr', storageClass: 'disk', ingressClass: 'traefik' }),
      startRegistry(lab, { tls: true, login: LOGIN }),
    ]);
  }, FIRST_START_MS);

  afterAll(async () => {
    await lab.close();
    cli.remove();
  });

  it('lists all problems at once, and changes nothing', async () => {
    await dr.addContext('nobody', { namespace: 'default', name: 'default' });
    const folder = openFolder();
    const check = async (params: Record<string, string>) => {
      const found = await checkRebuildTarget(folder, 'shop-rebuild', { registry: registry.address, ...params });
      return { ...found, failed: found.findings.flatMap(({ about, outcome }) => (outcome === 'fail' ? about : [])) };
    };
    const unfit = await check({ cluster_context: 'dr', storage_classes: 'fast=ssd' });
    expect(unfit).toMatchObject({ failed: ['classes', 'registry'], is_occupied: false });
    expect(unfit.cluster?.ingress_classes).toEqual([{ old: 'nginx', new: 'traefik', options: ['traefik'] }]);
    expect(await check({ cluster_context: 'nobody' })).toMatchObject({
      failed: ['permissions', 'registry'],
      is_occupied: true,
    });
    expect(await check({})).toMatchObject({ failed: ['registry'], is_occupied: true });
    await dr.kubectl(['create', 'namespace', 'prepared']);
    const prepared = { cluster_context: 'dr', cluster_namespace: 'prepared' };
    await limit('prepared', { pods: '0' });
    expect((await check(prepared)).failed).toContain('admission');
    await limit('prepared', { pods: '5', 'limits.memory': '1Gi', 'requests.cpu': '1' }, LIMIT_RANGE);
    expect((await check(prepared)).findings).toContainEqual(
      expect.objectContaining({ about: 'admission', outcome: 'pass' }),
    );
    await folder.close();
    expect(await dr.kubectl(['get', 'namespaces'])).not.toContain('shop');
  });

  it('waits for the old site to stop, resumes after a kill, and serves the data', async () => {
    await inShell(
      `echo ${LOGIN.password} | skopeo login --username ${LOGIN.user} --password-stdin ${registry.address}`,
    );
    const refused = await carry(recover('shop'));
    expect(stepOf(refused, 'check-target')?.state, JSON.stringify(refused.steps[0])).toBe('succeeded');
    expect(stepOf(refused, 'check-old-site')?.reason).toContain('The old site still runs cronjob/reminders');
    await shop.destroy();
    const mails = lab.mail.messages.length;

    const retry = { failures: { 'check-old-site': [{ do: 'retry', reason: 'It is off now', by: 'Kim' }] } };
    const argv = [...withAnswers(['resume', refused.id], retry), '--json-lines', '--data-dir', cli.data];
    const child = spawn(BLACKSTART, argv, { env, detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
    let events = '';
    child.stdout.on('data', (chunk: Buffer) => {
      events += chunk.toString();
      if (
        /"step\.row-intent".*"row":"Set the owners, and count the files/u.test(events) &&
        child.pid !== undefined &&
        !child.killed
      ) {
        process.kill(-child.pid, 'SIGKILL');
        child.kill('SIGKILL');
      }
    });
    expect((await once(child, 'exit'))[1], events.slice(-3000)).toBe('SIGKILL');
    expect(await inShop('get', 'pods,ingresses', '--output=name')).not.toMatch(/web|notices|worker|ingress/u);

    const run = await carry(['resume', refused.id]);
    expectSuccess(run);
    expect(stepOf(run, 'restore-uploads')?.attempts).toBe(2);
    const browse = openBrowser(lab, SHOP.hostName, dr.host.address);
    expect([await browse('/card'), await browse('/notices')].join()).toMatch(
      new RegExp(`${SHOP.card}.*${NOTICE}`, 'su'),
    );
    const inWeb = (line: string): Promise<string> => inShop('exec', 'deployment/web', '--', 'sh', '-c', line);
    expect(await inWeb('cd /app/uploads; stat -c "%u %a" invoice.txt; ls -A; cat *')).toBe(
      `1000 600\ninvoice.txt\n${ATTACHMENT}`,
    );
    const archiveMode = (): Promise<string> =>
      inShop('exec', 'db-0', '--', 'psql', '-U', 'shop', '-Atc', 'SHOW archive_mode');
    expect(await archiveMode()).toBe('off\n');
    expect(await inShop('get', 'pods,jobs,hpa', '--output=name')).toMatch(
      /^pod\/db-0\npod\/notices\S+\npod\/web\S+\njob\.batch\/seed\n$/u,
    );
    expect(await inShop('get', 'secrets', '--output=json')).not.toContain('last-applied');
    for (const secret of [SHOP.databasePassword, SHOP.appKey, LOGIN.password])
      expect(filesWith(cli.data, secret)).toEqual([]);

    const production = await dr.kubectl(['get', 'namespace/kube-system', '--output=jsonpath={.metadata.uid}']);
    expect(new SnapshotStore(cli.data).productionClusters('shop')).toContain(production);
    const { dns, paused = [], action_items } = run.rebuild?.handover ?? {};
    expect(dns).toEqual([{ name: SHOP.hostName, type: 'A', old: prod.host.address, new: dr.host.address }]);
    expect(paused.map(({ name }) => name)).toEqual([
      'cronjob/reminders',
      'deployment/worker',
      'horizontalpodautoscaler/worker',
      'WAL archiving and backup sidecars of statefulset/db',
    ]);
    expect(action_items?.join('\n')).toMatch(/were renamed to .*registry login.*fast → disk, nginx → traefik/su);
    expect(parse(readFileSync(join(books(), 'system.yaml'), 'utf8')).places.cluster).toEqual({
      kubernetes: 'dr',
      namespace: 'shop',
    });

    await inWeb('rm /app/uploads/invoice.txt');
    const inPlace = { point_of_no_return: { 'restore-db': 'restore-db', 'restore-uploads': 'restore-uploads' } };
    // Its health check would request the shop by its public name.
    const text = readFileSync(join(books(), 'shop-restore.runbook.md'), 'utf8');
    cli.write('shop/shop-restore.runbook.md', text.slice(0, text.lastIndexOf('\n### ')));
    const answers = { ...inPlace, confirmations: {}, secrets: {} };
    for (const name of ['web', 'notices']) {
      await inShop('set', 'resources', `deployment/${name}`, '--limits=cpu=300m,memory=128Mi', '--requests=cpu=100m');
      await inShop('rollout', 'status', `deployment/${name}`);
    }
    await limit('shop', { pods: '1', 'limits.memory': '256Mi' }, LIMIT_RANGE);
    const overQuota = await carry(['recover', 'shop-restore', ...ANYWAY], answers);
    expect(stepOf(overQuota, 'stop')?.reason).toContain('exceeded quota: team');
    expect(await inShop('get', 'deployment/web', '--output=jsonpath={.spec.replicas}')).toBe('1');
    // The application uses all of this quota, so the pod only fits after the stop.
    await limit('shop', { pods: '3', 'limits.memory': '256Mi' });
    expectSuccess(await carry(['resume', overQuota.id, '--retry'], answers));
    await inShop('delete', 'quota/team', 'limitrange/team');
    expect(await inWeb('cat /app/uploads/invoice.txt')).toBe(ATTACHMENT);
    expect(await inShop('get', 'pods,jobs')).not.toMatch(/worker|reminders|blackstart/u);
    expect(lab.mail.messages).toHaveLength(mails);

    expect(await cli.run('normal', 'release', '--all', '--yes')).toMatchObject({ status: 0 });
    expect(await inShop('get', 'ingresses,secrets', '--output=json')).not.toContain('blackstart-held');
    await inShop('rollout', 'status', 'deployment/worker', '--timeout=60s');
    expect(
      await inShop('get', 'hpa,cronjobs', '--output=jsonpath={.items[*].spec.maxReplicas} {.items[*].spec.suspend}'),
    ).toBe('2 false');
    await vi.waitFor(async () => expect(await archiveMode()).toBe('on\n'), { timeout: 90_000, interval: 1000 });

    const helm = (...args: string[]): Promise<string> => dr.helm([...args, '--namespace=shop']);
    expect(await helm('list')).toMatch(/shop\s+shop\s+2\s.*deployed/u);
    expect(await helm('get', 'manifest', 'shop')).toContain(NOTICE);
    await helm('upgrade', 'shop', supportFile('projects', 'helm-shop'), '--reuse-values', '--set=notices.text=Closed');
    expect(await inShop('get', 'configmap/notices', '--output=jsonpath={.data.notices}')).toBe('Closed');

    const again = await carry(recover('shop'));
    expect(stepOf(again, 'overwrite')?.state).toBe('waiting');
    await cli.run('abort', again.id, '--reason', 'A test', '--by', 'Kim');
    await dr.kubectl(['delete', 'namespace', 'shop', '--wait=false']);
  });

  it('keeps the names of the images behind a mirror, in another namespace', async () => {
    registry = await startRegistry(lab, { tls: true });
    await dr.useRegistry(registry, [shop.registry.address]);
    await dr.kubectl(['create', 'namespace', 'shop-2']);
    await dr.kubectl(['create', 'configmap', 'notices', '--namespace=shop-2', '--from-literal=notices=Edited']);
    const confirmations = { ...ANSWERS.confirmations, overwrite: {} };
    const run = await carry(recover('shop-2'), { confirmations }, books('mirrored'));
    expectSuccess(run);
    const { copy = '' } = run.rebuild?.handover?.kept?.find(({ original }) => original === 'configmap/notices') ?? {};
    expect(atob(await dr.kubectl(['get', copy, '--namespace=shop-2', '--output=jsonpath={.data.notices}']))).toBe(
      'Edited',
    );
    const image = await dr.kubectl([
      'get',
      'deployment/web',
      '-n',
      'shop-2',
      '--output=jsonpath={..containers[0].image}',
    ]);
    expect(image).toBe(`${shop.registry.address}/shop/web:1.4.1`);
    expect(await dr.helm(['list', '--namespace=shop-2'])).toMatch(/shop\s+shop-2\s+2\s.*deployed/u);
  });

  it("does not count an operator's database as recovered until it has data", async () => {
    registry = await startRegistry(lab, { tls: true });
    await installOperatorDefinitions(dr);
    const snapshot = new SnapshotStore(cli.data).latest(LEDGER) ?? expect.fail('no snapshot');
    const fields = { system: LEDGER, places: placesOf(LEDGER), snapshot: { ...settings, kubernetes: LEDGER } };
    mkdirSync(books(LEDGER));
    for (const [name, text] of Object.entries(rebuildFiles(snapshot, fields, []))) cli.write(join(LEDGER, name), text);
    const waiting = await carry(recover(LEDGER, LEDGER), {}, books(LEDGER));
    expect(stepOf(waiting, 'operator-database')?.state, troubleOf(waiting)).toBe('waiting');
    const { stdout, stderr } = await cli.run(...withAnswers(['resume', waiting.id], {}, books(LEDGER)));
    const output = stdout + stderr;
    const confirmations = { ...ANSWERS.confirmations, 'operator-database': {}, 'health-check': {} };
    const resume = (): Promise<RunDocument> =>
      carry(['resume', waiting.id, '--retry'], { confirmations }, books(LEDGER));
    const whyStopped = async (): Promise<string> => {
      const run = await resume();
      return stepOf(run, 'start')?.reason ?? troubleOf(run);
    };
    expect(await whyStopped()).toContain('does not exist in the new cluster');

    const commandAfter = (words: string): string =>
      new RegExp(`${words}: (kubectl .*?(?:--filename=-|=COUNT))`, 'u').exec(output.replace(/\s+/gu, ' '))?.[1] ??
      expect.fail(output);
    await inShell(commandAfter('create it empty instead'));
    await reconcileAsOperatorStandIn(dr, `${registry.address}/library/postgres:15`);
    await dr.apply(MONGODB);
    expect(await whyStopped()).toContain('mongodbcommunity.mongodb.com/events may be empty');
    await inShell(commandAfter('own client, then run').replace('COUNT', '42'));
    expect(await whyStopped()).toContain('cluster.postgresql.cnpg.io/ledger is empty');

    const sql = 'CREATE TABLE entries AS SELECT 1 AS amount';
    await dr.kubectl(['exec', '-n', LEDGER, 'ledger-1', '--', 'psql', '-U', 'postgres', LEDGER, '-c', sql]);
    expectSuccess(await resume());
  });
});
