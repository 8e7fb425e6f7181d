/** Adopts Kravn and Ampora from the objects that their lab deployments had on a real cluster. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { savePlan } from '../../../../electron/engine/features/system-plan/save-plan.ts';
import { LiveObject } from '../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import { ancestorsOf } from '../../../../electron/engine/runbooks/format/rules/order-rules.ts';
import { runbookForMode } from '../../../../electron/engine/recovery/prepare/for-mode.ts';
import { isLeftOut } from '../../../../electron/engine/runbooks/system-file/rehearsed-steps.ts';
import { proposeAdoption } from '../../../support/adopted.ts';
import { commandFolder, errorOf } from '../../../support/command-folder.ts';
import {
  liveDeployment,
  liveObject,
  liveSecret,
  readCaptured,
} from '../../platforms/kubernetes/read/captured-namespace.ts';
import { withoutRepeatedChecks } from '../../../../electron/engine/features/status/system-checks.ts';

const NAMESPACES = { kravn: 'gateway', ampora: 'ampora' };

/** The capture has no TLS Secret. An added object replaces one of the same kind and name. */
async function scan(example: keyof typeof NAMESPACES, ...added: LiveObject[]) {
  const path = new URL(`../../../fixtures/kubernetes/${example}.json`, import.meta.url);
  const captured = z.array(LiveObject).parse(JSON.parse(readFileSync(path, 'utf8')));
  const items = new Map([...captured, ...added].map((one) => [`${one.kind}/${one.metadata.name}`, one]));
  return (await readCaptured({ items: [...items.values()] }, { kubernetes: NAMESPACES[example] })).reading;
}

const stepOf = ({ steps }: Runbook, id: string) => steps.find((step) => step.id === id) ?? expect.fail(`no step ${id}`);
const waitsFor = (runbook: Runbook, id: string): string[] => [...ancestorsOf(runbook.steps, stepOf(runbook, id))];

it.each(['kravn', 'ampora'] as const)('adopts %s without a question or a value of the example', async (example) => {
  const adoption = proposeAdoption(example, await scan(example));
  expect(adoption).toMatchObject({ problem: null, asked: [] });
  const { rebuild, others } = adoption.plan();
  const quoted = /The document's command, with its example names:\n\n```sh\n.*?```/gsu;
  for (const text of [...rebuild.beside.values(), rebuild.text, ...others.map((one) => one.text)])
    expect(text.replace(quoted, '')).not.toMatch(
      /acme[.-]|\/media\/kit|example\.com|\.internal|contacts\.yaml|made-up/u,
    );
  expect(Object.values(rebuild.front.params ?? {}).filter(({ required }) => required)).toEqual([]);
  expect(rebuild.steps.filter(({ block }) => block.modes !== undefined)).toEqual([]);
  expect(waitsFor(rebuild, rebuild.steps.at(-1)?.id ?? '')).toHaveLength(rebuild.steps.length - 1);
});

it("runs Kravn's audit chain and key test before it starts, and in every restore test", async () => {
  const { rebuild } = proposeAdoption('kravn', await scan('kravn')).plan();
  expect(rebuild.system?.definition).toMatchObject({
    targets: { rpo: '24h' },
    master_key: { secret: 'gateway-key/KRAVN_SECRET', answer: { prefix: 'enc:v1:' } },
    stored_data: { hash_chain: { table: 'audit_log' }, minimums: [{ title: 'Administrators' }] },
    works: { name: 'Kravn finds its data', http: 'https://gateway.bank.test/api/bootstrap' },
  });
  expect(stepOf(rebuild, 'pg-verify').block).toMatchObject({
    check: { rules: { hash_chain: { table: 'audit_log' } } },
  });
  expect(waitsFor(rebuild, 'pg-verify')).toContain('pg-restore');
  expect(waitsFor(rebuild, 'deploy')).toEqual(expect.arrayContaining(['pg-verify', 'verify-data', 'kms-access']));
  expect(stepOf(rebuild, 'deploy').prose).toContain('helm upgrade --install');

  // The nightly rehearsal leaves out any other step, and would then be incomplete.
  const unconditional = runbookForMode(rebuild, 'rehearsal', []).steps.filter(({ block }) => block.when === undefined);
  for (const { id, block } of unconditional) {
    const isSafe = block.at?.verb !== undefined || block.at?.does === 'restore' || block.at?.confined === true;
    expect(isSafe && block.kind !== 'manual' && !isLeftOut(block), id).toBe(true);
  }
});

