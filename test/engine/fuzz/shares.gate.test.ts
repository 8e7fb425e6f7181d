// @needs gfshare, ssss
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { withGfsplitNumber } from '../../../electron/contract/gfsplit-name.ts';
import { gfsplit } from '../../../electron/engine/keys/share/gfsplit.ts';
import { hashicorpVault } from '../../../electron/engine/keys/share/hashicorp-vault.ts';
import { horcrux } from '../../../electron/engine/keys/share/horcrux.ts';
import { isShareFault, type Share, type ShareSchemeReader } from '../../../electron/engine/keys/share/share.ts';
import { SLIP39_WORDS } from '../../../electron/contract/slip39-words.ts';
import { slip39 } from '../../../electron/engine/keys/share/slip39.ts';
import { ssss } from '../../../electron/engine/keys/share/ssss.ts';
import { fuzz, oneDamaged } from '../../support/fuzz.ts';
import { horcruxFixture, horcruxParts } from '../../support/shares.ts';

const SECRET = Buffer.from('the key of the harbour');
// A 2-of-4 set. It is hard-coded because splitting is random, and a fixed seed must always corrupt the same bytes.
const VAULT = [
  'sfhnjL98xaIfKp054EYnN/phsE083Bk=',
  'GbVrSXEqYIMkmT6M/Yw17o0LaoGRFU8=',
  'c3xRWs0UuLtjBPsMFyZmn4vnmDZlPHE=',
  'iVjccfjZlxZ/Fx/UNWghzuulIbO8mrw=',
].map((share) => Buffer.from(share));
const SSSS = [
  'quay-1-0db122f4d2da354ac904c1375449442dbadd272b380e',
  'quay-2-62d3117e05955dff5ef1ea08b7a9b4abe5942e284126',
  'quay-3-b80d0007b7507a6c2c5d0ce216f61b29d0acd6d691c7',
  'quay-4-bc17766bab0b8c94711bbc77706855a75b063c2eb368',
].map((share) => Buffer.from(share));
const GFSPLIT = [
  '058-f780f5477529531a510dbedc208756c6065671202bd8',
  '143-f46ed513c8a5acaf78e0690730026fcf525e52c5a34d',
  '206-0577ec59c0a283eeac0836bba2e8292218179a640e35',
  '214-ed17234e223e52f6c180d2d84bd6ad800fedbd16efe2',
];
const WORDS = ['-', '=', ':', '#', '"', ',', 'Unseal Key 1: ', '-- BODY --\n', 'academic ', 'O', 'l', '00', '65536'];

/**
 * Reconstructs the key as a ceremony does, skipping shares that are unreadable or not part of the set. Returns null if
 * no key can be reconstructed.
 */
async function rebuild<S extends Share>(
  scheme: ShareSchemeReader<S>,
  given: readonly Buffer[],
  asked: number | null,
): Promise<Buffer | null> {
  const read = given.map((bytes) => {
    const readings = scheme.parse(Buffer.from(bytes));
    if (!isShareFault(readings)) return readings[0] ?? null;
    expect(readings.detail).toMatch(/^(?!.*\b(?:undefined|NaN)\b).*\w \w/su);
    return null;
  });
  const faults = scheme.faultsOfSet(read);
  const shares = read.flatMap((share, at) => (share !== null && faults[at] === null ? [share] : []));
  if (shares.length === 0) return null;
  const threshold = scheme.threshold(shares, asked);
  const quorum = scheme.fit(shares, threshold).state === 'disagree' ? null : scheme.quorum(shares, threshold);
  if (quorum === null) return null;
  const secret = await scheme.combine(
    quorum.flatMap((at) => shares[at] ?? []),
    { passphrase: Buffer.from('TREZOR') },
  );
  return typeof secret === 'string' ? null : secret;
}

