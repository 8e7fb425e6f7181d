/** Tests the order of a server system and a project on its host. The runs stop at the fence, before any connection. */
import { expect, it } from 'vitest';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { serverReading } from '../../../support/server-reading.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { createCompany, START, waitFor } from './company.ts';
import { formatStages } from '../../../../electron/engine/features/system-plan/format-stages.ts';
import { planIncident } from '../../../../electron/engine/features/start-incident/plan-incident.ts';
import { listServerPackages } from '../../../../electron/engine/features/start-incident/order-rebuilds.ts';
import { findIncident } from '../../../../electron/engine/recovery/incident/incidents.ts';
import { findAwaitedSystems, listStartable } from '../../../../electron/engine/recovery/incident/next-starts.ts';

useCheapScryptStandIn();

async function createHost() {
  const { cli, at, open } = createCompany();
  const stage = formatStages([{ title: 'Rebuild', steps: ['fence', 'check-target', 'start', 'compare'] }]);
  const systems = [
    { system: 'shop', snapshot: { compose: 'shop', on: 'server' } },
    { system: 'wiki', snapshot: { compose: 'wiki', container: 'wiki', on: 'server' } },
    { system: 'app1', snapshot: { server: 'all', on: 'server' }, depends_on: ['shop'] },
  ];
  for (const fields of systems) {
    const { system } = fields;
    await storeSnapshot(cli.data, await (system === 'app1' ? serverReading() : sampleReading()), { system });
    const text = runbookText(`${system}-rebuild`, [], { system, pace: 'lines' }).replace('## Steps', stage);
    writeSystem(
      at('books', system),
      { ...fields, places: { server: { ssh: 'root@app1.invalid' } } },
      { [`${system}-rebuild`]: text },
    );
  }
  return open({ pace: 'step' });
}

it('selects the server by the names of its parts, and orders it first without making it a dependency', async () => {
  const { folder } = await createHost();
  const plan = async (...systems: string[]) =>
    (await planIncident(folder, { mode: 'live', systems }, new Map())).systems;
  const both = await plan('shop', 'host-jobs', 'php8-2-fpm');
  expect(both).toMatchObject([
    { system: 'app1', after: [] },
    { system: 'shop', after: ['app1'], depends_on: [] },
  ]);
  expect(both.flatMap((one) => listServerPackages(folder.dataDir, both, one))).toEqual([
    'curl',
    'docker',
    'docker-compose',
  ]);
  expect(await plan('shop')).toMatchObject([{ after: [], assumed_up: [] }]);
  await expect(plan('dovecot')).rejects.toThrow('was not found');
});

it('gives a container without a Compose file the Compose program of its neighbour', async () => {
  const { folder } = await createHost();
  const listForWiki = async (...systems: string[]): Promise<string[]> => {
    const all = (await planIncident(folder, { mode: 'live', systems }, new Map())).systems;
    return all.flatMap((one) => (one.system === 'wiki' ? listServerPackages(folder.dataDir, all, one) : []));
  };
  expect(await listForWiki('app1', 'wiki')).toEqual(['curl', 'docker']);
  expect(await listForWiki('app1', 'wiki', 'shop')).toContain('docker-compose');
});

it('starts the project after the services of the server, whose comparison waits unless that start fails', async () => {
  const { folder, conductor, member } = await createHost();
  const { id } = await conductor.start({ ...START, systems: ['shop', 'app1'] });
  await waitFor(() => member('app1')?.run);
  expect(member('shop')?.state).toBe('blocked');
  const incident = findIncident(folder.journal, id);
  const started = folder.runs.incidentStates().map((run) => ({
    ...run,
    order: run.order.map((step) => (step.plan.path === 'start' ? { ...step, state: 'succeeded' as const } : step)),
  }));
  const startable = listStartable(incident, started);
  expect(startable).toMatchObject([{ runbook: 'shop-rebuild' }]);
  const listAwaited = (): string[] =>
    started.flatMap((run) => findAwaitedSystems(incident, run, 'compare', started, () => true).starting);
  expect(listAwaited()).toEqual(['shop']);
  for (const plan of startable) plan.failure = { code: 'refused', text: '' };
  expect(listAwaited()).toEqual([]);
});