it("finds Ampora's database in an Npgsql connection string, and shows the assumed cipher", async () => {
  const secret = liveSecret('ampora-secrets', {
    ConnectionStrings__Fleet: 'Host=192.0.2.11;Port=5432;Database=fleet;Username=fleet;Password=made-up-password',
    MASTER_KEY: 'made-up-master-key-of-the-fleet',
  });
  const adoption = proposeAdoption('ampora', await scan('ampora', secret));
  expect(adoption).toMatchObject({ problem: null, assumptions: [expect.stringContaining('prefix enc:v1:')] });
  expect(adoption.plan().rebuild.system?.definition.places).toMatchObject({ db: { postgres: 'fleet' } });
});

it("takes Kravn's MySQL steps for a MySQL database", async () => {
  const url = liveSecret('gateway-database', { DATABASE_URL: 'mysql://app:made-up-password@mysql.bank.test/app' });
  const settings = { exclude: { 'database:statefulset/postgres/gateway': 'Unused' } };
  const { rebuild } = proposeAdoption('kravn', await scan('kravn', url), { settings }).plan();
  expect(stepOf(rebuild, 'mysql-verify').block.at?.name).toBe(stepOf(rebuild, 'mysql-restore').block.at?.name);
  expect(rebuild.former?.removed).toContain('pg-restore');
});

it("keeps Ampora's stages, commands, objectives and ids", async () => {
  const { rebuild, others } = proposeAdoption('ampora', await scan('ampora'), { system: 'fleet' }).plan();
  expect(rebuild.phases.map(({ title }) => title)).toEqual(
    expect.arrayContaining(['1. Provision the new environment', '3. Recover the master key', '6. Validate']),
  );
  expect(rebuild.front.targets).toMatchObject({ rto: '4h', rpo: '15m' });
  for (const command of ['pgbackrest --stanza=ampora', 'aws secretsmanager', 'kubectl apply -k'])
    expect(rebuild.steps.map(({ prose }) => prose).join()).toContain(command);
  expect(rebuild.system?.definition.works).toMatchObject([
    { name: 'The database has tenants', sql: 'SELECT count(*) FROM tenants' },
    { http: '{{site_url}}/health/live' },
    { http: '{{site_url}}/health/ready' },
  ]);
  expect(JSON.stringify(stepOf(rebuild, 'ready').block)).toContain('{{site_url}}/health/live');
  expect(rebuild.former?.renamed).toMatchObject({
    'build-cluster': 'fence',
    cutover: 'point-dns',
    live: 'ready',
  });
  expect(rebuild.former?.removed).toEqual(expect.arrayContaining(['choose-tls', 'load-tls']));
  expect(others.map(({ front }) => front.id)).toEqual(['fleet-restore', 'fleet-federated']);
});

it("titles a step by what it runs, and keeps the document's title in view", async () => {
  const { rebuild } = proposeAdoption('ampora', await scan('ampora')).plan();
  const { title, prose } = stepOf(rebuild, 'restore-database');
  expect(title).toBe('Restore the database');
  expect(prose).toContain('This step replaces “Restore to the target time”.');
});

it("ends the recovery time of a rehearsal with Ampora's health checks", async () => {
  const { rebuild } = proposeAdoption('ampora', await scan('ampora')).plan();
  const checks = runbookForMode(rebuild, 'rehearsal', []).steps.filter(
    ({ block }) => block.at?.verb === 'health-check',
  );
  expect(checks.map(({ block }) => block.restores_service === true)).toEqual([true]);
});

