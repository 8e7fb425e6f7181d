import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { usesGpu, withStandInDevices } from '../../../../electron/engine/platforms/compose/devices.ts';
import { sampleFile } from '../../../support/snapshots.ts';

const PROJECT = `services:
  radio:
    environment: { PIN: 0042 }
    devices: [/dev/ttyACM0, '\${STICK:-/dev/a}:/dev/b:rw', { source: /dev/c, target: /dev/d }, /dev/net/tun]
  a: { gpus: all }
  b: { runtime: nvidia }
  c: { devices: [nvidia.com/gpu=all] }
  d: { deploy: { resources: { reservations: { devices: [{ capabilities: [gpu] }] } } } }
`;

const servicesIn = (text: string) =>
  z.object({ services: z.record(z.string(), z.unknown()) }).parse(parse(text)).services;

it('replaces the devices that a sandbox lacks, drops GPUs, and keeps the other values', () => {
  const text = Buffer.from(withStandInDevices(sampleFile('/compose.yaml', PROJECT)).content).toString();
  expect(Object.values(servicesIn(PROJECT)).filter(usesGpu)).toHaveLength(4);
  expect(Object.values(servicesIn(text)).filter(usesGpu)).toEqual([]);
  expect(servicesIn(text)['radio']).toMatchObject({
    devices: ['/dev/null:/dev/ttyACM0', '/dev/null:/dev/b', '/dev/null:/dev/d', '/dev/null:/dev/net/tun'],
  });
  expect(text).toContain('PIN: 0042');
});
