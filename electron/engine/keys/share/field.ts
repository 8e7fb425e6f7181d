/** A finite field of characteristic 2, in which addition is XOR and every element is its own additive inverse. */

export interface FiniteField<T> {
  zero: T;
  one: T;
  add(a: T, b: T): T;
  mul(a: T, b: T): T;
  /** `a` must not be zero. */
  inv(a: T): T;
  isZero(a: T): boolean;
}

/**
 * Implements GF(2⁸) with log and exp tables.
 * @param generator 2 or 3, whichever is a primitive element for this modulus
 */
export function byteField(modulus: number, generator: 2 | 3): FiniteField<number> {
  const exp = new Uint8Array(512);
  const log = new Uint8Array(256);
  for (let power = 0, value = 1; power < 255; power++) {
    exp[power] = value;
    exp[power + 255] = value;
    log[value] = power;
    value = (value << 1) ^ (generator === 3 ? value : 0);
    if (value > 255) value ^= modulus;
  }
  return {
    zero: 0,
    one: 1,
    add: (a, b) => a ^ b,
    mul: (a, b) => (a === 0 || b === 0 ? 0 : (exp[(log[a] ?? 0) + (log[b] ?? 0)] ?? 0)),
    inv: (a) => exp[255 - (log[a] ?? 0)] ?? 0,
    isZero: (a) => a === 0,
  };
}

/** Uses the modulus x⁸ + x⁴ + x³ + x + 1, like Vault, SLIP-39 and AES. */
export const BYTE_FIELD = byteField(0x11b, 3);

/**
 * Implements GF(2^degree) with bigints whose bits are the polynomial coefficients.
 * @param low the modulus without its highest term
 */
export function binaryField(degree: number, low: bigint): FiniteField<bigint> {
  const size = BigInt(degree);
  const mask = (1n << size) - 1n;
  const reduce = (value: bigint): bigint => {
    let rest = value;
    for (let high = rest >> size; high !== 0n; high = rest >> size) rest = (rest & mask) ^ carrylessProduct(high, low);
    return rest;
  };
  return {
    zero: 0n,
    one: 1n,
    add: (a, b) => a ^ b,
    mul: (a, b) => reduce(carrylessProduct(a, b)),
    inv: (a) => inverse(a, (1n << size) | low),
    isZero: (a) => a === 0n,
  };
}

/** Schoolbook polynomial multiplication that iterates over the shorter operand. */
export function carrylessProduct(a: bigint, b: bigint): bigint {
  const [long, short] = a > b ? [a, b] : [b, a];
  const digits = short.toString(16);
  const multiples = Array.from({ length: 16 }, (_, digit) => times4Bits(long, digit));
  let product = 0n;
  for (let at = 0; at < digits.length; at++)
    product = (product << 4n) ^ (multiples[Number.parseInt(digits.charAt(at), 16)] ?? 0n);
  return product;
}

function times4Bits(value: bigint, digit: number): bigint {
  return (
    (digit & 1 ? value : 0n) ^
    (digit & 2 ? value << 1n : 0n) ^
    (digit & 4 ? value << 2n : 0n) ^
    (digit & 8 ? value << 3n : 0n)
  );
}

export const degreeOf = (value: bigint): number => (value === 0n ? -1 : value.toString(2).length - 1);

/** Uses the extended Euclidean algorithm for polynomials. */
function inverse(value: bigint, modulus: bigint): bigint {
  let a = value;
  let b = modulus;
  let u = 1n;
  let v = 0n;
  let degreeA = degreeOf(a);
  let degreeB = degreeOf(b);
  while (degreeA > 0) {
    if (degreeA < degreeB) [a, b, u, v, degreeA, degreeB] = [b, a, v, u, degreeB, degreeA];
    const shift = BigInt(degreeA - degreeB);
    a ^= b << shift;
    u ^= v << shift;
    degreeA = degreeOf(a);
  }
  return u;
}
