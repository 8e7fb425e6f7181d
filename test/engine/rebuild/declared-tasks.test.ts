import { expect, it } from 'vitest';
import { parseTaskArgs, task } from '../../../electron/engine/runbooks/system-file/rebuild/declared-tasks.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { createLocalHost } from './local-host.ts';

const CLUSTER = { context: 'dr', namespace: 'shop', kubeconfig: '', kubeconfigs: '/kube', requested: 'dr' };

it('stores the arguments in their order, and without defaults', () => {
  const { args } = task('cluster-push', { servers: '', which: 'others' }).task;
  expect(JSON.stringify(args)).toBe('{"servers":"","which":"others"}');
});

it.each([
  ['cluster-push', { which: 'database', servers: 'statefulset/db', registry: 'registry.test' }, {}],
  ['check-target', { ...CLUSTER, addresses: '', registry: '', storage_classes: 'a=b', ingress_classes: '' }, {}],
  ['compose-networks', {}, { arguments: '2' }],
] as const)('reads %s as release 56d4f55 stored it', (name, stored, added) => {
  expect(parseTaskArgs(name, stored)).toMatchObject({ ...stored, ...added });
});

it('refuses an unknown task, and one that lacks an argument, before its command runs', async () => {
  const { perform } = await createLocalHost(() => sampleReading());
  for (const name of ['compose-down', 'constructor', 'compose-up'])
    await expect(perform([{ task: { name, args: {} } }], { run: () => expect.fail() })).rejects.toMatchObject({
      code: 'refused',
    });
});
