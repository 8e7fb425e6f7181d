// @integration
/** Tests the order, the results and the end of a rehearsal of several systems, with real runs on this machine. */
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { rehearseSystems } from '../../../../electron/engine/features/rehearsal/rehearse-systems.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, waitFor } from '../start-incident/company.ts';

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
  expect(folder.incidents.list()).toMatchObject([{ mode: 'rehearsal', state: 'closed' }]);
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
