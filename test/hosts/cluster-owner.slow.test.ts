// @needs hosts
/** Runs compete for a namespace. `premises` has the same for a server, with whole recoveries. */
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { claimTarget, type MarkedTarget, readOwner } from '../../electron/engine/platforms/target-mark.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { standInHost } from '../support/rebuild-context.ts';

it('gives a namespace to one run at a time', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const cluster = await startCluster(lab, { context: 'dr' });
  const target: MarkedTarget = {
    kube: { context: 'dr', namespace: 'till' },
    env: { ...lab.env, PATH: process.env['PATH'] ?? '' },
    signal: new AbortController().signal,
    host: standInHost(() => expect.fail('A cluster has no shell.')),
    values: {},
    settings: { on: 'cluster', kubernetes: 'all' },
    system: { system: 'till' },
    clock: systemClock(),
  };
  const claim = (run: string, more: Partial<MarkedTarget> = {}) =>
    claimTarget({ ...target, ...more }, { run, by: 'Kim' });
  expect(await claim('early')).toBeNull();

  await cluster.kubectl(['create', 'namespace', 'till']);
  const [first, second] = await Promise.all([claim('north'), claim('south')]);
  expect(first).toMatchObject({ number: 1, run: expect.stringMatching(/^(?:north|south)$/u) });
  expect(second).toEqual(first);
  expect(await claim('unaware')).toEqual(first);
  expect(await claim('neighbour', { system: { system: 'till-2' } })).toMatchObject({ number: 1, run: 'neighbour' });

  await claim('west', { values: { target_owner: first?.text ?? '' } });
  expect(await readOwner(target)).toMatchObject({ number: 2, run: 'west' });
});
