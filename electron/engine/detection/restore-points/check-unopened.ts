/** Checks a file in an unsupported format. It can still fail on its compression, its structure or its backing files. */
import { statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { createPrivateTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { faultCorrupt, type FoundFault, prefixFault } from '../../backups/core/fault.ts';
import type { FileScan } from '../../backups/core/file-scan.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';
import { FLAWS } from '../../backups/file-types/describe-flaw.ts';
import { scanCompressed, scanOnDisk } from '../../backups/file-types/run-scan.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { detectEncryption, firstBytes } from '../../backups/layers/detect-encryption.ts';
import { decryptSealedBackup } from '../../backups/layers/open-seal.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import type { FoundRestorePoint } from './find-restore-points.ts';
import type { IdentifiedBackup } from './identify-restore-point.ts';
import { writeJoined } from './split-file.ts';
import { withoutWrapping } from '../../backups/names/extensions.ts';

const MAX_BACKING_FILES = 64;

type StoredBackup = Pick<FoundRestorePoint, 'at' | 'size' | 'split'>;
type Scan = FileScan & { wrapping?: string };

interface Reading {
  place: BackupLocation;
  context: BackupContext;
  cipher: IdentifiedBackup['cipher'];
  /** For a part, backing files are resolved by the check of the enclosing backup. */
  isPart: boolean;
}

/** Returns `kind` with either the fault or a description of what was verified added. */
export async function checkUnopened(
  kind: IdentifiedBackup,
  copy: FoundRestorePoint,
  how: Omit<Reading, 'cipher'>,
): Promise<IdentifiedBackup> {
  if (copy.folder !== undefined || copy.split?.isSpannedZip === true) return kind;
  if ((kind.fault ?? kind.needs) !== undefined || (kind.cipher === undefined && kind.layers.includes('gpg')))
    return kind;
  const found = await checkFile(copy, { ...how, cipher: kind.cipher }, new Set());
  if ('fault' in found) return { ...kind, fault: found };
  const checked = [
    ...(found.wrapping === undefined || found.wrapping === 'none' ? [] : [`its ${found.wrapping} compression`]),
    ...(found.checkedAs === null ? [] : ['its structure']),
    ...(found.refersTo.length === 0 || how.isPart ? [] : ['its backing files']),
  ];
  return checked.length === 0 ? kind : { ...kind, checked: `No errors were found in ${checked.join(' or ')}.` };
}

async function checkFile(copy: StoredBackup, reading: Reading, seen: Set<string>): Promise<Scan | FoundFault> {
  const scan = await readFile(copy, reading);
  if ('fault' in scan) return scan;
  if (scan.flaw !== null) return { fault: FLAWS[scan.flaw].fault, detail: `the file ${FLAWS[scan.flaw].one}` };
  seen.add(copy.at);
  for (const path of reading.isPart || seen.size > MAX_BACKING_FILES ? [] : scan.refersTo) {
    const backing = await findBackingFile(copy.at, path, reading.place);
    const subject = `the file depends on the disk image ${toDisplayName(path.replace(/^.*[/\\]/su, ''))}`;
    if (backing === undefined) return faultCorrupt(`${subject}, which is missing`);
    const found = seen.has(backing.at) ? null : await checkFile(backing, reading, seen);
    if (found !== null && 'fault' in found) return prefixFault(subject, found);
  }
  return scan;
}

/** An absolute path refers to the image's original host, so only its file name is looked up, next to the image. */
async function findBackingFile(at: string, path: string, place: BackupLocation): Promise<StoredBackup | undefined> {
  const folder = posix.dirname(at);
  const name = path.replace(/^.*[/\\]/su, '');
  const wrapping = at.slice(withoutWrapping(at).length);
  const relative = posix.isAbsolute(path) || !place.isLocal ? [] : [posix.join(folder, path)];
  for (const candidate of [...relative, `${folder}/${name}`, `${folder}/${name}${wrapping}`]) {
    const found = (await place.list(candidate, { depth: 0 })).find((file) => file.at === candidate);
    if (found !== undefined && found.at !== at && found.size > 0) return found;
  }
  return undefined;
}

function readFile({ at, size, split }: StoredBackup, { place, context, cipher }: Reading): Promise<Scan | FoundFault> {
  const name = split?.name ?? posix.basename(at);
  const scan = async (path: string): Promise<Scan | FoundFault> =>
    detectCompression(firstBytes(path)) === null
      ? scanOnDisk(path, withoutWrapping(name), statSync(path).size)
      : scanCompressed(path, name, context);
  if (place.isLocal && split === undefined && cipher === undefined) return scan(at);
  return removeAfter(createPrivateTemporaryFolder(context.scratchDir, 2 * size), async (folder) => {
    const fetched = place.isLocal && split === undefined ? at : join(folder, 'fetched');
    const plain = join(folder, 'plain');
    if (fetched !== at)
      await withFreeSpace(context, size, ({ signal }) =>
        split === undefined ? place.copyBeginning(at, size, fetched) : writeJoined(split, fetched, signal, size, place),
      );
    if (cipher === undefined || detectEncryption(fetched) === null) return scan(fetched);
    const secret = context.passwordSecret ?? BACKUP_SECRET;
    const opened = await decryptSealedBackup({ secret, answer: cipher }, fetched, plain, context);
    return opened.ok === false ? faultCorrupt(opened.detail) : scan(plain);
  });
}
