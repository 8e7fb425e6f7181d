/** The parts of adding a namespace that need no cluster. */
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { settingsProblem, type AddSettings } from '../../../../electron/contract/add-system.ts';
import { SystemFile } from '../../../../electron/contract/system.ts';
import { targetOfContext } from '../../../../electron/engine/features/add-system/cluster-targets.ts';
import { withShellSettings } from '../../../../electron/engine/features/add-system/nightly-access.ts';
import { proposeOrigins } from '../../../../electron/engine/snapshots/sources/site/site-address.ts';
import { planAddedSystem } from '../../../../electron/engine/features/system-plan/plan-added.ts';
import { sandboxOf, withSandbox } from '../../../../electron/engine/features/system-plan/sandbox-target.ts';
import { requireValidPlan } from '../../../../electron/engine/features/system-plan/save-plan.ts';
import { writePlan } from '../../../../electron/engine/features/system-plan/write-plan.ts';
import { listContexts } from '../../../../electron/engine/platforms/kubernetes/read/contexts.ts';
import { withLiveSite } from '../../../../electron/engine/snapshots/sources/live-site.ts';
import { commandFolder, errorOf } from '../../../support/command-folder.ts';
import { sampleKubernetesReading } from '../../../support/kubernetes-snapshots.ts';
import { sampleProposal } from '../../../support/sample-proposal.ts';

function temporaryHome() {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  mkdirSync(join(cli.folder, '.kube'));
  const kubeconfig = (path: string, names: string[], more = {}): string => {
    const contexts = names.map((name) => ({ name, context: { cluster: name, user: name } }));
    const entries = names.map((name) => ({ name }));
    return cli.write(path, stringify({ contexts, clusters: entries, users: entries, ...more }));
  };
  return { ...cli, kubeconfig };
}

it('names the kubeconfig of a context, unless the nightly run finds it by itself', () => {
  const { folder: HOME, kubeconfig } = temporaryHome();
  const own = kubeconfig('.kube/config', ['dr']);
  const work = kubeconfig('work', ['dr', 'prod'], { 'current-context': 'prod' });
  const env = { HOME, KUBECONFIG: [own, work].join(delimiter) };
  expect(listContexts(env).map(({ name }) => name)).toEqual(['prod', 'dr']);
  expect(targetOfContext(env, 'dr', [''])).toEqual({ kubernetes: 'dr' });
  expect(targetOfContext(env, 'prod', [''])).toEqual({ kubernetes: 'prod', kubeconfig: work });
  expect(targetOfContext({ HOME }, 'dr', [work, ''])).toEqual({ kubernetes: 'dr', kubeconfig: work });
  expect(() => targetOfContext({ HOME }, 'prod', [''])).toThrow(expect.objectContaining({ code: 'not-found' }));
});

it('refuses wrong options before it contacts a cluster', async () => {
  const { run, kubeconfig } = temporaryHome();
  const file = kubeconfig('config', ['prod']);
  const add = async (...more: string[]) =>
    errorOf(await run('system', 'add', 'shop', '--json', '--kubeconfig', file, '--from', ...more));
  expect(await add('kubernetes://staging/shop')).toMatchObject({ code: 'not-found', hint: 'Use one of: prod.' });
  expect((await add('kubernetes://staging/shop', '--sudo')).code).toBe('usage');
  expect((await add('kubernetes://staging/shop', '--sandbox', 'dr')).code).toBe('usage');
  expect((await add('kubernetes://staging/shop', '--sandbox', 'kubernetes://dr')).message).toContain('context dr');
});

it('writes the S3 settings of the shell into the system file, and lets options win', () => {
  const env = { AWS_ENDPOINT_URL: 'https://s3.invalid', AWS_CA_BUNDLE: '/etc/ca.pem', AWS_PROFILE: 'backup' };
  const kept = { endpoint: 'https://s3.invalid', ca: '/etc/ca.pem', credentials: 'backup' };
  expect(withShellSettings({ at: 's3://backups' }, env)).toEqual({ at: 's3://backups', ...kept });
  expect(withShellSettings({ at: 's3://backups', ca: '/own.pem' }, env).ca).toBe('/own.pem');
  expect(withShellSettings({ at: '/mnt/nas', ...kept }, env)).toEqual({ at: '/mnt/nas' });
});

