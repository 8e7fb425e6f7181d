/** Tests the order, the results and the end of a rehearsal of several systems, with real runs on this machine. */
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { rehearseSystems } from '../../../../electron/engine/features/rehearsal/rehearse-systems.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, waitFor } from '../start-incident/company.ts';
import { sampleShop, sampleShopFiles } from '../../rebuild/sample-shop.ts';
import { storeSnapshot } from '../../../support/snapshots.ts';
import { conductRehearsal } from '../../../../electron/engine/features/rehearsal/conduct-rehearsal.ts';
import { runWithAnswers } from '../../../../electron/engine/recovery/run/manager/run-with-answers.ts';
import { lastExercise } from '../../../../electron/engine/features/status/system-row.ts';

useCheapScryptStandIn();

it('gives each system its own result, in dependency order, and leaves nothing open', async () => {
  const { addSystem, at, open } = createCompany();
  addSystem('login');
  addSystem('shop', { depends_on: ['login'] });
  writeFileSync(at('backups/login-2026-03-02.tar'), '');
  const { folder } = await open();
  const { signal } = new AbortController();
  const results = await rehearseSystems(folder, { systems: ['shop', 'login'], by: 'kim', signal });
  expect(results).toMatchObject([
    { system: 'login', ok: false, problem: expect.stringContaining('The rehearsal stopped at') },
    { system: 'shop', ok: true, problem: null },
  ]);
  const events = [...folder.journal.events({ types: ['run.created', 'run.parked'] })];
  expect(events.map(({ type }) => type)).toEqual(['run.created', 'run.parked', 'run.created']);
  expect(folder.runs.summaries().map(({ state }) => state)).toEqual(['succeeded', 'aborted']);
  expect(folder.incidents.list()).toMatchObject([{ mode: 'rehearsal', state: 'closed', is_joint_rehearsal: true }]);
});

it('closes an attended rehearsal when its last run has ended', async () => {
  const { addSystem, open } = createCompany();
  addSystem('login');
  addSystem('shop', { depends_on: ['login'] });
  const { conductor } = await open({ pace: 'step', isContinuous: true, isJointRehearsal: true });
  const { id } = await conductor.start({ systems: ['shop', 'login'], mode: 'rehearsal' });
  await waitFor(() => conductor.show(id).state === 'closed');
  expect(conductor.show(id)).toMatchObject({ closed: { reason: null }, total: { recovered: 2 } });
});

/** The shop depends on the login, whose backup is empty. The laptop lacks `unshare`, so no host is started. */
async function createRebuilds() {
  const { at, cli, backUp, settings, open } = createCompany();
  mkdirSync(at('bin'));
  for (const name of readdirSync('/usr/bin'))
    if (!['unshare', 'podman'].includes(name)) symlinkSync(`/usr/bin/${name}`, at('bin', name));
  settings.env.PATH = at('bin');
  const reading = await sampleShop();
  for (const [system, depends_on] of Object.entries({ login: [], shop: ['login'] })) {
    backUp(system, 1);
    await storeSnapshot(cli.data, reading, { system });
    const backups = { folder: { at: at(`backups/${system}-*.tar`) } };
    const files = sampleShopFiles(
      reading.deployment,
      { system, depends_on, backups },
      reading.deployment.data.slice(-1),
    );
    mkdirSync(at('books', system));
    for (const [name, text] of Object.entries(files)) cli.write(`books/${system}/${name}`, text);
  }
  writeFileSync(at('backups/login-2026-03-01.tar'), '');
  return (await open()).folder;
}

const BLOCKED = [
  { system: 'login', is_dependency: true, ok: false },
  { system: 'shop', ok: false, problem: expect.stringContaining('Its dependency Login, which failed at "Restore') },
];

it('names a failed dependency, and does not blame the system that needs it', async () => {
  const folder = await createRebuilds();
  const results = await rehearseSystems(folder, { systems: ['shop'], by: 'kim', signal: new AbortController().signal });
  expect(results).toMatchObject(BLOCKED);
  expect(folder.runs.view(results[1]?.run ?? '').coverage).toMatchObject({ scope: 'data', failed_step: null });
  const dataOnly = folder.runs.summaries().filter(({ id }) => id === results[1]?.run);
  const runbooks = dataOnly.map(({ runbook }) => folder.library.find(runbook.id).runbook);
  // The sample backup is older than the RPO.
  const recent = dataOnly.map((run) => ({ ...run, flaws: run.flaws?.filter((flaw) => flaw !== 'missed-objective') }));
  expect(lastExercise(runbooks, recent)?.status).toBe('unmeasured');
});

it('starts the dependencies of a system that joins an incident, and leaves that open', async () => {
  const folder = await createRebuilds();
  const { id } = folder.incidents.open({ title: 'Exercise', mode: 'rehearsal', by: 'kim', runbooks: ['shop-rebuild'] });
  const rehearsed = await conductRehearsal(
    folder,
    { systems: ['shop'], incident: id },
    {
      signal: new AbortController().signal,
      drive: (live) => runWithAnswers(live, {}, { people: folder.people, folder: folder.dataDir, env: {} }),
    },
  );
  expect(rehearsed.map(({ result }) => result)).toMatchObject(BLOCKED);
  expect(folder.incidents.list()).toMatchObject([{ id, state: 'open' }]);
  expect(folder.incidents.runs(id)).toMatchObject([{ system: 'shop' }]);
});
