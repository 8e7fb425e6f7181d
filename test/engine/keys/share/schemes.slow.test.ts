// @needs ssss
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { undiffuse } from '../../../../electron/engine/keys/share/diffusion.ts';
import { horcrux } from '../../../../electron/engine/keys/share/horcrux.ts';
import { carrylessProduct, degreeOf } from '../../../../electron/engine/keys/share/field.ts';
import { type ShareSchemeReader, type Share, isShareFault } from '../../../../electron/engine/keys/share/share.ts';
import { slip39 } from '../../../../electron/engine/keys/share/slip39.ts';
import { ssss, pentanomial } from '../../../../electron/engine/keys/share/ssss.ts';
import { hashicorpVault } from '../../../../electron/engine/keys/share/hashicorp-vault.ts';
import {
  horcruxFixture,
  horcruxParts,
  slip39Shares,
  ssssCombine,
  ssssShares,
  vaultShares,
} from '../../../support/shares.ts';
import { diffuse } from '../../../support/ssss-diffusion.ts';
import { useCheapCommitmentsStandIn } from '../../../support/scrypt.ts';
import { isLongRun } from '../../../support/property-seed.ts';

useCheapCommitmentsStandIn();

function read<S extends Share>(scheme: ShareSchemeReader<S>, bytes: Uint8Array | string): S {
  const readings = scheme.parse(Buffer.from(bytes));
  if (isShareFault(readings)) throw new Error(readings.detail);
  const [first] = readings;
  if (first === undefined) throw new Error('no reading');
  return first;
}

/** Returns the parse error for a share that should be rejected. */
function refusal<S extends Share>(scheme: ShareSchemeReader<S>, bytes: Uint8Array | string): string {
  const readings = scheme.parse(Buffer.from(bytes));
  return isShareFault(readings) ? `${readings.code}: ${readings.detail}` : 'accepted';
}

async function secretOf<S extends Share>(
  scheme: ShareSchemeReader<S>,
  shares: readonly (Uint8Array | string)[],
  passphrase = '',
): Promise<string> {
  const secret = await scheme.combine(
    shares.map((share) => read(scheme, share)),
    { passphrase: Buffer.from(passphrase) },
  );
  return typeof secret === 'string' ? secret : secret.toString('hex');
}

const VECTOR = [
  'AdILb/14H7AXcIcN0xgPT8OqUXvioM4blPgIosdBqhcg',
  'q4XxFoCsm1/WZKMRE8JGz7ipeV3TnkDANGfztS2r3/Tp',
  'eC9RsYNmBkYmX8Ri9yvhnJxatXLDeUgf/0fC8m+LNUgM',
  '/0ySnMno3N7CTigVJwn4lpmktn/Yk1I297r6Bwf+Ms6C',
  'gjQxusWEcRxV2rCDGZINqhZlf8bJQexUPU5TNnIlSFUE',
];
const VECTOR_SECRET = '964b8663b70b0555086975d4d30b733df790314c723b04e9dfc6f03ba12f396c';

