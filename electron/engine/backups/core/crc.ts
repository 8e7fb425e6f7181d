/**
 * Implements the CRCs that neither Node nor the S3 client can compute for a file: CRC-32C, CRC-64/NVME and CRC-64/XZ.
 */

/**
 * Stores 64 bits as two 32-bit halves, because JavaScript numbers have only 53 bits. Each byte costs two table lookups.
 */
export class Crc64 {
  readonly #high: Uint32Array;
  readonly #low: Uint32Array;
  readonly #mask: number;
  #h: number;
  #l: number;

  /**
   * @param polynomial The polynomial in reflected form.
   * @param isInverted True if the initial and final values are inverted, as in most CRCs.
   */
  constructor(polynomial: bigint, { isInverted = true } = {}) {
    this.#mask = this.#h = this.#l = isInverted ? 0xffffffff : 0;
    [this.#high, this.#low] = table64(polynomial);
  }

  update(bytes: Uint8Array): void {
    let h = this.#h;
    let l = this.#l;
    const high = this.#high;
    const low = this.#low;
    for (let at = 0; at < bytes.length; at++) {
      const index = (l ^ (bytes[at] ?? 0)) & 0xff;
      l = ((l >>> 8) | (h << 24)) ^ (low[index] ?? 0);
      h = (h >>> 8) ^ (high[index] ?? 0);
    }
    this.#h = h;
    this.#l = l;
  }

  value(): bigint {
    return (BigInt((this.#h ^ this.#mask) >>> 0) << 32n) | BigInt((this.#l ^ this.#mask) >>> 0);
  }

  /** Big-endian, as in S3. */
  base64(): string {
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64BE(this.value());
    return bytes.toString('base64');
  }
}

/** Used by S3. See "Checking object integrity" in the AWS documentation, and the NVM Express specification. */
export const CRC64_NVME_POLYNOMIAL = 0x9a6c9329ac4bc9b5n;
/** ECMA-182, reflected. Used by xz and mongodump. */
export const CRC64_XZ_POLYNOMIAL = 0xc96c5795d7870f42n;

const TABLES = new Map<bigint, [Uint32Array, Uint32Array]>();

function table64(polynomial: bigint): [Uint32Array, Uint32Array] {
  const known = TABLES.get(polynomial);
  if (known !== undefined) return known;
  const high = new Uint32Array(256);
  const low = new Uint32Array(256);
  for (let index = 0; index < 256; index++) {
    let value = BigInt(index);
    for (let bit = 0; bit < 8; bit++) value = (value & 1n) === 1n ? (value >> 1n) ^ polynomial : value >> 1n;
    high[index] = Number(value >> 32n);
    low[index] = Number(value & 0xffffffffn);
  }
  TABLES.set(polynomial, [high, low]);
  return [high, low];
}

const CASTAGNOLI = 0x82f63b78;

const CASTAGNOLI_TABLE = Int32Array.from({ length: 256 }, (_, index) => {
  let value = index;
  for (let bit = 0; bit < 8; bit++) value = (value & 1) === 1 ? (value >>> 1) ^ CASTAGNOLI : value >>> 1;
  return value;
});

export class Crc32c {
  #value = -1;

  update(bytes: Uint8Array): void {
    // V8 calls the getter of a Buffer's length in each iteration.
    const { length } = bytes;
    let value = this.#value;
    for (let at = 0; at < length; at++)
      value = (value >>> 8) ^ (CASTAGNOLI_TABLE[(value ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
    this.#value = value;
  }

  base64(): string {
    return checksumToBase64(~this.#value >>> 0);
  }
}

/** Encodes a 32-bit checksum in big-endian order, as S3 does. */
export function checksumToBase64(value: number): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value >>> 0);
  return bytes.toString('base64');
}