/** The set must have spare shares or a checksum, so that a single corrupt share is always detectable. */
async function fuzzSet<S extends Share>(
  scheme: ShareSchemeReader<S>,
  { shares, secret, threshold = null }: { shares: Buffer[]; secret: Buffer; threshold?: number | null },
  rounds: number,
  changes = oneDamaged(shares.entries(), WORDS),
): Promise<void> {
  expect(await rebuild(scheme, shares, threshold)).toEqual(secret);
  await fuzz(changes, { rounds }, async ([at, bytes]) => {
    expect((await rebuild(scheme, shares.with(at, bytes), threshold)) ?? secret).toEqual(secret);
  });
}

function slip39Vector(number: number): { shares: Buffer[]; secret: Buffer } {
  const [, shares = [], secret = ''] =
    z
      .array(z.tuple([z.string(), z.array(z.string()), z.string(), z.string()]))
      .parse(JSON.parse(readFileSync(new URL('../../fixtures/escrow/slip39-vectors.json', import.meta.url), 'utf8')))[
      number - 1
    ] ?? [];
  return { shares: shares.map((share) => Buffer.from(share)), secret: Buffer.from(secret, 'hex') };
}

/**
 * Appends the three words of a valid SLIP-0039 RS1024 checksum, so that the input gets past the checksum validation.
 */
function withChecksum(values: readonly number[]): Buffer {
  const generator = [
    0xe0e040, 0x1c1c080, 0x3838100, 0x7070200, 0xe0e0009, 0x1c0c2412, 0x38086c24, 0x3090fc48, 0x21b1f890, 0x3f3f120,
  ];
  const name = ((values[1] ?? 0) >> 4) & 1 ? 'shamir_extendable' : 'shamir';
  const sum = [...Buffer.from(name), ...values, 0, 0, 0].reduce(
    (check, value) =>
      generator.reduce(
        (next, term, bit) => ((check >> (20 + bit)) & 1 ? next ^ term : next),
        ((check & 0xfffff) << 10) ^ value,
      ),
    1,
  );
  const all = [...values, ...[20, 10, 0].map((shift) => ((sum ^ 1) >> shift) & 1023)];
  return Buffer.from(all.map((value) => SLIP39_WORDS[value]).join(' '));
}

describe('a set with one corrupt share gives the right key or none', () => {
  it('Vault', () => fuzzSet(hashicorpVault, { shares: VAULT, secret: SECRET, threshold: 2 }, 300));

  it('ssss', () => fuzzSet(ssss(true), { shares: SSSS, secret: SECRET, threshold: 2 }, 150));

  it.each([
    ['typed', (share: string) => Buffer.from(share)],
    [
      'as files',
      (share: string) => Buffer.from(withGfsplitNumber(`key.${share.slice(0, 3)}`, Buffer.from(share.slice(4), 'hex'))),
    ],
  ])('gfsplit, %s', (_form, bytesOf) =>
    fuzzSet(gfsplit(process.env['PATH'] ?? ''), { shares: GFSPLIT.map(bytesOf), secret: SECRET, threshold: 2 }, 40),
  );

  it('horcrux', () => fuzzSet(horcrux, { shares: horcruxParts(), secret: horcruxFixture('vault-key.bin') }, 200));

  it('SLIP-39', () => fuzzSet(slip39, slip39Vector(17), 100));

  it('SLIP-39, even with a valid checksum', () => {
    const vector = slip39Vector(17);
    const values = vector.shares.map((share) =>
      share
        .toString()
        .split(' ')
        .slice(0, -3)
        .map((word) => SLIP39_WORDS.indexOf(word)),
    );
    expect(values.map(withChecksum)).toEqual(vector.shares);
    const changes = fc
      .tuple(fc.nat(values.length - 1), fc.nat(16), fc.nat(3), fc.array(fc.nat(1023), { maxLength: 3 }))
      .map(([at, word, dropped, put]): [number, Buffer] => [
        at,
        withChecksum((values[at] ?? []).toSpliced(word, dropped === 3 ? put.length : dropped, ...put)),
      ]);
    return fuzzSet(slip39, vector, 100, changes);
  });
});