describe('Vault shares', () => {
  it('reconstruct the key of the public test vector, as base64 and hex, in any order', async () => {
    expect(await secretOf(hashicorpVault, VECTOR)).toBe(VECTOR_SECRET);
    expect(
      await secretOf(hashicorpVault, VECTOR.map((share) => Buffer.from(share, 'base64').toString('hex')).reverse()),
    ).toBe(VECTOR_SECRET);
    expect(
      await secretOf(
        hashicorpVault,
        VECTOR.map((share, at) => `Unseal Key ${at + 1}: ${share}\r\n`),
      ),
    ).toBe(VECTOR_SECRET);
  });

  it('reveal their threshold if there are extra shares', async () => {
    const shares = (await vaultShares(randomBytes(32), 7, 4)).map((share) => read(hashicorpVault, share));
    expect(hashicorpVault.threshold(shares, null)).toBe(4);
    expect(hashicorpVault.threshold(shares.slice(0, 4), null)).toBe(4);
    expect(hashicorpVault.threshold(shares.slice(0, 3), null)).toBe(3);
  });

  it('that are valid as both hex and base64 keep both interpretations', () => {
    const both = hashicorpVault.parse(Buffer.from('abcdef12'));
    expect(isShareFault(both) ? [] : both.map((share) => share.canonical.length)).toEqual([4, 6]);
  });

  it.each([
    [
      'number 0, a forged key',
      Buffer.concat([randomBytes(32), Buffer.from([0])]).toString('base64'),
      'index: share number 0 is invalid',
    ],
    ['one byte', 'AQ==', 'too-short:'],
    ['bits left over', 'AdILb/14H7AXcIcN0xgPT8OqUXvioM4blPgIosdBqhd=', 'structure:'],
    ['a character cut off', VECTOR[0]?.slice(0, 41) ?? '', 'structure:'],
    ['another alphabet', 'AdILb_14H7AX-IcN', 'alphabet:'],
    ['two shares in a file', VECTOR.slice(0, 2).join('\n'), 'encoding: the input contains multiple shares'],
    ['nothing', '', 'empty:'],
    ['white space', ' \r\n', 'empty:'],
    [
      'bytes of no text',
      Buffer.concat([Buffer.from(VECTOR[0] ?? ''), Buffer.alloc(1)]),
      'encoding: the input is not valid text',
    ],
    ['a control character', `${VECTOR[0] ?? ''}\u001b`, 'encoding: the input contains control characters'],
    ['a letter of another script', (VECTOR[0] ?? '').replace('A', '\u0410'), 'alphabet: the input contains characters'],
    ['ten megabytes', Buffer.alloc(10 * 1024 * 1024, 0x41), 'too-large:'],
  ])('are refused: %s', (_name, bytes, expected) => {
    expect(refusal(hashicorpVault, bytes)).toContain(expected);
  });

  it('are checked for mismatched lengths, duplicates and conflicting contents for one index', () => {
    const [first, second, third] = VECTOR.map((share) => read(hashicorpVault, share));
    if (first === undefined || second === undefined || third === undefined) throw new Error('no vector');
    const short = read(hashicorpVault, 'AQID');
    const forged = { ...first, canonical: Buffer.concat([randomBytes(32), first.canonical.subarray(-1)]) };
    expect(hashicorpVault.faultsOfSet([first, second, short]).map((fault) => fault?.code ?? null)).toEqual([
      null,
      null,
      'length',
    ]);
    expect(hashicorpVault.faultsOfSet([first, short]).map((fault) => fault?.code ?? null)).toEqual([
      'length',
      'length',
    ]);
    expect(hashicorpVault.faultsOfSet([first, second, first, third]).map((fault) => fault?.code ?? null)).toEqual([
      null,
      null,
      'duplicate',
      null,
    ]);
    expect(hashicorpVault.faultsOfSet([first, second, forged]).map((fault) => fault?.code ?? null)).toEqual([
      'duplicate',
      null,
      'duplicate',
    ]);
  });
});

