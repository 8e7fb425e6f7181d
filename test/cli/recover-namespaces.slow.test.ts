/** Plans the recovery of two namespaces of one lost cluster. No cluster is contacted. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { type DataFolder, openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { listLivePlans } from '../../electron/engine/features/start-incident/cluster-plans.ts';
import { prepareIncident } from '../../electron/engine/features/start-incident/prepare-incident.ts';
import { readIncidents } from '../../electron/engine/recovery/incident/read-incidents.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';
import { sampleKubernetesReading } from '../support/kubernetes-snapshots.ts';
import { rebuildFiles } from '../support/rebuild-files.ts';
import { storeSnapshot } from '../support/snapshots.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { createNeed, NO_LINKS } from '../../electron/contract/links.ts';
import { rehearseSystems } from '../../electron/engine/features/rehearsal/rehearse-systems.ts';
import { listProvidedEarlier } from '../../electron/engine/features/start-incident/cluster-neighbours.ts';
import { planIncident } from '../../electron/engine/features/start-incident/plan-incident.ts';

useCheapScryptStandIn();

const REGISTRY = 'registry.dr.invalid';
const ANYWAY = ['--operator', 'Kim', '--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const PASSWORD = 'a long passphrase';
/** Without kubectl and skopeo, each run stops at its first step. */
const ENV = { PATH: '/nonexistent', PASSWORD };
let cli: CommandFolder;
let since: string;

async function withFolder<T>(use: (folder: DataFolder) => T | Promise<T>): Promise<T> {
  const runbookDirs = [join(cli.folder, 'books')];
  const folder = openDataFolder({
    dataDir: cli.data,
    runbookDirs,
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: '',
    env: ENV,
  });
  try {
    return await use(folder);
  } finally {
    await folder.close();
  }
}

const findPlan = ({ journal }: DataFolder, system: string) =>
  listLivePlans(readIncidents(journal)).findLast((one) => one.system === system) ??
  expect.fail(`no plan for ${system}`);
const planOf = (system: string) => withFolder((folder) => findPlan(folder, system).plan);
const recover = (...args: string[]) =>
  cli.run('recover', ...args, ...ANYWAY, '--incident-start', since, '--runbooks', join(cli.folder, 'books'), '--json');

async function start(...args: string[]): Promise<void> {
  const started = await recover(...args);
  expect(started.stdout, started.stderr).not.toBe('');
}

async function startAndAbort(...args: string[]): Promise<void> {
  await start(...args);
  const open = await withFolder(({ runs }) => runs.incidentStates().filter(({ finished }) => finished === null));
  for (const { id } of open) await cli.run('abort', id, '--reason', 'A test', '--by', 'Kim');
}

type Variant = Parameters<typeof sampleKubernetesReading>[0] & { fields?: object };

async function addSystem(
  system: string,
  context: string,
  { runtime, deployment, fields }: Variant = {},
): Promise<void> {
  const reading = await sampleKubernetesReading({
    runtime: { ...runtime, namespace: system },
    deployment: { ...deployment },
  });
  await storeSnapshot(cli.data, reading, { system });
  const places = { cluster: { kubernetes: context, namespace: system } };
  const files = rebuildFiles(
    reading.deployment,
    { system, places, snapshot: { kubernetes: system, on: 'cluster' }, ...fields },
    [],
  );
  mkdirSync(join(cli.folder, 'books', system), { recursive: true });
  for (const [name, text] of Object.entries(files)) cli.write(join('books', system, name), text);
}

beforeEach(async () => {
  cli = commandFolder(ENV);
  since = new Date(Date.now() - 60_000).toISOString();
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSWORD');
  for (const system of ['mail', 'wiki']) await addSystem(system, 'prod');
});
afterEach(() => cli.remove());

it('refuses one namespace as the target of all systems', async () => {
  const refused = await recover('--all', '--to', 'kubernetes://dr/mail');
  expect(errorOf(refused)).toMatchObject({ code: 'usage', message: expect.stringContaining('into one namespace') });
});

