/** Tests the recovery of a server's jobs, which have neither backups nor users. Nothing is installed. */
import { expect, it } from 'vitest';
import { LATEST } from '../../../../electron/contract/incident-start.ts';
import { createRebuildRecords } from '../../../../electron/engine/data-folder/open/conclude-rebuild.ts';
import { prepareIncident } from '../../../../electron/engine/features/start-incident/prepare-incident.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { rebuildFiles } from '../../../support/rebuild-files.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, START } from './company.ts';
import { mkdirSync } from 'node:fs';
import { releaseJob } from '../../../../electron/engine/features/return-to-normal/release-job.ts';
import { recordNewSite } from '../../../../electron/engine/recovery/incident/new-sites.ts';

useCheapScryptStandIn();

const JOBS = { ...START, systems: ['jobs'], restore_point: LATEST };

async function createServer() {
  const { addSystem, at, cli, open } = createCompany();
  addSystem('shop', { places: { server: 'laptop', live: { folder: at('live', 'shop'), on: 'server' } } });
  const reading = await sampleReading({
    images: {},
    deployment: { runtime: { kind: 'jobs', jobs: [], accounts: [], groups: [], package_manager: 'dpkg' } },
  });
  const store = (time: string) => storeSnapshot(cli.data, reading, { system: 'jobs', now: Date.parse(time) });
  const clean = await store('2026-03-01T01:00:00Z');
  const late = await store('2026-03-02T03:00:00Z');
  const files = rebuildFiles(
    reading.deployment,
    { system: 'jobs', places: { server: 'laptop' }, snapshot: { jobs: 'all', on: 'server' } },
    [],
  );
  mkdirSync(at('books/jobs'));
  for (const name of ['system.yaml', 'jobs-rebuild.runbook.md']) cli.write(`books/jobs/${name}`, files[name] ?? '');
  const opened = await open();
  const snapshotOf = async (more = {}) =>
    (await prepareIncident(opened.folder, { ...JOBS, ...more })).systems[0]?.snapshot;
  return { ...opened, at, clean, late, snapshotOf };
}

it('avoids the snapshots from after the last clean backup of a neighbour', async () => {
  const { folder, at, clean, late, snapshotOf } = await createServer();
  expect(await snapshotOf()).toMatchObject({ id: late.id });
  for (const day of [1, 2]) {
    const backup = { path: at(`backups/shop-2026-03-0${day}.tar`), made_at: `2026-03-0${day}T02:00:00.000Z` };
    const evidence = { ...backup, level: 'restored', ...(day === 2 && { fault: 'ransomware' }) };
    const check = { runbook: 'shop-restore', sha256: '', check: 'backup-files', duration_ms: 1, summary: 'Tested.' };
    const data = { ...check, outcome: day === 2 ? 'fail' : 'pass', evidence };
    folder.journal.append({ type: 'check.result', run: null, actor: 'engine', data });
  }
  expect(await snapshotOf()).toMatchObject({ id: clean.id });
  expect(await snapshotOf({ params: { jobs: { snapshot: late.id } } })).toMatchObject({ is_suspect: true });
  expect(createRebuildRecords(folder, { run: '', runbook: '', by: '' }).listSuspicions('jobs')).toHaveLength(1);
});

it('gets the restore point of the attack that it joins', async () => {
  const { conductor, recovered, clean, snapshotOf } = await createServer();
  const { id } = await conductor.start({
    ...START,
    systems: ['shop'],
    is_attack: true,
    restore_point: '2026-03-01T02:00:00Z',
  });
  await recovered('shop');
  expect(await snapshotOf({ incident: id })).toMatchObject({ id: clean.id });
});

it('has no cutover and no data, but accepts the answers of the other systems', async () => {
  const { folder } = await createServer();
  const { id } = await folder.runs.start({ ...START, id: 'jobs-rebuild', params: {} }, 'step', {
    confirmations: { cutover: {} },
  });
  const { steps, rpo } = folder.runs.view(id);
  expect(steps.filter(({ restores_service }) => restores_service)).toMatchObject([{ id: 'hand-over' }]);
  expect(rpo.has_no_data).toBe(true);
});

it('keeps the backup job paused while another system is down', async () => {
  const { folder } = await createServer();
  const { id: incident } = folder.incidents.open({ ...START, title: 'Fire', by: 'kim', runbooks: ['shop-restore'] });
  const site = { rebuild: 'of-jobs', incident, system: 'jobs', address: 'this laptop', has_backups: false };
  const paused = [{ name: 'backup', release: 'true', backup: { destination: null } }];
  recordNewSite(folder.journal, site, { dns: [], paused, comparison: null });
  const request = { incident, item: 'jobs/backup', by: 'kim', signal: new AbortController().signal };
  await expect(releaseJob(folder, request)).rejects.toThrow('the recovery of Shop still needs the old backups');
});