describe('ssss-split shares', () => {
  const sizes = Array.from({ length: 128 }, (_, at) => 8 * (at + 1));

  it('of every size, with and without diffusion, reconstruct the original secret', async () => {
    for (const bits of sizes) {
      // Each size has its own modulus. Without diffusion, only a step is left out.
      for (const diffusion of isLongRun || bits <= 128 ? [true, false] : [true]) {
        const secret = randomBytes(bits / 8).toString('hex');
        const shares = ssssShares(secret, 4, 3, ['-x', ...(diffusion ? [] : ['-D'])]);
        expect(await secretOf(ssss(diffusion), shares.slice(1))).toBe(secret);
      }
    }
  });

  it('generated by our implementation are accepted by ssss-combine', () => {
    // Evaluate a degree-2 polynomial here for every size, and use ssss-combine as the reference.
    for (const bits of [8, 16, 24, 56, 64, 72, 128, 136, 192, 256, 512, 520, 1016, 1024]) {
      for (const diffusion of [true, false]) {
        const secret = randomBytes(bits / 8);
        const shares = splitHere(secret, diffusion && bits >= 64);
        expect(ssssCombine(shares, ['-x', ...(diffusion ? [] : ['-D'])])).toBe(secret.toString('hex'));
      }
    }
  });

  it.each([
    ['a text', 'my secret root password', []],
    ['a text that was padded to 128 bits', 'swordfish', ['-s', '128']],
    ['a text that was padded to 1024 bits', 'correct horse battery staple', ['-s', '1024']],
    ['a text under a token', 'correct horse battery staple', ['-w', 'ampora']],
    ['a short text, without diffusion', 'abc', ['-D']],
  ])('reconstruct %s', async (_name, secret, options) => {
    const shares = ssssShares(secret, 12, 3, options);
    expect(
      Buffer.from(
        await secretOf(
          ssss(!options.includes('-D')),
          [shares[11], shares[0], shares[5]].flatMap((share) => share ?? []),
        ),
        'hex',
      ).toString(),
    ).toBe(secret);
    expect(ssssCombine(shares.slice(4, 7), options.includes('-D') ? ['-D'] : [])).toBe(secret);
  });

  it('reveal their threshold, because an extra share would give a different key', async () => {
    const shares = ssssShares('aa'.repeat(32), 6, 3, ['-x']).map((share) => read(ssss(true), share));
    expect(ssss(true).threshold(shares, null)).toBe(3);
    expect(await secretOf(ssss(true), ssssShares('aa'.repeat(32), 6, 3, ['-x']).slice(0, 4))).not.toBe('aa'.repeat(32));
  });

  it.each([
    ['number 0', '0-aabb', 'index: share number 0 is invalid'],
    ['a number beyond the field', '256-aa', 'index: the share number is too large'],
    ['no number', 'aabbccdd', 'structure:'],
    ['a number that is none', 'x1-aabb', 'structure:'],
    ['an odd number of digits', '1-abc', 'length:'],
    ['no digits', '1-', 'length: the share has an odd number|alphabet|structure'],
    ['letters that are no digits', '1-zz', 'alphabet:'],
    ['1032 bits', `1-${'aa'.repeat(129)}`, 'length: the share has 1032 bits'],
    ['ten megabytes', Buffer.alloc(10 * 1024 * 1024, 0x61), 'too-large:'],
    ['two shares in a file', '1-aabbccdd\n2-aabbccdd', 'encoding: the input contains multiple shares'],
  ])('are refused: %s', (_name, bytes, expected) => {
    expect(refusal(ssss(true), bytes)).toMatch(new RegExp(expected, 'u'));
  });

  it('with different tokens belong to different sets', () => {
    const [one, two, three] = [
      ...ssssShares('swordfish', 2, 2, ['-w', 'ampora']),
      ...ssssShares('swordfish', 2, 2, ['-w', 'veza']).slice(1),
    ].map((share) => read(ssss(true), share));
    expect(
      ssss(true)
        .faultsOfSet([one ?? null, two ?? null, three ?? null])
        .map((fault) => fault?.code ?? null),
    ).toEqual([null, null, 'mixed-set']);
  });

  it('use a reversible diffusion layer', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 8, maxLength: 128 }), (bytes) => {
        const value = Buffer.from(bytes);
        diffuse(value);
        expect(value.equals(Buffer.from(bytes))).toBe(false);
        undiffuse(value);
        expect(value.equals(Buffer.from(bytes))).toBe(true);
      }),
    );
  });
});

describe('the moduli of ssss', () => {
  /** Computes x^(2^k) mod f by repeated squaring. */
  function frobenius(degree: number, low: bigint, times: number): bigint {
    const size = BigInt(degree);
    const mask = (1n << BigInt(degree)) - 1n;
    let value = 2n;
    for (let round = 0; round < times; round++) {
      value = carrylessProduct(value, value);
      for (let high = value >> size; high !== 0n; high = value >> size)
        value = (value & mask) ^ carrylessProduct(high, low);
    }
    return value;
  }

  function commonDivisor(a: bigint, b: bigint): bigint {
    while (b !== 0n) {
      while (a !== 0n && degreeOf(a) >= degreeOf(b)) a ^= b << BigInt(degreeOf(a) - degreeOf(b));
      [a, b] = [b, a];
    }
    return a;
  }

  /** Rabin's irreducibility test. */
  function irreducible(degree: number, low: bigint): boolean {
    const whole = (1n << BigInt(degree)) | low;
    const primes = Array.from({ length: degree }, (_, at) => at + 2).filter(
      (p) => degree % p === 0 && Array.from({ length: p - 2 }, (_, at) => at + 2).every((d) => p % d !== 0),
    );
    return (
      frobenius(degree, low, degree) === 2n &&
      primes.every((prime) => commonDivisor(whole, frobenius(degree, low, degree / prime) ^ 2n) === 1n)
    );
  }

  it('are the first irreducible pentanomials', () => {
    for (const degree of [8, 16, 24, 32, 40, 48, 56, 64, 72, 80, 88, 96, 128]) {
      const exponents: [number, number, number][] = [];
      for (let a = 3; a < degree; a++)
        for (let b = 2; b < a; b++) for (let c = 1; c < b; c++) exponents.push([a, b, c]);
      const first = exponents.find(([a, b, c]) =>
        irreducible(degree, (1n << BigInt(a)) | (1n << BigInt(b)) | (1n << BigInt(c)) | 1n),
      );
      expect(pentanomial(degree)).toBe((first ?? []).reduce((sum, exponent) => sum | (1n << BigInt(exponent)), 1n));
    }
  });

  it('are irreducible up to the largest', () => {
    for (const degree of [256, 512, 768, 1024]) expect(irreducible(degree, pentanomial(degree))).toBe(true);
    expect(() => pentanomial(1032)).toThrow('unsupported field size');
  });
});

