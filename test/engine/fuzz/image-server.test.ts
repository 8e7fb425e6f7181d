import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { attempt } from '../../../electron/engine/base/platform/attempt.ts';
import { formatAddress, parseAddress } from '../../../electron/engine/snapshots/image-server/address.ts';
import { parseRange } from '../../../electron/engine/snapshots/image-server/pull-api.ts';
import { findDigest, parsePullRequest } from '../../../electron/engine/snapshots/image-server/served-images.ts';
import { damagedText, fuzz } from '../../support/fuzz.ts';

const damaged = (...samples: string[]) => fc.oneof(...samples.map((one) => damagedText(one, [...':/%?.-[]09', '..'])));
const ROUNDS = { rounds: 200 };
const id = `sha256:${'a'.repeat(64)}`;
const layer = `sha256:${'b'.repeat(64)}`;

it('a request leads to a listed digest, or to none', () =>
  fuzz(damaged('/v2/shop/web/manifests/1?ns=docker.io', `/v2/shop/web/blobs/${layer}`), ROUNDS, (url) => {
    const images = [{ id, names: ['shop/web:1'], manifests: [id], blobs: [layer] }];
    const request = parsePullRequest(url);
    const digest = request && findDigest([{ system: 'shop', snapshot: '', incident: null, images }], request);
    expect([null, id, layer]).toContain(digest);
  }));

it('a range stays inside the file', () =>
  fuzz(damaged('bytes=10-200', 'bytes=-500'), ROUNDS, (header) => {
    const { start = 0, end = 0 } = parseRange(header, 100) ?? {};
    expect(start >= 0 && end < 100).toBe(true);
  }));

it('an address round-trips, and never stands for all interfaces', () => {
  for (const text of ['0.0.0.0', '[::]:5443', '[0:0::0]', '[::ffff:0:0]', ''])
    expect(() => parseAddress(text, 1), text).toThrow('cannot be served');
  return fuzz(damaged('192.0.2.1:5443', '[2001:db8::1]'), ROUNDS, (text) => {
    const parsed = attempt(() => parseAddress(text, 1));
    if (parsed !== null) expect(parseAddress(formatAddress(parsed), 2)).toEqual(parsed);
  });
});
