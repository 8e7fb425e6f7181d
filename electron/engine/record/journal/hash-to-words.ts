/** A root hash that can be read over a phone, written on paper and typed back. */
import { wordlist } from '@scure/bip39/wordlists/english.js';

const BITS_PER_WORD = 11n;

/**
 * The first 132 bits of a hash as twelve words of the BIP-39 English list. No checksum word: they are compared, not
 * restored from. A second history with the same twelve words takes 2^132 tries, two colliding ones 2^66.
 *
 * @param hash at least 33 hex digits
 */
export function hashToWords(hash: string): string {
  return bitsToWords(BigInt(`0x${hash.slice(0, 33)}`), 12);
}

/** Eleven bits a word, the highest first. */
export function bitsToWords(bits: bigint, count: number): string {
  const shifts = Array.from({ length: count }, (_, index) => BigInt(count - 1 - index) * BITS_PER_WORD);
  return shifts.map((shift) => wordlist[Number((bits >> shift) & 0x7ffn)] ?? '').join(' ');
}
