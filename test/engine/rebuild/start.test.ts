import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Workload } from '../../../electron/contract/snapshot.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { COMPOSE } from '../../../electron/engine/platforms/compose/rebuild/tasks.ts';
import { readLocalProject } from '../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { CheckedSystem } from '../../support/checked-system.ts';
import { sampleReading } from '../../support/snapshots.ts';

it('fails the start if a service has no image, or if there is nothing to start', async () => {
  const shop = new CheckedSystem();
  const snapshot = await shop.snapshot(await sampleReading());
  const onEmptyHost = async (more: Partial<Workload>, paused: string[] = []) =>
    COMPOSE.tasks['compose-running']?.({
      args: {},
      values: {},
      isLive: false,
      system: { system: 'shop' },
      hosts: null,
      records: null,
      runDir: '',
      store: shop.store,
      clock: systemClock(),
      signal: new AbortController().signal,
      print: () => undefined,
      open: () => expect.fail(),
      measure: () => expect.fail(),
      findRestorePoint: () => expect.fail(),
      env: {},
      defaults: {},
      settings: { compose: 'shop', on: 'server', paused },
      snapshot: () => ({ ...snapshot, workloads: snapshot.workloads.map((one) => ({ ...one, ...more })) }),
      run: async () => ({ ok: true, isStarted: true, hostKey: undefined, stdout: '', stderr: '', error: '' }),
    });
  expect((await onEmptyHost({ image: null }))?.problem).toContain('web was not started');
  expect((await onEmptyHost({ is_running: false }))?.problem).toContain('Nothing was started');
  expect(await onEmptyHost({ image: null }, ['web'])).toEqual({});
});

it('treats the services of a Compose file as running, except one-shot dependencies', async () => {
  const file = join(new CheckedSystem().backups, 'compose.yaml');
  const web = { image: 'shop:1', depends_on: { seed: { condition: 'service_completed_successfully' } } };
  writeFileSync(file, JSON.stringify({ services: { web, seed: { image: 'shop:1' } } }));
  const settings = { compose: 'shop', on: 'server' };
  const { deployment } = await readLocalProject({ file, folder: '/srv/shop' }, settings, async () => []);
  expect(deployment.workloads).toMatchObject([
    { name: 'seed', is_running: false },
    { name: 'web', is_running: true },
  ]);
});
