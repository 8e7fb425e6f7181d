/** Tests a key on a single-file backup. For large files, only as many bytes as the format needs are downloaded. */
import { readFileSync, openSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createPrivateTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import {
  sampleRefused,
  sampleUndecided,
  type SampleVerdict,
  judgePlaintext,
  sampleOpened,
} from '../../keys/verify/judge-plain.ts';
import { type BackupContext, requireSecret } from '../../backups/core/context.ts';
import type { FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { writeJoined } from '../../detection/restore-points/split-file.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { NOT_ENCRYPTED, type SealedKind, type SealedFile } from './sealed-kind.ts';
import { detectProgramKind } from './try-by-program.ts';
import { tryKeyEncodings } from './try-spellings.ts';
import { isVaultSnapshot, judgeOpening, openSnapshot, VAULT_SNAPSHOT } from '../../keys/vault/open-snapshot.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { detectFormat } from '../../detection/formats/registry.ts';
import { type Archive, faultOfSevenZip, listArchive, runSevenZip } from '../../backups/formats/zip/seven-zip.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { detectEncryption, firstBytes } from '../../backups/layers/detect-encryption.ts';
import { decryptSealedBackup } from '../../backups/layers/open-seal.ts';

const HEAD_BYTES = 64 * 1024;

type FileCopy = Pick<FoundRestorePoint, 'at' | 'size' | 'split' | 'folder'>;

function copyBeginning(
  copy: FileCopy,
  bytes: number,
  to: string,
  place: BackupLocation,
  signal: AbortSignal,
): Promise<void> {
  return copy.split === undefined
    ? place.copyBeginning(copy.at, bytes, to)
    : writeJoined(copy.split, to, signal, bytes, place);
}

async function detectKind(copy: FileCopy, place: BackupLocation, context: BackupContext): Promise<SealedKind | null> {
  if (copy.folder !== undefined || copy.size === 0) return null;
  return removeAfter(createPrivateTemporaryFolder(context.scratchDir, HEAD_BYTES), async (folder) => {
    const head = join(folder, 'head');
    await copyBeginning(copy, HEAD_BYTES, head, place, context.signal);
    const bytes = readFileSync(head);
    return detectVaultSnapshot(bytes) ?? detectLayer(head) ?? detectProgramKind(bytes.toString('latin1'));
  });
}

/** Only 7-Zip can detect whether an archive is password-protected. */
export async function nameEncryption(
  copy: FileCopy,
  place: BackupLocation,
  context: BackupContext,
): Promise<string | null> {
  return (await detectKind(copy, place, context))?.name ?? null;
}

/** @param secrets secret names of the key's alternative encodings */
export async function tryKeyOnFile(
  copy: FileCopy,
  place: BackupLocation,
  secrets: readonly string[],
  context: BackupContext,
): Promise<SampleVerdict & { kind: string }> {
  if (copy.folder?.unopened !== undefined)
    return { ...sampleUndecided(copy.folder.unopened.advice.replace(/\.$/u, '')), kind: 'none' };
  const fault = copy.size === 0 && copy.folder === undefined ? 'the file is empty' : copy.split?.fault?.detail;
  if (fault !== undefined) return { ...sampleRefused(fault), kind: 'none' };
  const kind = await detectKind(copy, place, context);
  if (kind === null) return { ...NOT_ENCRYPTED, kind: 'none' };
  const isWhole = copy.size <= kind.bytes;
  const bytes = Math.min(copy.size, kind.bytes);
  const verdict = await removeAfter(createPrivateTemporaryFolder(context.scratchDir, bytes), async (folder) => {
    const isHere = isWhole && place.isLocal && copy.split === undefined;
    const path = isHere ? copy.at : join(folder, 'copy');
    if (!isHere) await copyBeginning(copy, bytes, path, place, context.signal);
    return tryKeyEncodings(secrets, context, (secret) => kind.tryKey({ path, isWhole, folder }, secret, context));
  });
  return { ...verdict, kind: kind.name };
}

const VAULT: SealedKind = {
  name: VAULT_SNAPSHOT,
  bytes: Infinity,
  async tryKey({ path }, secret, context) {
    const unsealKey = requireSecret(context, secret, 'the Vault snapshot cannot be opened').bytes();
    const { nodePath, signal } = context;
    return judgeOpening(await openSnapshot(path, { unsealKey }, { nodePath, signal }));
  },
};

/** Tests unseal keys on a Vault snapshot. */
const detectVaultSnapshot = (head: Buffer): SealedKind | null => (isVaultSnapshot(head) ? VAULT : null);

const BEGINNING_BYTES = 4 * 1024 * 1024;

/**
 * Tests a key on age, gpg and `openssl enc` files, and on password-protected zip and 7z archives.
 * @param head path of a file with the first bytes of the backup
 */
function detectLayer(head: string): SealedKind | null {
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
    plain.length > 0 && (detectFormat(plain) !== null || judgePlaintext(plain, {}, false, 0).opens === true);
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