it('reads the live site at the address of its Ingress, under its own host name', async () => {
  const server = createServer(({ url, headers }, response) => {
    if (url === '/') response.writeHead(302, { location: '/tenants' }).end();
    else response.end(`Teapot at ${headers.host}`);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());
  const route = { object: 'ingress/shop', has_tls: true, addresses: ['127.0.0.1'] };
  const hosts = ['*.shop.invalid', 'shop.invalid'].map((name) => ({ ...route, name }));
  const reading = await sampleKubernetesReading({ runtime: { hosts } });
  expect(proposeOrigins(reading)).toEqual(['https://shop.invalid']);
  const site = { access: null, deployment: reading.deployment, env: { PATH: process.env['PATH'] } };
  const origin = `http://shop.invalid:${port}`;
  const page = await withLiveSite(site, new AbortController().signal, async (read) => read?.(`${origin}/`));
  expect(page).toMatchObject({ url: `${origin}/tenants`, status: 200 });
  expect(page?.body.trim()).toBe(`Teapot at shop.invalid:${port}`);
});

const SANDBOX = { sandbox: 'test', sandbox_registry: 'http://registry.invalid:5000' };

it.each<[Partial<AddSettings>, RegExp]>([
  [{ ...SANDBOX, sandbox: 'prod' }, /is production/u],
  [{ ...SANDBOX, sandbox: '' }, /Enter the context/u],
  [{ ...SANDBOX, sandbox_registry: 'laptop@home' }, /Enter the registry/u],
  [{ ...SANDBOX, sandbox_registry: 'kim:secret@registry.invalid' }, /Enter the registry/u],
  [SANDBOX, /^$/u],
])('checks the sandbox %j', (changed, problem) => {
  const proposal = sampleProposal();
  expect(settingsProblem(proposal, { ...proposal.settings, ...changed }) ?? '').toMatch(problem);
});

it('sets and removes the sandbox, and keeps the other settings of a rehearsal', () => {
  const system = { snapshot: { kubernetes: 'shop', on: 'cluster' }, rehearsal: { values: { region: 'north' } } };
  const added = { ...system, rehearsal: withSandbox(system, 'cluster', { kubernetes: 'test' }, 'registry.invalid') };
  expect([sandboxOf(system), sandboxOf(added)]).toEqual([null, { kubernetes: 'test' }]);
  expect(withSandbox(added, 'cluster', null, '')).toEqual({ places: {}, values: { region: 'north' } });
});

it('plans a valid system file with the cluster and its sandbox', async () => {
  const { folder } = temporaryHome();
  const { plans } = planAddedSystem({
    tls: sampleProposal().tls,
    system: 'shop',
    systemPath: join(folder, 'shop.system.yaml'),
    existing: null,
    covers: [],
    host: { kubernetes: 'prod', namespace: 'shop' },
    snapshot: { kubernetes: 'shop', on: 'cluster' },
    deployment: (await sampleKubernetesReading()).deployment,
    settings: { ...sampleProposal().settings, ...SANDBOX },
    sandbox: { kubernetes: 'test' },
    author: { owner: 'Kim', now: new Date() },
  });
  plans.forEach(requireValidPlan);
  const { runbook, beside } = writePlan(plans[0]);
  expect(SystemFile.parse(parse(beside.get('shop.system.yaml') ?? ''))).toMatchObject({
    places: { cluster: { kubernetes: 'prod', namespace: 'shop' } },
    snapshot: { kubernetes: 'shop', on: 'cluster', paused: ['cronjob/report'] },
    rehearsal: { places: { cluster: { kubernetes: 'test' } }, values: { registry: SANDBOX.sandbox_registry } },
  });
  expect(runbook).toContain('The cluster of Shop is lost.');
});
