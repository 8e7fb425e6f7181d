import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatClusterAddress, parseClusterAddress } from '../../../electron/contract/cluster-address.ts';
import { EngineError } from '../../../electron/contract/errors.ts';
import { formatHostAddress, parseHostAddress } from '../../../electron/contract/host-address.ts';
import { formatIdMap, parseIdMap } from '../../../electron/engine/restore/staging/id-map.ts';
import { parsePastTime } from '../../../electron/contract/typed-time.ts';
import { Timestamp } from '../../../electron/contract/scalars.ts';
import { iso } from '../../../electron/contract/wording.ts';
import { parsePostgresTime } from '../../../electron/engine/databases/postgres/replay/recovery-target.ts';
import { parseTarget } from '../../../electron/engine/restore/staging/restore-target.ts';
import { parseDatabaseAddress } from '../../../electron/engine/snapshots/checks/data/database-address.ts';
import { formatAddressMap, parseHostMap, replaceAddresses } from '../../../electron/engine/rebuild/addresses.ts';
import { parseRegistry } from '../../../electron/engine/platforms/kubernetes/rebuild/registry.ts';
import { formatImageName, parseImageName } from '../../../electron/engine/snapshots/store/image-name.ts';
import { damagedText, expectNoStrayValue, fuzz } from '../../support/fuzz.ts';

const mistyped = (...samples: string[]): fc.Arbitrary<string> =>
  fc.oneof(...samples.map((sample) => damagedText(sample, [...':/@=,.-[]%$;9'])));
const ROUNDS = { rounds: 200 };

describe('a mistyped address is rejected, or round-trips unchanged', () => {
  it('of a host', () =>
    fuzz(mistyped('ssh://root@shop.example.com:2222', 'a@[2001:db8::1]:22'), ROUNDS, (text) => {
      const parsed = parseHostAddress(text);
      if (parsed === null) return;
      const { user, host, port } = parsed;
      const destination = user === undefined ? host : `${user}@${host}`;
      expect(destination).toMatch(/^[\w:.][\w.+@:-]*$/u);
      expect(parseHostAddress(formatHostAddress(destination, port))).toEqual(parsed);
    }));

  it('of a namespace', () =>
    fuzz(mistyped('kubernetes://prod/shop', 'kubernetes://arn:aws:eks:a:1:cluster/a/shop'), ROUNDS, (text) => {
      const parsed = parseClusterAddress(text);
      if (parsed === null || parsed.namespace === '') return;
      expect(parseClusterAddress(formatClusterAddress(parsed.context, parsed.namespace))).toEqual(parsed);
    }));

  it('of an image', () =>
    fuzz(mistyped('postgres:15', `[::1]:5000/shop/web:1.4@sha256:${'a'.repeat(64)}`), ROUNDS, (text) => {
      const parsed = parseImageName(text);
      if (parsed === null) return;
      expect(formatImageName(parsed)).toMatch(/^[\w[][\w./:@[\]-]*$/u);
      expect(parseImageName(formatImageName(parsed))).toEqual(parsed);
    }));

  it('of a registry', () =>
    fuzz(mistyped('https://registry.example.com:5000/dr/'), ROUNDS, (text) => {
      const parsed = parseRegistry(text);
      if (parsed !== null) expect(parseRegistry(parsed.address)).toEqual({ ...parsed, isPlain: false });
    }));

  it('in a map of hosts', () =>
    fuzz(mistyped('192.0.2.1=192.0.2.2, db.example.com=2001:db8::1 fe80::1%a=b'), ROUNDS, (text) => {
      const map = parseHostMap(text);
      if (map === null) return;
      expect(parseHostMap(formatAddressMap(map))).toEqual(map);
      expectNoStrayValue(replaceAddresses(`${text} constructor`, map));
    }));

  it('in a map of user ids', () =>
    fuzz(mistyped('0=0,1500=998'), ROUNDS, (text) => {
      expect(parseIdMap(formatIdMap(parseIdMap(text)))).toEqual(parseIdMap(text));
    }));
});

it('a mistyped connection string gives usable values, or none', () =>
  fuzz(
    mistyped('postgres://shop:p%40@db:5432/shop?sslmode=require', "host=db port=5432 dbname=shop password='a\\'b'"),
    ROUNDS,
    (text) => expectNoStrayValue(parseDatabaseAddress(text)),
  ));

it('a connection string has no port if the port is not an integer', () =>
  expect(parseDatabaseAddress('host=db port=1e400 dbname=shop')?.port).toBeNull());

it('a mistyped restore target is understood or refused', () =>
  fuzz(mistyped('postgres://shop@[::1]:5432/shop?sslmode=require'), { ...ROUNDS, refusals: [EngineError] }, (text) => {
    const target = parseTarget(text, () => '/nonexistent');
    if (target.kind === 'server') expect(target.address.database).toMatch(/^\w[\w$-]*$/u);
  }));

it('a mistyped restore point gives a storable time or an error', () => {
  const now = Date.UTC(2026, 9, 1);
  const samples = ['2026-04-25 16:30:07.5 +02:00', '1 week 10 min ago', '25 Apr 2026 2:30 pm UTC', '1777127400'];
  return fuzz(mistyped(...samples, '2026-04-25 14:30:00 CEST'), { rounds: 300 }, (text) => {
    for (const read of [parsePastTime(text, now), parsePostgresTime(text)])
      if ('at' in read) Timestamp.parse(iso(read.at));
      else expectNoStrayValue(read.problem);
  });
});
