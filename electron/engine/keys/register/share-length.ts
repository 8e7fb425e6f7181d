/** Computes the length of a share in its written form, for custodian cards and input fields. */
import type { ShareFormat } from '../../../contract/recovery-keys.ts';
import type { KeyEnrolledEvent } from './events.ts';

/** Returns null if the length is variable or was not recorded. */
export function expectedShareLength(enrolled: KeyEnrolledEvent): number | null {
  const { scheme, secret_bytes: secretBytes, share_text: text } = enrolled;
  if (secretBytes === null) return null;
  if (scheme === 'vault') return Math.ceil((secretBytes + 1) / 3) * 4; // Base64 of y and x.
  if (scheme === 'ssss') return optionalCharacters(enrolled) + 2 + (text?.digits ?? secretBytes * 2); // A prefix such as "3-", then hex digits.
  return null;
}

/**
 * Counts the characters that may be omitted: base64 padding or, for ssss, the token, its hyphen and leading zeros in
 * the index.
 */
export function optionalCharacters({ scheme, total, share_text: text }: KeyEnrolledEvent): number {
  if (scheme !== 'ssss') return 2;
  const token = text?.token ?? 0;
  return (token === 0 ? 0 : token + 1) + String(total).length - 1;
}

export function shareEncodings(scheme: ShareFormat): string[] {
  switch (scheme) {
    case 'vault':
      return ['base64', 'hex'];
    case 'ssss':
      return ['hex'];
    case 'slip39':
      return ['words'];
    case 'gfsplit':
      return ['file', 'hex'];
    case 'horcrux':
      return ['file'];
    case 'raw':
    case 'pkcs12':
      return ['file'];
    default:
      return ['file', 'text'];
  }
}
