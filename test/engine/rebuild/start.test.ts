import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Workload } from '../../../electron/contract/snapshot.ts';
import { readLocalProject } from '../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { CheckedSystem } from '../../support/checked-system.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { verifyContainers } from '../../../electron/engine/platforms/compose/rebuild/start-services.ts';
import { sampleRebuildContext, problemOf } from '../../support/rebuild-context.ts';

it('fails the start if a service has no image, or if there is nothing to start', async () => {
  const shop = new CheckedSystem();
  const snapshot = await shop.snapshot(await sampleReading());
  const onEmptyHost = (more: Partial<Workload>, paused: string[] = []) => {
    const context = sampleRebuildContext({
      isLive: false,
      store: shop.store,
      open: () => expect.fail(),
      settings: { compose: 'shop', on: 'server', paused },
      snapshot: () => ({ ...snapshot, workloads: snapshot.workloads.map((one) => ({ ...one, ...more })) }),
    });
    return problemOf(verifyContainers(context));
  };
  expect(await onEmptyHost({ image: null })).toContain('web was not started');
  expect(await onEmptyHost({ is_running: false })).toContain('Nothing was started');
  expect(await onEmptyHost({ image: null }, ['web'])).toBeUndefined();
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
