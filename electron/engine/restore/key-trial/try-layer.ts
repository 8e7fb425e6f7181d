/** Tests a key on age, gpg and `openssl enc` files, and on password-protected zip and 7z archives. */
import { openSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import {
  judgePlaintext,
  sampleOpened,
  sampleRefused,
  sampleUndecided,
  type SampleVerdict,
} from '../../keys/verify/judge-plain.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { detectEngine } from '../../detection/formats/registry.ts';
import { type Archive, faultOfSevenZip, listArchive, runSevenZip } from '../../backups/formats/zip/seven-zip.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { detectEncryption, firstBytes } from '../../backups/layers/detect-encryption.ts';
import { decryptSealedBackup } from '../../backups/layers/open-seal.ts';
import { NOT_ENCRYPTED, type SealedFile, type SealedKind } from './sealed-kind.ts';

const BEGINNING_BYTES = 4 * 1024 * 1024;

/** @param head path of a file with the first bytes of the backup */
export function detectLayer(head: string): SealedKind | null {
  const bytes = firstBytes(head);
  const type = detectCompression(bytes);
  if (type === 'zip' || type === '7z')
    return { name: type, bytes: Infinity, tryKey: (file, secret, context) => tryArchive(type, file, secret, context) };
  const encryption = detectEncryption(head);
  if (encryption === null) return null;
  const { program, needs, answers } = encryption;
  return {
    name: program,
    bytes: BEGINNING_BYTES,
    async tryKey(file, secret, context) {
      if (program === 'openssl') return tryOpenssl(answers, file, secret, context);
      const { isClean, plain } = await decrypt(answers[0], file, secret, context);
      if (isClean) return sampleOpened('authenticated', `${program} decrypted the whole file`);
      if (plain.length === 0)
        return sampleRefused(`the file was encrypted with ${program} for a different ${needs} or is corrupt`);
      if (file.isWhole) return sampleRefused('the key is correct, but the file is corrupt or truncated');
      // gpg checks the integrity code only at the end of the message.
      return sampleOpened(
        program === 'age' ? 'authenticated' : 'structural',
        `${program} decrypted the start of the file`,
      );
    },
  };
}

async function decrypt(
  answer: KnownAnswer | undefined,
  { path, folder }: SealedFile,
  secret: string,
  context: BackupContext,
): Promise<{ isClean: boolean; plain: Buffer }> {
  const to = join(folder, 'plain');
  rmSync(to, { force: true });
  const { ok } = await decryptSealedBackup({ secret, answer }, path, to, context);
  const isEmpty = (statSync(to, { throwIfNoEntry: false })?.size ?? 0) === 0;
  const plain = isEmpty ? Buffer.alloc(0) : withFile(openSync(to, 'r'), (file) => readAt(file, 0, 4096));
  return { isClean: ok === true, plain };
}

/** The format has no passphrase check, so the decrypted output must be recognisable. */
async function tryOpenssl(
  answers: readonly KnownAnswer[],
  file: SealedFile,
  secret: string,
  context: BackupContext,
): Promise<SampleVerdict> {
  let hadPadding = false;
  for (const answer of answers) {
    const { isClean, plain } = await decrypt(answer, file, secret, context);
    hadPadding ||= isClean && file.isWhole;
    if (!looksLikePlaintext(plain)) continue;
    return file.isWhole && !isClean
      ? sampleRefused('the passphrase is correct, but the file is corrupt or truncated')
      : sampleOpened('structural', 'openssl enc produced readable output');
  }
  return hadPadding
    ? sampleUndecided('the decrypted content is not recognisable, so a wrong passphrase cannot be ruled out')
    : sampleRefused(
        'the passphrase does not decrypt the file with the common openssl enc options, or the file is corrupt',
      );
}

/** 256 random bytes contain about 162 distinct values. */
function looksLikePlaintext(plain: Buffer): boolean {
  const isRegular = plain.length >= 256 && new Set(plain.subarray(0, 256)).size < 110;
  const isKnown =
    plain.length > 0 && (detectEngine(plain) !== null || judgePlaintext(plain, {}, false, 0).opens === true);
  return isRegular || isKnown || ['zip', '7z', 'lz4'].includes(detectCompression(plain) ?? '');
}

async function tryArchive(
  type: Archive['type'],
  { path }: SealedFile,
  secret: string,
  context: BackupContext,
): Promise<SampleVerdict> {
  const archive = { type, path, password: context.secrets.get(secret)?.bytes() };
  const listing = await listArchive(archive, context);
  if ('fault' in listing) return sampleRefused(listing.detail);
  if (listing.firstLocked === null) return NOT_ENCRYPTED;
  const outcome = await runSevenZip(archive, ['t'], context, { members: [listing.firstLocked] });
  return outcome.ok
    ? sampleOpened('authenticated', '7-Zip decrypted the first file, and its checksum matches')
    : sampleRefused(faultOfSevenZip(outcome).detail);
}