it('does not let the federated runbook, which requires no check, hold back the verdict', async () => {
  const { rebuild, others } = proposeAdoption('ampora', await scan('ampora')).plan();
  const federated = others.at(-1) ?? expect.fail();
  const empty = { runbook: { id: federated.front.id, sha256: '' }, checks: [], dependencies: [], warnings: [] };
  const stateAmong = (...all: Runbook[]): string =>
    withoutRepeatedChecks({ ...empty, state: 'NEEDS_VERIFICATION' }, federated, all).state;
  expect([stateAmong(federated, rebuild), stateAmong(federated)]).toEqual(['READY', 'NEEDS_VERIFICATION']);
  const system = rebuild.system ?? expect.fail();
  const definition = { ...system.definition, snapshot: { compose: '/srv/fleet', on: 'server' } };
  expect(stateAmong({ ...rebuild, system: { ...system, definition } })).toBe('NEEDS_VERIFICATION');
});

it('asks for a parameter that the scan cannot determine', async () => {
  const reading = await scan('ampora', liveDeployment('webhooks', {}));
  const answered = (template_values: Record<string, string>) =>
    proposeAdoption('ampora', reading, { settings: { template_values } });
  expect(answered({}).asked).toEqual(['workload']);
  expect(() => answered({}).plan()).toThrow('could not determine workload');
  expect(() => answered({ kit: '/media' }).plan()).toThrow('has no parameter kit');
  expect(() => answered({ hostname: 'not a host' }).plan()).toThrow('The value of hostname is invalid');
  const { rebuild } = answered({ workload: 'deployment/ampora-web' }).plan();
  expect(rebuild.front.params?.['workload']?.default).toBe('deployment/ampora-web');
});

it("keeps a generated id if a volume's restore has that of the example", async () => {
  const claim = liveObject('PersistentVolumeClaim', 'database', { spec: {}, status: { phase: 'Bound' } });
  const { rebuild } = proposeAdoption('ampora', await scan('ampora', claim), { volumes: ['database'] }).plan();
  const restores = rebuild.steps.filter(({ written }) => written?.kind === 'restore');
  expect(restores.map(({ id }) => id)).toEqual(['restore-db', 'restore-database']);
});

it('says why a deployment does not fit', async () => {
  const kravn = await scan('kravn');
  expect(proposeAdoption('ampora', kravn, { tables: ['users'] }).problem).toContain('has no table tenants');
  const withoutKey = await scan('kravn', liveSecret('gateway-key', {}));
  expect(proposeAdoption('ampora', withoutKey).problem).toContain('master key was not found');
  expect(proposeAdoption('kravn', kravn, { settings: { check: 'none' } }).problem).toContain('--health-check');
  const withoutDatabase = proposeAdoption('kravn', await scan('ampora', liveSecret('ampora-secrets', {})));
  expect(withoutDatabase.problem).toContain('PostgreSQL or MySQL database was not found');
  expect(() => withoutDatabase.plan()).toThrow('Nothing was added.');
});

it('refuses wrong options before it reads anything', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const refusal = async (...options: string[]): Promise<string> =>
    errorOf(await cli.run('system', 'add', 'fleet', '--json', '--from', 'compose.yaml', ...options)).message;
  expect(await refusal('--template', 'ampora')).toContain('is for one Kubernetes namespace');
  expect(await refusal('--template', 'amphora')).toContain('was not found');
  expect(await refusal('--param', 'table=users')).toContain('requires --template');
});

it('lets a system have the name of its example, whose runbooks keep their ids', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const folder = `${cli.folder}/own`;
  const { rebuild, others } = proposeAdoption('kravn', await scan('kravn'), { folder }).plan();
  for (const { plan } of [rebuild, ...others]) savePlan(plan);
  for (const command of [
    ['runbook', 'add', folder, '--link'],
    ['examples', 'show'],
    ['runbook', 'show', 'kravn-restore'],
    ['system', 'set', 'kravn', '--not-needed', 'tls=It ends at the load balancer'],
  ]) {
    const { status, stdout, stderr } = await cli.run(...command);
    expect(status, stdout + stderr).toBe(0);
  }
  const { stdout } = await cli.run('system', 'list', '--json');
  expect(stdout).toContain('"kravn-own-restore"');
  expect(stdout).not.toContain('"kravn-restore"');
});
