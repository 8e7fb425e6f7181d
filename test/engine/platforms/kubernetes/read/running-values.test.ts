import { expect, it } from 'vitest';
import type { ReadInPod } from '../../../../../electron/engine/platforms/kubernetes/read/running-values.ts';
import {
  requireRunningKeys,
  spareName,
} from '../../../../../electron/engine/platforms/kubernetes/read/stale-values.ts';
import { liveObject, liveSecret, podTemplate, readCaptured } from './captured-namespace.ts';

const day = (number: number): string => `2026-12-0${number}T00:00:00Z`;
const managedFields = [
  { time: day(2), fieldsV1: { 'f:data': {} } },
  { time: day(9), fieldsV1: { 'f:metadata': {} } },
];
const secret = liveSecret('api', { KEY: 'new', ADDED: 'later' }, { managedFields });
const FROM_SECRET = { envFrom: [{ prefix: 'APP_', secretRef: { name: 'api' } }] };

function pod(name: string, started: number, container: object = FROM_SECRET) {
  const { spec } = podTemplate(name, container, { volumes: [{ name: 'keys', secret: { secretName: 'api' } }] });
  const containerStatuses = [{ name, state: { running: { startedAt: day(started) } } }];
  return liveObject('Pod', name, { spec, status: { containerStatuses } });
}

const podStandIn: ReadInPod = async (_pod, _container, path) => (path === '/key' ? 'old\n' : 'A=1\0APP_KEY=old\0');
const database = pod('db', 1, { ...FROM_SECRET, image: 'postgres:16' });
const mounting = pod('web', 1, { volumeMounts: [{ name: 'keys', mountPath: '/key', subPath: 'KEY' }] });

it.each([
  ['a pod that started later', [pod('web', 3)], 'new', undefined, undefined],
  ['an older pod', [pod('web', 1)], 'old', 'new', 'keys warn'],
  ['a subPath mount', [mounting], 'old\n', 'new', 'keys warn'],
  ['pods that disagree', [pod('api', 3), pod('web', 1)], 'old', 'new', 'keys fail'],
  ['the restarted client of an older database', [database, pod('web', 3)], 'new', 'old', 'keys warn'],
  [
    'an overridden variable',
    [pod('web', 1, { ...FROM_SECRET, env: [{ name: 'APP_KEY', value: 'old' }] })],
    'new',
    undefined,
    undefined,
  ],
])('stores the value for %s', async (_, pods, stored, spare, outcome) => {
  const { object, gaps } = await readCaptured({ items: [secret, ...pods] }, {}, podStandIn);
  expect(object('secret/api')?.['data']).toEqual({ KEY: btoa(stored), ADDED: btoa('later') });
  expect(object(`secret/${spareName('secret/api')}`)?.['data']).toEqual(spare && { 'KEY.1': btoa(spare) });
  expect(gaps.find((one) => one.startsWith('keys'))?.split(':')[0]).toBe(outcome);
});

it('does not let a login without exec replace a stored running key, unless a person accepts that', async () => {
  const items = [secret, pod('web', 1)];
  const { runtime } = await readCaptured({ items }, {}, podStandIn);
  const unread = await readCaptured({ items });
  expect(unread.gaps).toContainEqual(expect.stringMatching(/^keys unknown: secret\/api was changed after/u));
  expect(() => requireRunningKeys(unread.reading.deployment, runtime)).toThrow('The latest snapshot is kept');
  expect(() => requireRunningKeys(unread.reading.deployment, unread.runtime)).not.toThrow();
  const accepted = await readCaptured({ items }, { exclude: { 'running:secret/api': 'Rotated' } });
  expect(() => requireRunningKeys(accepted.reading.deployment, runtime)).not.toThrow();
});
