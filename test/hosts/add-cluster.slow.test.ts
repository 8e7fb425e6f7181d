// @needs hosts
/** Accounts for the namespaces that run no pod, and for what appears later. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { definitionOf } from '../support/hosts/projects/forge.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { runProgram } from '../support/hosts/shell.ts';

useCheapScryptStandIn();

const SLOW = { timeout: 400_000 };
const ADD = ['system', 'add', '--all', '--from', 'kubernetes://prod', '--yes', '--sign', '--no-rehearse'];
let lab: HostLab;
let cluster: Cluster;
let cli: CommandFolder;

const create = (line: string): Promise<string> => cluster.kubectl(['create', ...line.split(' ')]);

async function blackstart(...args: string[]): Promise<string> {
  const { stdout, stderr } = await cli.run(...args, ...UNLOCK);
  return stdout + stderr;
}

beforeAll(async () => {
  lab = await startHostLab();
  cluster = await startCluster(lab, { context: 'prod' });
  cli = commandFolder({ ...cluster.env, ...OPERATOR_ENV });
  await cluster.apply(definitionOf('Cluster', 'postgresql.cnpg.io', 'v1'));
  for (const name of ['keys', 'ledger', 'scratch']) await create(`namespace ${name}`);
  await create('secret generic signing -n keys --from-literal=SIGNING_KEY=made-up-signing-key');
  await create('deployment coredns -n kube-system --image=dns.invalid/dns --replicas=0');
  const metadata = { name: 'books', namespace: 'ledger' };
  await cluster.apply({ apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata, spec: { instances: 1 } });
}, FIRST_START_MS);

afterAll(async () => {
  await lab.close();
  cli.remove();
}, 120_000);

it("adds the namespaces that only have a Secret or an operator's database", SLOW, async () => {
  const added = await blackstart(...ADD, '--ignore', 'scratch=unused');
  expect(added).toContain('Found 2 systems');
  expect(added).toContain('Keys: Not rehearsed');
  expect(added).toContain('No backup covers the database books');
  expect(added).toContain('Accepted. Not protected: namespace scratch.');
  expect(added).not.toMatch(/(?<!Accepted\. )Not protected/u);
  expect(added).toContain('The software and config will be copied');
  expect(await blackstart('system', 'inventory', 'kubernetes://prod')).toMatch(/kube-system +Part of Kubernetes/u);
});

it('installs the roles with one command, and the nightly run then finds what is new', SLOW, async () => {
  const installed = await blackstart('system', 'access', 'kubernetes://prod', '--install');
  expect(installed.match(/installed and tested its role/gu), installed).toHaveLength(2);
  await create('namespace wiki');
  await create('deployment agent -n kube-system --image=agent.invalid/agent --replicas=0');
  const night = await blackstart('prove', '--all');
  expect(night.split('New:')[1]?.match(/At risk\. Not protected/gu), night).toHaveLength(2);
  const status = await blackstart('status');
  for (const id of ['namespace:wiki', 'object:kube-system/deployment/agent']) expect(status).toContain(id);
  expect(await blackstart('system', 'refresh', 'keys', '--check', '--skip-checks')).toContain('has not changed');
});

it('gives a sandbox to the systems that were added earlier', SLOW, async () => {
  await cluster.addContext('staging', { namespace: 'scratch', name: 'default' });
  expect(await blackstart(...ADD, '--sandbox', 'kubernetes://prod')).toContain('is production');
  expect(await blackstart(...ADD, '--sandbox', 'kubernetes://staging')).toContain('sandbox cluster of Keys and Ledger');
  expect(readFileSync(join(cli.folder, 'ledger.system.yaml'), 'utf8')).toContain('kubernetes: staging');
});

it('does not pass the backup of a claim whose config names an unknown database', SLOW, async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'files', namespace: 'wiki' },
    spec,
  });
  mkdirSync(join(cli.folder, 'conf'));
  cli.write('conf/app.ini', '[database]\nDB_TYPE = postgres\nHOST = postgres.db.svc:5432\n');
  const backup = join(cli.folder, 'files.tar.gz');
  await runProgram(['tar', '-czf', backup, '-C', cli.folder, 'conf']);
  expect(await blackstart(...ADD, '--backup-for', `wiki/files=${backup}`)).toContain('names a database server');
});
