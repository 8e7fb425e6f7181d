/** Extends the ssss reader to accept Blackstart share sheets. Runs only in the quorum child. */
import { isShareFault, shareFault, type ShareSchemeReader } from '../share/share.ts';
import type { SsssShare } from '../share/ssss.ts';
import { readSheet, trySheet } from './read-sheet.ts';

export interface GivenSheets {
  shares?: readonly Buffer[];
  /**
   * True if, according to the register, the shares reconstruct an age identity that decrypts the wrapped key on the
   * sheets.
   */
  isWrapped?: boolean | undefined;
}

export function withSheets(plain: ShareSchemeReader<SsssShare>, given: GivenSheets): ShareSchemeReader<SsssShare> {
  return {
    ...plain,
    parse(bytes) {
      const sheet = readSheet(bytes);
      if (sheet === null) return plain.parse(bytes);
      if (isShareFault(sheet)) return sheet;
      if (sheet.share !== null) return plain.parse(Buffer.from(sheet.share));
      return shareFault(
        'structure',
        sheet.key === null
          ? "the input contains a share sheet's wrapped key but not its key share"
          : 'the input is a sealed copy of the full key, not a share',
      );
    },
    parseAs(bytes, x) {
      const sheet = readSheet(bytes, x);
      if (sheet === null || isShareFault(sheet) || sheet.share === null) return [];
      const readings = plain.parse(Buffer.from(sheet.share));
      return isShareFault(readings) ? [] : readings.filter((share) => share.x === x);
    },
    async combine(shares, options) {
      const secret = await plain.combine(shares, options);
      return typeof secret === 'string' ? secret : unwrap(secret, given);
    },
  };
}

/** Every sheet has the same wrapped key, so the first one that decrypts is enough. */
async function unwrap(secret: Buffer, { shares = [], isWrapped = false }: GivenSheets): Promise<Buffer | string> {
  if (secret.toString('latin1', 0, 16) !== 'AGE-SECRET-KEY-1') return secret;
  const files = shares.flatMap((bytes) => trySheet(bytes)?.wrapped ?? []);
  if (files.length === 0 && !isWrapped) return secret;
  const { Decrypter } = await import('age-encryption'); // Load lazily, because few keys need this large library.
  const decrypter = new Decrypter();
  decrypter.addIdentity(secret.toString('latin1'));
  secret.fill(0);
  for (const file of files) {
    const key = await decrypter.decrypt(file).catch(() => null);
    if (key !== null) return Buffer.from(key.buffer, key.byteOffset, key.length);
  }
  return files.length === 0
    ? 'the wrapped key is missing: for one of the sheets, include the lines that start with W or their QR codes'
    : 'the wrapped key is incomplete: for one of the sheets, include all lines that start with W or all their QR codes';
}
