/** Reads a device key fingerprint as a person types or pastes it, and computes that of a key. */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { wordlist } from '@scure/bip39/wordlists/english.js';

const WORD_COUNT = 12;
const VERIFIER_KEY = /^[^+\s]+\+[0-9a-f]{8}\+[A-Za-z0-9+/]{44}$/u;

/** The same words as the engine's `keyFingerprint`, which needs Node: eleven bits of the key's SHA-256 per word. */
export function fingerprintOf(vkey: string): string {
  const bits = Array.from(sha256(utf8ToBytes(vkey)), (byte) => byte.toString(2).padStart(8, '0')).join('');
  const groups = (bits.match(/.{11}/gu) ?? []).slice(0, WORD_COUNT);
  return groups.map((group) => wordlist[Number.parseInt(group, 2)]).join(' ');
}

/** Ignores case, numbering, punctuation, line breaks and a label. Also accepts the public key itself. */
export function parseFingerprint(typed: string): { fingerprint: string } | { mistake: string } {
  if (VERIFIER_KEY.test(typed.trim())) return { fingerprint: fingerprintOf(typed.trim()) };
  const plain = typed
    .normalize('NFKC')
    .replaceAll(/\p{Cf}/gu, '')
    .toLowerCase();
  const words = plain.replace(/^[^]*fingerprint[^:\n]*:/u, '').match(/\p{L}+/gu) ?? [];
  const unknown = words.find((word) => !wordlist.includes(word));
  if (unknown !== undefined)
    return { mistake: `“${unknown}” is not a word of a device key fingerprint. Check its spelling.` };
  return words.length === WORD_COUNT
    ? { fingerprint: words.join(' ') }
    : {
        mistake: `A device key fingerprint has ${WORD_COUNT} words, but this one has ${words.length}. Enter all of them, in order.`,
      };
}
