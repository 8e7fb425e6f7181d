// @needs hosts, postgres
/** Adopts Kravn and Ampora for their lab deployments at a terminal, destroys production, and recovers both. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { openValue } from '../support/open-value.ts';
import { AUDIT_ENTRIES } from '../lab/kravn/kravn-data.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { BUCKET_KEYS } from '../support/hosts/bucket.ts';
import { PGBACKREST, pgbackrest, startDatabaseHost } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, enforceNetworkPolicy, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { AMPORA, installAmpora, installKravn, KRAVN } from '../support/hosts/projects/examples.ts';
import type { OutsideDatabase } from '../support/hosts/projects/helm-shop.ts';
import { openBrowser } from '../support/hosts/projects/project.ts';
import { type Registry, startRegistry } from '../support/hosts/registry.ts';
import { filesWith } from '../support/secret-traces.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';

const SLOW = { timeout: FIRST_START_MS };
const SITES = { kravn: KRAVN, ampora: AMPORA };
type System = keyof typeof SITES;

let lab: HostLab;
let prod: Cluster;
let dr: Cluster;
let oldRegistry: Registry;
let newRegistry: Registry;
let database: OutsideDatabase;
let laptops: Record<System, Laptop>;

beforeAll(async () => {
  lab = await startHostLab();
  [prod, dr, oldRegistry, newRegistry] = await Promise.all([
    startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'public' }),
    startCluster(lab, { context: 'dr', storageClass: 'disk', ingressClass: 'traefik' }),
    startRegistry(lab, { tls: true }),
    startRegistry(lab, { tls: true }),
  ]);
  await enforceNetworkPolicy(dr);
  laptops = { kravn: laptopFor(lab, 'kravn', prod.env), ampora: laptopFor(lab, 'ampora', prod.env) };
  await installKravn({ lab, cluster: prod, registry: oldRegistry }, laptops.kravn.nas);
  database = await installAmpora({ lab, cluster: prod, registry: oldRegistry });
}, FIRST_START_MS);

afterAll(async () => {
  await lab.close();
  for (const laptop of Object.values(laptops)) laptop.remove();
});

/** Each system is the first on its laptop. The command would wait forever at any further prompt. */
async function adopt(system: System, backups: string, passphrase?: string): Promise<string> {
  const { folder, data } = laptops[system];
  const store = { ...BUCKET_KEYS, AWS_ENDPOINT_URL: database.bucket.endpoint, AWS_CA_BUNDLE: lab.authority };
  const source = ['--from', `kubernetes://prod/${SITES[system].namespace}`, '--template', system];
  const terminal = spawnInTerminal(['system', 'add', system, ...source, '--no-nightly', '--data-dir', data], {
    cwd: folder,
    env: { ...prod.env, ...OPERATOR_ENV, ...store },
    patienceMs: 300_000,
  });
  await terminal.at('Where are the backups?', backups);
  if (passphrase !== undefined) await terminal.at('Passphrase:', passphrase);
  await terminal.at('Press Enter to add', '');
  await terminal.at('the new credential file', PASSPHRASE);
  await terminal.at('Confirm new passphrase', PASSPHRASE);
  await terminal.at('Sign these files', 'y');
  const { shown, status } = await terminal.end();
  expect(status, shown).toBe(0);
  const { verdict, prerequisites } = await laptops[system].status();
  expect([verdict, ...new Set(Object.values(prerequisites).map(({ state }) => state))], shown).toEqual([
    'not-rehearsed',
    'ok',
  ]);
  return shown;
}

/** @returns The ids of the steps that ran. */
async function recover(system: System, confirmed: string[], ...options: string[]): Promise<string[]> {
  const laptop = laptops[system];
  await laptop.run(...ENROLL);
  const confirmations = Object.fromEntries(confirmed.map((id) => [id, { note: 'Checked.' }]));
  const answers = laptop.write('answers.yaml', JSON.stringify({ confirmations }));
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers, '--json'];
  const target = ['--to', 'kubernetes://dr', '--registry', newRegistry.address];
  const { stdout, stderr } = await laptop.run('recover', system, ...target, ...start, ...options);
  expect(stdout, stderr).not.toBe('');
  const { run } = z.object({ run: RunDocument }).parse(JSON.parse(stdout));
  expect(run.state, troubleOf(run)).toBe('succeeded');
  const journal = openJournal({ dataDir: laptop.data, clock: systemClock() });
  const types = [...journal.events({ run: run.id })].map(({ type }) => type);
  journal.close();
  expect(types.length).toBeGreaterThan(run.steps.length);
  expect(types).not.toContain('step.simulated');
  expect(filesWith(laptop.folder, SITES[system].key)).toEqual([]);
  return run.steps.flatMap(({ id, state }) => (state === 'succeeded' ? id : []));
}