describe('with dependencies', () => {
  const rehearsal = { places: { cluster: { kubernetes: 'staging' } } };
  const provides = ['ingressclass/nginx'];
  const cluster_wide = { objects: [], provides, references: [], controllers: ['deployment/web'], resources: [] };
  beforeEach(async () => {
    const need = createNeed({
      kind: 'database',
      name: 'db.mail',
      at: { namespace: 'mail', service: 'db' },
      found_by: 'setting',
    });
    await addSystem('nginx', 'prod', { runtime: { cluster_wide }, fields: { rehearsal } });
    const deployment = { links: { ...NO_LINKS, needs: [need] } };
    await addSystem('git', 'prod', { deployment, fields: { rehearsal, depends_on: ['nginx', 'mail'] } });
  });

  it('only counts what the selected dependencies provide', () =>
    withFolder(async (folder) => {
      const providedWith = async (...names: string[]) => {
        const targets = { 'kubernetes://prod': 'kubernetes://dr' };
        const { systems } = await planIncident(folder, { systems: names, mode: 'live', targets }, new Map());
        return systems.map((one) => listProvidedEarlier(cli.data, systems, one));
      };
      expect(await providedWith('git', 'nginx')).toEqual([[], provides]);
      expect(await providedWith('git')).toEqual([[]]);
    }));

  it("does not make an application wait for its controller's cutover", async () => {
    await start('git', 'nginx', '--to', 'kubernetes://dr', '--registry', REGISTRY);
    await withFolder((folder) => {
      expect(findPlan(folder, 'git').incident.plans.get('git-rebuild')?.before_cutover_of).toEqual(['nginx']);
    });
  });

  it('names what a sandbox cannot run, instead of failing the system', () =>
    withFolder(async (folder) => {
      const results = await rehearseSystems(folder, {
        systems: ['git'],
        by: 'Kim',
        signal: new AbortController().signal,
      });
      expect(Object.fromEntries(results.map(({ system, problem }) => [system, problem]))).toEqual({
        nginx: expect.stringContaining('needs access to the whole cluster'),
        mail: expect.stringContaining('A sandbox cluster'),
        git: expect.stringContaining('Its dependency Mail, which does not run on the same sandbox'),
      });
    }));

  it("passes a service principal's login to kubectl", () =>
    withFolder(({ library }) => {
      expect(library.find('git-rebuild').runbook.front.env_pass).toContain('AAD_SERVICE_PRINCIPAL_CLIENT_SECRET');
    }));
});

it('starts nothing without exactly one valid source for the images', async () => {
  for (const [options, message] of [
    [[], 'No source is selected'],
    [['--serve-images', '--registry', REGISTRY], 'cannot be combined'],
    [['--serve-address', 'everywhere'], 'cannot be served'],
  ] as const) {
    const refused = await recover('mail', '--to', 'kubernetes://dr', ...options);
    expect(errorOf(refused)).toMatchObject({ code: 'usage', message: expect.stringContaining(message) });
  }
  expect(await withFolder(({ journal }) => readIncidents(journal))).toEqual([]);
});

describe('after one system was sent to a new namespace', () => {
  beforeEach(() => start('mail', '--to', 'kubernetes://dr/mail-2', '--registry', REGISTRY));

  it('gives another system the cluster and the registry, but not that namespace', async () => {
    await startAndAbort('wiki');
    expect(await planOf('wiki')).toMatchObject({
      target: 'kubernetes://dr',
      namespace: 'wiki',
      params: { registry: REGISTRY, addresses: 'mail.svc=mail-2.svc' },
    });
    await startAndAbort('mail');
    expect(await planOf('mail')).toMatchObject({ namespace: 'mail-2', earlier_runs: 1 });
    await startAndAbort('mail', '--to', 'kubernetes://dr', '--serve-images');
    expect(await planOf('mail')).toMatchObject({ namespace: 'mail', params: { registry: 'laptop' } });
  });

  it('keeps the namespaces apart in the window and with --all', async () => {
    await startAndAbort('wiki');
    const targets = { 'kubernetes://prod': 'kubernetes://dr' };
    const { systems } = await withFolder((folder) =>
      prepareIncident(folder, { systems: ['mail', 'wiki'], mode: 'live', targets }),
    );
    const shown = systems.map(({ run }) => run?.questions.find(({ name }) => name === 'cluster_namespace')?.value);
    expect(shown).toEqual(['mail-2', 'wiki']);
    await startAndAbort('--all');
    expect(await planOf('mail')).toMatchObject({ namespace: 'mail-2', earlier_runs: 1 });
    expect((await planOf('wiki')).namespace).toBe('wiki');
  });

  it('keeps that cluster when --all names a target for another site', async () => {
    await startAndAbort('wiki');
    await addSystem('chat', 'edge');
    await startAndAbort('--all', '--to', 'chat=kubernetes://spare', '--param', 'chat:registry=laptop');
    expect((await planOf('chat')).target).toBe('kubernetes://spare');
    expect(await planOf('wiki')).toMatchObject({ target: 'kubernetes://dr', earlier_runs: 1 });
    expect(await planOf('mail')).toMatchObject({
      namespace: 'mail-2',
      params: { registry: REGISTRY },
      earlier_runs: 1,
    });
  });
});
