/** Encodes a commitment as words that are easy to compare over the phone or on paper. */
import { bitsToWords } from '../../audit-log/journal/hash-to-words.ts';

/**
 * Encodes the first 80 bits of a commitment as eight BIP-39 English words, padded with zero bits. The words are only
 * for comparison by eye and cannot restore anything. Verification uses the full commitment.
 * @param digest at least 20 hex digits
 */
export function commitmentToWords(digest: string): string {
  return bitsToWords(BigInt(`0x${digest.slice(0, 20)}00`), 8);
}