/** Splits with a monic polynomial of degree 3, as ssss does: y = x³ + c₂x² + c₁x + secret. */
function splitHere(secret: Buffer, diffusion: boolean): Buffer[] {
  const degree = 8 * secret.length;
  const size = BigInt(degree);
  const mask = (1n << BigInt(degree)) - 1n;
  const low = pentanomial(degree);
  const times = (a: bigint, b: bigint): bigint => {
    let value = carrylessProduct(a, b);
    for (let high = value >> size; high !== 0n; high = value >> size)
      value = (value & mask) ^ carrylessProduct(high, low);
    return value;
  };
  const spread = Buffer.from(secret);
  if (diffusion) diffuse(spread);
  const number = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);
  const c0 = number(spread);
  const c1 = number(randomBytes(secret.length));
  const c2 = number(randomBytes(secret.length));
  return [1n, 2n, 3n].map((x) => {
    const y = times(times(x ^ c2, x) ^ c1, x) ^ c0;
    return Buffer.from(`${x}-${y.toString(16).padStart(2 * secret.length, '0')}\n`);
  });
}

describe('SLIP-39 shares', () => {
  const vectors: [string, string[], string, string][] = JSON.parse(
    readFileSync(new URL('../../../fixtures/escrow/slip39-vectors.json', import.meta.url), 'utf8'),
  );

  it('have 45 public test vectors', () => expect(vectors).toHaveLength(45));

  it.each(vectors)('%s', async (_name, mnemonics, secret) => {
    const parsed = mnemonics.map((mnemonic) => slip39.parse(Buffer.from(mnemonic)));
    const shares = parsed.flatMap((readings) => (isShareFault(readings) ? [] : readings));
    const faults = shares.length === parsed.length ? slip39.faultsOfSet(shares) : [];
    const good = shares.length === parsed.length ? shares.filter((_, at) => faults[at] === null) : [];
    const quorum = slip39.quorum(good, slip39.threshold(good, null));
    const made =
      quorum === null
        ? 'none'
        : await slip39.combine(
            quorum.flatMap((at) => good[at] ?? []),
            { passphrase: Buffer.from('TREZOR') },
          );
    if (secret === '') expect(typeof made).toBe('string');
    else expect(Buffer.from(made).toString('hex')).toBe(secret);
  });

  it('in groups from another library enforce their group and member thresholds', async () => {
    const secret = randomBytes(32);
    const groups = slip39Shares(
      secret,
      [
        [1, 1],
        [2, 3],
        [3, 5],
      ],
      { groupThreshold: 2, passphrase: 'blackstart' },
    );
    const picked = [...(groups[1] ?? []).slice(1), ...(groups[2] ?? []).slice(2)];
    expect(await secretOf(slip39, picked, 'blackstart')).toBe(secret.toString('hex'));
    const all = groups.flat().map((share) => read(slip39, share));
    expect(slip39.quorum(all, slip39.threshold(all, null))).toEqual([0, 1, 2]);
    expect(slip39.fit(all, 3)).toMatchObject({ state: 'agree', bad: [] });
    const tooFew = [...(groups[1] ?? []).slice(0, 1), ...(groups[2] ?? [])].map((share) => read(slip39, share));
    expect(slip39.quorum(tooFew, 0)).toBeNull();
  });

  it('silently give a different secret for a different passphrase', async () => {
    const secret = randomBytes(16);
    const [shares = []] = slip39Shares(secret, [[2, 3]], { passphrase: 'right', extendable: 0, exponent: 1 });
    expect(await secretOf(slip39, shares.slice(0, 2), 'right')).toBe(secret.toString('hex'));
    expect(await secretOf(slip39, shares.slice(0, 2), 'wrong')).toMatch(/^[0-9a-f]{32}$/u);
    expect(await secretOf(slip39, shares.slice(0, 2), 'wrong')).not.toBe(secret.toString('hex'));
  });

  it.each([
    ['an unknown word', 'zebra', 'alphabet: word 3 is not in the SLIP-39 word list'],
    ['a word too few', '', 'length:|checksum:|too-short:'],
    ['two words in another order', 'academic acid', 'checksum:|length:|alphabet:'],
  ])('are refused: %s', (_name, put, expected) => {
    const words =
      'shadow pistol academic always adequate wildlife fancy gross oasis cylinder mustang wrist rescue view short owner flip making coding armed'.split(
        ' ',
      );
    words.splice(2, 1, ...put.split(' ').filter((word) => word !== ''));
    expect(refusal(slip39, words.join(' '))).toMatch(new RegExp(expected, 'u'));
  });

  it('may be line-wrapped and in upper case', () => {
    const words =
      'shadow pistol academic always adequate wildlife fancy gross oasis cylinder mustang wrist rescue view short owner flip making coding armed';
    expect(read(slip39, words.toUpperCase().replace(/ (?=\S+ \S+ \S+ \S+$)/u, '\r\n')).canonical.toString()).toBe(
      words,
    );
  });
});