function rebuiltSite(system: System) {
  const { namespace, workload, hostName } = SITES[system];
  const inPod = async (...argv: string[]): Promise<string> =>
    (await dr.kubectl(['-n', namespace, 'exec', workload, '--', ...argv])).trim();
  const sql = (query: string): Promise<string> => inPod('example-app', 'sql', query);
  const decrypt = async (query: string, variable: string): Promise<string> =>
    openValue(await sql(query), Buffer.from(await inPod('bash', '-c', 'echo "${!0}"', variable))).toString();
  return { sql, decrypt, browse: openBrowser(lab, hostName, dr.host.address) };
}

it("checks Kravn's data without the template", SLOW, async () => {
  const laptop = laptopFor(lab, 'kravn', prod.env);
  onTestFinished(laptop.remove);
  cpSync(laptops.kravn.nas, laptop.nas, { recursive: true });
  const { stdout } = await laptop.add({ url: `kubernetes://prod/${KRAVN.namespace}` }, '--no-nightly', '--no-rehearse');
  expect((await laptop.status()).prerequisites, stdout).toMatchObject({
    backups: { state: 'ok' },
    keys: { state: 'ok' },
  });

  const inServer = ['-n', KRAVN.namespace, 'exec', 'postgres-0', '--'];
  const sql = (text: string, database = 'gateway') =>
    prod.kubectl([...inServer, 'psql', '-U', 'gateway', database, '-c', text]);
  await prod.kubectl([
    ...inServer,
    'sh',
    '-c',
    'createdb -U gateway forged && pg_dump -U gateway | psql -qU gateway forged',
  ]);
  await sql("UPDATE audit_log SET action = 'forged' WHERE id = (SELECT min(id) FROM audit_log)", 'forged');
  await prod.kubectl([...inServer, 'pg_dump', '-U', 'gateway', '-Fc', 'forged'], {
    outputFile: join(laptop.nas, 'kravn.dump'),
  });
  await sql('DROP DATABASE forged');
  const tested = await laptop.run('prove', '--all');
  expect(tested.stdout, tested.stderr).toMatch(/hash chain/iu);
  expect((await laptop.status()).verdict).toBe('not-ready');
});

it('adopts Kravn with five answers, and a sandbox then makes it Ready', SLOW, async () => {
  await adopt('kravn', 'nas');
  const sandbox = ['--sandbox', 'kubernetes://dr', '--sandbox-registry', newRegistry.address];
  const { stdout, stderr } = await laptops.kravn.run('system', 'add', 'kravn', ...sandbox, '--yes', '--sign');
  expect(await laptops.kravn.status(), stdout + stderr).toMatchObject({ verdict: 'ready' });
});

it('adopts Ampora and its federated runbook with six answers', SLOW, async () => {
  const shown = await adopt('ampora', PGBACKREST.url, PGBACKREST.passphrase);
  expect(shown).toContain('ampora-federated becomes ampora-own-federated.');
});

it('recovers both on an empty cluster, with no simulated step', SLOW, async () => {
  await database.host.sql("INSERT INTO tenants VALUES (1001, 'only in the WAL')", 'ampora');
  await pgbackrest(database.host, 'check');
  await Promise.all([prod.host, oldRegistry.host, database.host].map((host) => host.destroy()));

  const ofKravn = ['stop-writers', 'kms-access', 'cutover', 'log-in', 'credential-connects', 'own-audit-check'];
  expect(await recover('kravn', ofKravn)).toEqual(
    expect.arrayContaining(['pg-restore', 'pg-verify', 'verify-data', 'deploy', 'answers', 'own-audit-check']),
  );
  const kravn = rebuiltSite('kravn');
  expect(await kravn.sql('SELECT count(*) FROM audit_log')).toBe(String(AUDIT_ENTRIES));
  expect(await kravn.decrypt("SELECT auth_value FROM servers WHERE id = 's2'", 'KRAVN_SECRET')).toBe('bearer of crm');
  expect(await kravn.browse('/api/bootstrap')).toContain('"setupRequired":false');

  const server = await startDatabaseHost(lab);
  const ofAmpora = ['build-cluster', 'point-dns', 'log-in', 'dashboard', 'agent-reconnects', 'small-rollout'];
  expect(await recover('ampora', ofAmpora, '--param', `addresses=${database.host.address}=${server.address}`)).toEqual(
    expect.arrayContaining(['restore-database', 'count-tenants', 'prove-key', 'load-tls', 'ready', 'small-rollout']),
  );
  const ampora = rebuiltSite('ampora');
  expect(await ampora.sql('SELECT count(*) FROM tenants')).toBe('1001');
  expect(await ampora.decrypt('SELECT secret FROM agent_credentials WHERE id = 1', 'MASTER_KEY')).toBe('agent 1');
  expect(await ampora.browse('/health/ready')).toBe('Healthy\n');
});
