/** Reads and decrypts the start of a backup to identify its format and any secret that is needed to open it. */
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { decryptSealedBackup } from '../../backups/layers/open-seal.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { createPrivateTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import {
  backupTitle,
  type DetectedContent,
  detectContent,
  faultyContent,
  UNKNOWN_CONTENT,
  unopenedContent,
} from './detect-content.ts';
import type { FoundRestorePoint } from './find-restore-points.ts';
import { writeJoined } from './split-file.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import { faultTruncated, faultEmpty, backupFailed, faultCorrupt, describeFault } from '../../backups/core/fault.ts';
import { detectEncryption, firstBytes } from '../../backups/layers/detect-encryption.ts';
import { KINDS_READ } from '../formats/registry.ts';
import { SPANNED_ZIP } from '../formats/unopened-kinds.ts';
import { InconclusiveError, unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

/** Enough for most backups. These bytes are fetched again when the backup is read. */
const FIRST_BYTES = 256 * 1024;
/** Larger than one block of any supported compression format. */
const BEGINNING_BYTES = 6 * 1024 * 1024;

export interface IdentifiedBackup extends DetectedContent {
  cipher?: KnownAnswer;
  /** For a file in an unknown format, a sentence that describes what was verified. */
  checked?: string;
}

/** @param secret name of the decryption secret, if the backup is encrypted */
export async function identifyRestorePoint(
  copy: FoundRestorePoint,
  place: BackupLocation,
  context: BackupContext,
  secret: string = context.passwordSecret ?? BACKUP_SECRET,
): Promise<IdentifiedBackup> {
  const { folder, ...file } = copy;
  if (folder !== undefined) {
    if (folder.engine === null) {
      if (folder.unopened === undefined) return UNKNOWN_CONTENT;
      // It is read as files, among which it is then the only part.
      if (folder.unopened.directory !== undefined)
        return { ...UNKNOWN_CONTENT, engine: 'folder', title: folder.unopened.title };
      const fault = (await folder.unopened.findFault?.(copy.at, folder.marks, place)) ?? undefined;
      return { ...unopenedContent(folder.unopened), fault };
    }
    const contents = folder.marks.find((mark) => mark.endsWith('/toc.dat'));
    if (contents !== undefined) return identifyRestorePoint({ ...file, at: contents }, place, context);
    if (folder.engine === 'postgres-custom')
      return faultyContent(faultTruncated('the dump is truncated: its table of contents (toc.dat) is missing'));
    return { ...UNKNOWN_CONTENT, engine: folder.engine, title: backupTitle(folder.engine) };
  }
  if (copy.size === 0) return faultyContent(faultEmpty('the file is empty (0 bytes)'));
  const { split } = copy;
  if (split?.isSpannedZip === true && split.fault === null) return unopenedContent(SPANNED_ZIP);
  if (split === undefined) return identifyFile(copy, place, { ...context, passwordSecret: secret }, secret);
  const joined: BackupLocation = {
    ...place,
    isLocal: false,
    copyBeginning: (_at, bytes, to) => writeJoined(split, to, context.signal, bytes, place),
  };
  const found =
    split.fault === null
      ? await identifyFile(copy, joined, { ...context, passwordSecret: secret }, secret)
      : faultyContent(split.fault);
  return { ...found, layers: ['split', ...found.layers] };
}

async function identifyFile(
  copy: FoundRestorePoint,
  place: BackupLocation,
  context: BackupContext,
  secret: string,
): Promise<IdentifiedBackup> {
  if (place.isLocal && detectEncryption(copy.at) === null) return detectContent(copy.at, context);
  const first = await identifyBeginning(copy, FIRST_BYTES, place, context, secret);
  if (copy.size <= FIRST_BYTES || isCertain(first)) return first;
  const found = await identifyBeginning(copy, BEGINNING_BYTES, place, context, secret);
  // Zip files can only be read in full.
  const mayNeedAll = found.fault !== undefined && copy.size > BEGINNING_BYTES && found.isWrongKey !== true;
  return mayNeedAll ? identifyBeginning(copy, copy.size, place, context, secret) : found;
}

const isRecognised = ({ engine, advice }: DetectedContent): boolean => engine !== null || advice !== undefined;

/** A zip or 7z archive has its index at the end. */
function isCertain({ engine, needs, fault, layers }: IdentifiedBackup): boolean {
  if (fault !== undefined || [engine, ...layers].some((name) => name === 'zip' || name === '7z')) return false;
  return engine !== null || (needs !== undefined && layers.length === 1);
}

function identifyBeginning(
  copy: FoundRestorePoint,
  bytes: number,
  place: BackupLocation,
  context: BackupContext,
  secret: string,
): Promise<IdentifiedBackup & { isWrongKey?: boolean }> {
  return removeAfter(createPrivateTemporaryFolder(context.scratchDir, bytes), async (folder) => {
    const from = join(folder, 'beginning');
    const to = join(folder, 'plain');
    await place.copyBeginning(copy.at, bytes, from);
    const encryption = detectEncryption(from);
    if (encryption === null) return detectContent(from, context);
    const { program, needs, answers } = encryption;
    const closed = { ...UNKNOWN_CONTENT, title: `Backup encrypted with ${program}`, layers: [program], needs };
    if (context.secrets.get(secret) === null) return closed;
    for (const answer of answers) {
      rmSync(to, { force: true });
      const opened = await decryptSealedBackup({ secret, answer }, from, to, context).catch((thrown: unknown) => {
        if (thrown instanceof InconclusiveError && thrown.reason === 'not-decrypted') return thrown.message;
        throw thrown;
      });
      if (typeof opened === 'string')
        return { ...UNKNOWN_CONTENT, title: closed.title, layers: [program], advice: opened };
      const isEmpty = (statSync(to, { throwIfNoEntry: false })?.size ?? 0) === 0;
      if (isEmpty && opened.ok !== true) continue;
      const inside = isEmpty
        ? faultyContent(faultEmpty('the file is empty after decryption'))
        : await detectContent(to, context);
      // With the wrong passphrase or options, openssl outputs garbage.
      if (program !== 'openssl' || isEmpty || isRecognised(inside) || detectCompression(firstBytes(to)) !== null)
        return { ...inside, layers: [program, ...inside.layers], cipher: answer };
    }
    const otherwise = program === 'openssl' ? ' with the common openssl enc options' : '';
    return {
      ...closed,
      fault: {
        fault: 'wrong-key',
        detail: `the ${needs} does not decrypt the file${otherwise}, or the file is corrupt`,
      },
      isWrongKey: true,
    };
  });
}

/**
 * Returns the verdict for a backup whose format could not be detected.
 * @param isLikeOthers whether the other backups in its series have a known format
 */
export function resultOfUnopened(
  kind: IdentifiedBackup,
  copy: Pick<FoundRestorePoint, 'at' | 'size'> & { name: string | null },
  isLikeOthers = false,
): CheckVerdict {
  const seen: BackupFacts = { path: copy.at, size: copy.size, level: 'seen' };
  if (kind.needs !== undefined && kind.fault === undefined)
    return unknown(
      'secret-missing',
      `${copy.name ?? 'The file'} is encrypted, and its ${kind.needs} is missing.`,
      seen,
    );
  const isOdd = isLikeOthers && kind.advice === undefined;
  const found =
    kind.fault ??
    (isOdd ? faultCorrupt('the file is corrupt: its header does not match the other backups in the series') : null);
  if (found === null)
    return unknown(
      'unsupported',
      [`${copy.name ?? 'The file'} was not restored.`, kind.checked ?? [], kind.advice ?? KINDS_READ].flat().join(' '),
      seen,
    );
  const { fault, detail } = found;
  return backupFailed(fault, describeFault(copy.name, detail), {
    ...seen,
    rungs: [{ level: 'listed', ok: false, by: 'file header', detail }],
  });
}
