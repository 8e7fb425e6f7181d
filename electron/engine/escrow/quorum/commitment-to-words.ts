/** A commitment that two people can compare over a phone or on paper. */
import { bitsToWords } from '../../record/journal/hash-to-words.ts';

/**
 * The first 80 bits of a commitment as eight words of the BIP-39 English list, filled up with zero bits. For comparing, not for
 * restoring: the commitment itself decides.
 * @param digest at least 20 hex digits
 */
export function commitmentToWords(digest: string): string {
  return bitsToWords(BigInt(`0x${digest.slice(0, 20)}00`), 8);
}
