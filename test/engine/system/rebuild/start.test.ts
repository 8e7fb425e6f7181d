import { expect, it } from 'vitest';
import type { Workload } from '../../../../electron/contract/snapshot.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { COMPOSE } from '../../../../electron/engine/system/rebuild/compose/compose-platform.ts';
import { CheckedSystem } from '../../../support/checked-system.ts';
import { sampleReading } from '../../../support/snapshots.ts';

it('fails the start if a service has no image, or if there is nothing to start', async () => {
  const shop = new CheckedSystem();
  const snapshot = await shop.snapshot(await sampleReading());
  const onEmptyHost = async (more: Partial<Workload>, paused: string[] = [], host = snapshot.host) =>
    COMPOSE.tasks['compose-running']?.({
      ...{ args: {}, values: {}, isLive: false, system: { system: 'shop' }, hosts: null, records: null, runDir: '' },
      ...{ store: shop.store, clock: systemClock(), signal: new AbortController().signal, print: () => undefined },
      ...{ open: () => expect.fail(), measure: () => expect.fail(), findRestorePoint: () => expect.fail() },
      settings: { compose: 'shop', on: 'server', paused },
      snapshot: () => ({ ...snapshot, host, workloads: snapshot.workloads.map((one) => ({ ...one, ...more })) }),
      run: async () => ({ ok: true, isStarted: true, hostKey: undefined, stdout: '', stderr: '', error: '' }),
    });
  expect((await onEmptyHost({ image: null }))?.problem).toContain('web was not started');
  expect((await onEmptyHost({ is_running: false }))?.problem).toContain('Nothing was started');
  expect((await onEmptyHost({ image: null, is_running: false }, [], null))?.problem).toContain('web was not started');
  expect(await onEmptyHost({ image: null }, ['web'])).toEqual({});
});
