/** Tests a key on a single-file backup. For large files, only as many bytes as the format needs are downloaded. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPrivateTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { sampleRefused, sampleUndecided, type SampleVerdict } from '../../keys/verify/judge-plain.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { writeJoined } from '../../detection/restore-points/split-file.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { NOT_ENCRYPTED, type SealedKind } from './sealed-kind.ts';
import { detectProgramKind } from './try-by-program.ts';
import { detectVaultSnapshot } from './try-vault.ts';
import { detectLayer } from './try-layer.ts';
import { tryKeyEncodings } from './try-spellings.ts';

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
