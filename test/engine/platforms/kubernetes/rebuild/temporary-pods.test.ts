import { describe, expect, it } from 'vitest';
import { listLeavingPods } from '../../../../../electron/engine/platforms/kubernetes/rebuild/admission.ts';
import type { Fields } from '../../../../../electron/engine/platforms/kubernetes/rebuild/objects.ts';
import {
  fitsQuotas,
  POD_SIZES,
  withResources,
} from '../../../../../electron/engine/platforms/kubernetes/rebuild/pod-resources.ts';
import { containersOf } from '../../../../../electron/engine/platforms/kubernetes/pod-spec.ts';

const podWith = (resources: object = {}): Fields => ({
  kind: 'Pod',
  spec: { containers: [{ name: 'main', resources }] },
});
const range = (limit: object): Fields => ({ kind: 'LimitRange', spec: { limits: [{ type: 'Container', ...limit }] } });
const quota = (hard: object, used: object, scopes: string[] = []): Fields => ({
  kind: 'ResourceQuota',
  spec: { hard, scopes },
  status: { used },
});
const sized = (...objects: Fields[]): Fields => withResources(podWith(), POD_SIZES.claim, { objects, leaving: [] });

describe('the resources of a temporary pod', () => {
  it.each<[string, Fields, object]>([
    ['no bounds', {}, { requests: { cpu: '10m', memory: '16Mi' }, limits: { cpu: '1000m', memory: '256Mi' } }],
    [
      'a minimum',
      range({ min: { cpu: 2, memory: '0.5Gi' } }),
      { requests: { cpu: '2000m' }, limits: { memory: '512Mi' } },
    ],
    ['a maximum', range({ max: { cpu: '0.2', memory: '1e8' } }), { limits: { cpu: '200m', memory: '100000000' } }],
    [
      'a ratio',
      range({ maxLimitRequestRatio: { cpu: '1500m', memory: 1 } }),
      { requests: { cpu: '667m', memory: '256Mi' } },
    ],
    [
      'bounded storage',
      range({ type: 'Pod', max: { 'ephemeral-storage': '100Mi' } }),
      { limits: { 'ephemeral-storage': '100Mi' } },
    ],
    ['a tight quota', quota({ 'limits.memory': '1Gi' }, { 'limits.memory': '824Mi' }), { limits: { memory: '100Mi' } }],
    ['a quota for other pods', quota({ 'limits.cpu': '0' }, {}, ['Terminating']), { limits: { cpu: '1000m' } }],
  ])('fit %s', (_, object, resources) => {
    expect(containersOf(sized(object))).toMatchObject([{ resources }]);
  });

  it('only fit a full quota if the stopped pods release enough of it', () => {
    const full = { pods: '2', memory: '1G', services: '1' };
    const objects = [quota(full, full)];
    const fitsWithout = (...leaving: Fields[]): boolean => fitsQuotas(sized(), { objects, leaving });
    expect(fitsWithout()).toBe(false);
    expect(fitsWithout(podWith({ requests: { memory: '8Mi' } }))).toBe(false);
    expect(fitsWithout(podWith({ requests: { memory: '500M' } }))).toBe(true);
  });
});

it.each(['statefulset/db', 'sts/db', 'statefulsets.apps/db'])(
  'stopping %s releases the quota of its pod',
  (written) => {
    const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' };
    const pod = { kind: 'Pod', metadata: { name: 'db-0', ownerReferences: [owner] } };
    expect(listLeavingPods([pod, podWith()], [written])).toEqual([pod]);
  },
);
