import { expect, it } from 'vitest';
import { parseRdsAddress } from '../../../electron/contract/rds.ts';
import { type RestorePoint, selectPoint } from '../../../electron/engine/rds/restore-points.ts';

const point = (from: number, to: number, snapshot?: string): RestorePoint => ({
  from,
  to,
  kind: 'instance',
  content: { Engine: 'postgres' },
  ...(snapshot !== undefined && { snapshot }),
});
const POINTS = [point(50, 90), point(70, 70, 'daily'), point(20, 20, 'monthly')];

it.each([
  [undefined, '', undefined],
  [75, '', undefined],
  [49, '', 'monthly'],
  [undefined, 'daily', 'daily'],
])('restores the time %s with the copy "%s" from the snapshot %s', (time, copy, snapshot) => {
  expect(selectPoint(POINTS, 'eu-west-1', time, copy).snapshot).toBe(snapshot);
});

it('never restores data from after the time', () => {
  expect(() => selectPoint(POINTS, 'eu-west-1', 19)).toThrow('no available restore point before');
});

it('reads an address with its copies and options', () => {
  expect(parseRdsAddress('rds://eu-west-1/mill-db?copy=us-gov-west-1&profile=dr&security_groups=sg-1,sg-2')).toEqual({
    source: 'mill-db',
    security_groups: 'sg-1,sg-2',
    regions: [
      { aws: 'eu-west-1', profile: 'dr' },
      { aws: 'us-gov-west-1', profile: 'dr' },
    ],
  });
});

it('reads the placement in a region with copies', () => {
  const address = 'rds://eu-west-1/mill?copy=eu-west-2&subnet_group.eu-west-2=spare&security_groups.eu-west-2=sg-9';
  expect(parseRdsAddress(address)?.in_region).toEqual({
    'eu-west-2': { subnet_group: 'spare', security_groups: 'sg-9' },
  });
});

it.each([
  'rds://eu-west-1/mill?subnet_group.eu-west-2=spare',
  'rds://eu-west-1/mill?copy=eu-west-2&profile.eu-west-2=dr',
  'rds:mill-*',
  'rds://mill-db',
  'rds://europe/mill',
  'rds://eu-west-1/mill?cpoy=eu-west-2',
  'rds://eu-west-1/-x',
])('rejects the address %s', (text) => expect(parseRdsAddress(text)).toBeNull());
