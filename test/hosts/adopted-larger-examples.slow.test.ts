// @needs hosts, postgres
/** Adopts AKKO, Kredete and Veza at a terminal, each as the first system of its laptop, and counts the answers. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CONSUMERS } from '../lab/akko/release.ts';
import { SCHEMA } from '../lab/veza/veza.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { akkoObjects, kredeteObjects, PASSWORD, vezaObjects } from '../support/example-namespaces.ts';
import { startDatabaseHost } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { type Registry, startRegistry } from '../support/hosts/registry.ts';
import { snapshotInfo, writeVeleroBackup } from '../support/velero-backup.ts';

const SLOW = { timeout: FIRST_START_MS };
const AKKO_TABLES: Readonly<Record<string, string>> = {
  keycloak: "user_entity AS SELECT 'admin' username, true enabled, 0 not_before",
  airflow: "dag AS SELECT 'nightly' dag_id, false is_paused",
};

let lab: HostLab;
let prod: Cluster;
let registry: Registry;

beforeAll(async () => {
  lab = await startHostLab();
  [prod, registry] = await Promise.all([
    startCluster(lab, { context: 'prod', storageClass: 'fast' }),
    startRegistry(lab, { tls: true }),
  ]);
  await registry.push('busybox');
  await registry.push('postgres');
}, FIRST_START_MS);
afterAll(() => lab.close());

async function install(namespace: string, items: object[]): Promise<Laptop> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await prod.kubectl(['create', 'namespace', namespace]);
  await prod.kubectl(['-n', namespace, 'wait', '--for=create', 'serviceaccount/default']);
  await prod.kubectl(['-n', namespace, 'apply', '--filename=-'], { input });
  await prod.kubectl(['-n', namespace, 'rollout', 'status', 'statefulset,deployment', '--timeout=300s']);
  await prod.kubectl(['-n', namespace, 'wait', '--for=condition=Ready', 'pods', '--all', '--timeout=300s']);
  const laptop = laptopFor(lab, namespace, prod.env);
  onTestFinished(() => laptop.remove());
  mkdirSync(laptop.nas, { recursive: true });
  return laptop;
}

const createDatabase = (name: string, owner: string, content: string): string =>
  `CREATE ROLE ${owner} LOGIN PASSWORD '${PASSWORD}'; CREATE DATABASE ${name} OWNER ${owner};
  \\connect ${name}
  SET ROLE ${owner}; ${content}; RESET ROLE;`;

/**
 * Gives five answers and those in `more`. The command would wait forever at any further prompt.
 * @returns The rebuild, as `runbook show` prints it.
 */
async function adopt(system: string, laptop: Laptop, ...more: [string, string][]): Promise<string> {
  const source = ['--from', `kubernetes://prod/${system}`, '--template', system];
  const terminal = spawnInTerminal(['system', 'add', system, ...source, '--no-nightly', '--data-dir', laptop.data], {
    cwd: laptop.folder,
    env: { ...prod.env, ...OPERATOR_ENV },
    patienceMs: 180_000,
  });
  await terminal.at('Where are the backups?', 'nas');
  for (const [prompt, answer] of more) await terminal.at(prompt, answer);
  await terminal.at('Press Enter to add', '');
  await terminal.at('the new credential file', PASSPHRASE);
  await terminal.at('Confirm new passphrase', PASSPHRASE);
  await terminal.at('Sign these files', 'y');
  const { shown } = await terminal.end();
  expect(shown).toContain('data restore only');
  const row = await laptop.status();
  expect(row.answer, JSON.stringify(row)).not.toBe('Not ready');
  const { status, stdout, stderr } = await laptop.run('runbook', 'show', `${system}-rebuild`, '--json');
  expect(status, stderr).toBe(0);
  return stdout;
}

it('adopts AKKO from one pg_dumpall and a Velero backup, with five answers', SLOW, async () => {
  const laptop = await install('akko', akkoObjects(registry.address));
  const inServer = ['-n', 'akko', 'exec', '--stdin', 'akko-postgresql-0', '--'];
  const statements = CONSUMERS.map(({ database: name }) =>
    createDatabase(name, name, `CREATE TABLE ${AKKO_TABLES[name] ?? `${name}_items AS SELECT 1 id`}`),
  );
  await prod.kubectl([...inServer, 'psql', '-q', '-U', 'postgres'], { input: statements.join('\n') });
  await prod.kubectl([...inServer, 'pg_dumpall', '-U', 'postgres'], { outputFile: join(laptop.nas, 'all.sql') });
  await writeVeleroBackup(join(laptop.nas, 'velero', 'backups'), {
    name: 'nightly',
    completed: new Date().toISOString().replace(/\.\d+/u, ''),
    objects: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'warehouse', namespace: 'akko' } }],
    volumeInfo: [snapshotInfo('akko', 'warehouse')],
  });
  const rebuild = await adopt('akko', laptop);
  for (const text of ['Restore Superset', 'Restore PostgreSQL Data', 'Restore Velero backup', 'velero:akko/warehouse'])
    expect(rebuild).toContain(text);
});

it('adopts Kredete with its database outside the cluster, with five answers', SLOW, async () => {
  const server = await startDatabaseHost(lab);
  const laptop = await install('kredete', kredeteObjects(registry.address, server.address));
  await server.sql(createDatabase('kredete', 'kredete_app', 'CREATE TABLE credit_applications AS SELECT 1 id'));
  const dump = await server.run('runuser -u postgres -- pg_dump --format=custom kredete | base64');
  writeFileSync(join(laptop.nas, 'kredete.dump'), Buffer.from(dump, 'base64'));
  expect(await adopt('kredete', laptop)).toContain('Restore from latest S3 backup');
});

it('adopts Veza with seven answers', SLOW, async () => {
  const laptop = await install('veza', vezaObjects(registry.address));
  const inServer = ['-n', 'veza', 'exec', '--stdin', 'postgres-pod', '--'];
  const input = createDatabase('veza_db', 'veza_user', SCHEMA);
  await prod.kubectl([...inServer, 'psql', '-q', '-U', 'postgres'], { input });
  const outputFile = join(laptop.nas, 'veza_db.dump');
  await prod.kubectl([...inServer, 'pg_dump', '-U', 'postgres', '-Fc', 'veza_db'], { outputFile });
  const rebuild = await adopt(
    'veza',
    laptop,
    ['a reason to exclude it', 'It only holds the dumps'],
    ['Backend health check URL', `http://${prod.host.address}/health`],
  );
  expect(rebuild).toContain('Verify data integrity');
});