describe('horcrux parts', () => {
  it('reconstruct the original file from any three', async () => {
    const secret = horcruxFixture('vault-key.bin').toString('hex');
    const parts = horcruxParts();
    expect(await secretOf(horcrux, parts.slice(0, 3))).toBe(secret);
    expect(
      await secretOf(
        horcrux,
        [parts[4], parts[2], parts[0]].flatMap((part) => part ?? []),
      ),
    ).toBe(secret);
    expect(await secretOf(horcrux, parts)).toBe(secret);
    expect(
      horcrux.fit(
        parts.map((part) => read(horcrux, part)),
        3,
      ),
    ).toMatchObject({ state: 'agree' });
  });

  it('store the file in stripes if all are required', async () => {
    const parts = [3, 1, 2].map((index) => horcruxFixture(`letter_${index}_of_3.horcrux`));
    expect(Buffer.from(await secretOf(horcrux, parts), 'hex').equals(horcruxFixture('letter.txt'))).toBe(true);
    const cut = (position: number): Buffer[] =>
      parts.map((part, at) => (at === position ? part.subarray(0, -70) : part));
    expect(await secretOf(horcrux, cut(0))).toContain('one is truncated');
    expect(await secretOf(horcrux, cut(2))).toContain('one is truncated');
    // Truncating the part that holds the end of the file looks like a shorter file. Only the fingerprint can detect it.
    expect(
      Buffer.from(await secretOf(horcrux, cut(1)), 'hex').equals(horcruxFixture('letter.txt').subarray(0, -70)),
    ).toBe(true);
  });

  it('are rejected for a corrupt header, an inconsistent number or changed line endings', () => {
    const part = horcruxFixture('vault-key_1_of_5.horcrux');
    const text = part.toString('latin1');
    const changed = (from: string | RegExp, to: string): string =>
      refusal(horcrux, Buffer.from(text.replace(from, to), 'latin1'));
    expect(changed('-- BODY --', '-- B0DY --')).toContain('structure: not a horcrux file');
    expect(changed('{"orig', '{"orig"')).toContain('structure: the header is corrupt');
    expect(changed('"index":1', '"index":9')).toContain('part numbers in the header are inconsistent');
    expect(changed(/\n/gu, '\r\n')).toContain('line endings');
    expect(
      changed(
        /"keyFragment":"[^"]*"/u,
        `"keyFragment":"${Buffer.concat([randomBytes(32), Buffer.alloc(1)]).toString('base64')}"`,
      ),
    ).toContain('index: fragment number 0 is invalid');
    expect(refusal(horcrux, Buffer.alloc(10 * 1024 * 1024))).toContain('too-large');
    expect(refusal(horcrux, '')).toContain('empty');
  });

  it('from another file, or with a different body, are detected', () => {
    const parts = horcruxParts().map((part) => read(horcrux, part));
    const other = read(horcrux, horcruxFixture('letter_1_of_3.horcrux'));
    expect(horcrux.faultsOfSet([...parts.slice(0, 2), other]).map((fault) => fault?.code ?? null)).toEqual([
      null,
      null,
      'mixed-set',
    ]);
    const altered = parts.map((part, at) =>
      at === 3 ? { ...part, body: Buffer.from(part.body.map((byte) => byte ^ 1)) } : part,
    );
    expect(horcrux.fit(altered, 3)).toMatchObject({ state: 'disagree', bad: [3] });
    expect(horcrux.fit(altered.slice(2, 4), 3)).toMatchObject({ state: 'disagree', bad: [] });
  });
});
