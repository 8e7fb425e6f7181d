/** Finds main files whose content does not match their file type. A few outliers among many files are not reported. */
import { posix } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { type FileList, findFile } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { faultCorrupt, type FoundFault } from '../../backups/core/fault.ts';
import { hasKnownSignature } from '../../backups/core/looks-like-noise.ts';
import { commonFolder, type RestoredFile, type RestoredFiles } from '../../backups/core/restored-files.ts';
import { FLAWS } from '../../backups/file-types/describe-flaw.ts';
import { claimedType } from '../../backups/file-types/file-types.ts';
import { findLfsPointers, listLfsObjects } from '../../backups/file-types/lfs-pointer.ts';
import { isLog } from '../../backups/names/transient-data.ts';
import { withoutDates } from '../../backups/names/series.ts';
import { scanBelowCompression, scanFiles, type ScannedFile } from './scan-files.ts';
import { anyExtension, withoutWrapping } from '../../backups/names/extensions.ts';
import { NOT_OWN_DATA } from '../../backups/names/folders.ts';
import { EVERY_PATH } from '../../backups/core/restore-scope.ts';
import { MAX_DECOMPRESSED } from '../../backups/streamed/pass-decompression.ts';

export interface FileFinding extends FoundFault {
  /**
   * `purpose`: these files are the reason for the backup. `data`: they are some of that data. `large`: they make up much
   * of the backup, but may be incidental, or the same at the source.
   */
  role: 'purpose' | 'data' | 'large';
}

export interface MainFiles {
  findings: FileFinding[];
  /** Main content that no check covers: a file name, or a phrase such as "12 documents and images". */
  onlyRead: string | null;
}

const MIN_IN_GROUP = 3;
const MIN_IDENTICAL = 5;
/** Fewer broken documents than this may be placeholders. */
const MIN_LOST_DOCUMENTS = 20;
/** An interrupted copy leaves at least one sector, so a smaller document without its end may be a placeholder. */
const SECTOR_BYTES = 512;
/** In a backup with more files than this, a single small file is not the main content. */
const MAX_IN_SMALL_BACKUP = 50;
const LARGE_SHARE = 0.1;
const SMALLEST_NOTED_BYTES = 1024 * 1024;
const EXPORT = /realm|export|backup|dump|snapshot/iu;
const TERRAFORM = /\.(?:tf|tfvars|hcl|tfstate(?:\.backup)?)$/u;
const SOURCE_CODE = new RegExp(String.raw`(?:${anyExtension('source')}|\.html|\.css)$`, 'u');

interface Backup {
  list: FileList;
  /** Caches the results of `isMainFamily`, which each take a pass over the list. */
  mainFamilies: Map<string, boolean>;
  /** Files excluding dependencies, caches and fixtures. Null for large backups. */
  few: readonly RestoredFile[] | null;
  bytes: number;
  common: string;
}

/** @param parts names of the dumps and archives that were tested separately */
export async function checkMainFiles(
  files: RestoredFiles,
  parts: readonly string[],
  context: BackupContext,
  isJudged = EVERY_PATH,
): Promise<MainFiles> {
  const backup = describeBackup(files);
  const tested = new Set(parts);
  const isPart = (name: string): boolean => tested.has(name) || (name !== '.' && isPart(posix.dirname(name)));
  const scanned = (await scanFiles(files, context.signal)).filter(
    ({ name }) => isOwnData(name, backup) && !isPart(name) && isJudged(name),
  );
  await scanBelowCompression(chooseCompressed(scanned, backup), files, context);
  const pointers = findLostLfsFiles(scanned, backup);
  const typed = scanned.filter(({ flaw }) => flaw !== 'lfs-pointer');
  const groups = [...Map.groupBy(typed, ({ type }) => type?.family).values()];
  const findings = groups.flatMap((group) => {
    const ofFiles = group.flatMap((file) => judgeFile(file, scanned, backup) ?? []);
    const ofGroup = judgeGroup(group, backup) ?? findIdentical(group, backup);
    return ofGroup === null ? ofFiles : [ofGroup, ...ofFiles.filter(({ role }) => role === 'purpose')];
  });
  return { findings: [...pointers, ...findings], onlyRead: await findOnlyRead(typed, backup) };
}

function describeBackup({ list }: RestoredFiles): Backup {
  const common = commonFolder(list);
  const few: RestoredFile[] = [];
  for (const file of list) if (isOwnData(file.name, { common }) && few.push(file) > MAX_IN_SMALL_BACKUP) break;
  return {
    list,
    mainFamilies: new Map(),
    few: few.length > MAX_IN_SMALL_BACKUP ? null : few,
    bytes: bytesOf(list),
    common,
  };
}

const isOwnData = (name: string, { common }: Pick<Backup, 'common'>): boolean =>
  !NOT_OWN_DATA.test(name.slice(common.length));
const bytesOf = (files: FileList): number => files.reduce((sum, { size }) => sum + size, 0);
const isSourceTree = ({ few }: Backup): boolean => few?.some(({ name }) => SOURCE_CODE.test(name)) ?? true;
const isDiskImage = ({ type, checkedAs }: ScannedFile): boolean => (checkedAs ?? type?.family) === 'disk-image';

/** Returns true if this file family makes up at least half of the backup, by count or by size. */
function isMainFamily({ type }: ScannedFile, { list, bytes, mainFamilies }: Backup): boolean {
  if (type === undefined) return false;
  const known = mainFamilies.get(type.family);
  if (known !== undefined) return known;
  const family = { files: 0, bytes: 0 };
  for (const { name, size } of list) {
    if (claimedType(withoutWrapping(name))?.family !== type.family && claimedType(name)?.family !== type.family)
      continue;
    family.files += 1;
    family.bytes += size;
  }
  const isMain = family.files * 2 >= list.length || family.bytes * 2 > bytes;
  mainFamilies.set(type.family, isMain);
  return isMain;
}

function chooseCompressed(scanned: readonly ScannedFile[], backup: Backup): ScannedFile[] {
  const { bytes, few } = backup;
  const all = scanned.filter(({ type, flaw }) => type?.family === 'compressed' && flaw === null);
  const areMain = all[0] !== undefined && isMainFamily(all[0], backup);
  const isMain = ({ name, size }: ScannedFile): boolean =>
    areMain || size >= bytes * LARGE_SHARE || (few !== null && claimedType(withoutWrapping(name)) !== undefined);
  return all
    .filter(isMain)
    .toSorted((a, b) => b.size - a.size)
    .slice(0, MAX_DECOMPRESSED);
}

function judgeFile(file: ScannedFile, scanned: readonly ScannedFile[], backup: Backup): FileFinding | null {
  const fault = faultOf(file, backup);
  if (fault === null || isMovedState(file, backup)) return null;
  if (fault.fault === 'incomplete') return { ...fault, role: isSuperseded(file, scanned) ? 'large' : 'data' };
  if (isMainState(file, backup) || isMainDisk(file, scanned, backup) || isMainContent(file, backup))
    return { ...fault, role: isSuperseded(file, scanned) ? 'large' : 'purpose' };
  const isBrokenShard = file.compression != null && isMainFamily(file, backup);
  if (!isBrokenShard && !mayBeMain(file, backup)) return null;
  const isData = (isBrokenShard && !isLog(file.name)) || isBrokenExport(file, backup);
  return { ...fault, role: isData && !isSuperseded(file, scanned) ? 'data' : 'large' };
}

/** An export may be empty because there was nothing to export. */
function isBrokenExport({ name, flaw, type }: ScannedFile, { common }: Backup): boolean {
  return type?.family !== 'document' && flaw !== 'empty' && !isLog(name) && EXPORT.test(name.slice(common.length));
}

/** Terraform leaves an empty local state file after migrating the state to a remote backend. */
function isMovedState({ name, size }: ScannedFile, { list }: Backup): boolean {
  const backend = posix.join(posix.dirname(name), '.terraform/terraform.tfstate');
  return size === 0 && name.endsWith('.tfstate') && findFile(list, backend) !== undefined;
}

function isMainState({ name }: ScannedFile, { list, common }: Backup): boolean {
  if (!withoutWrapping(name).endsWith('.tfstate')) return false;
  const own = list.filter((one) => isOwnData(one.name, { common }));
  return own.filter((one) => TERRAFORM.test(withoutWrapping(one.name))).length * 4 >= own.length;
}

/** An overlay or truncated image can be small, so its own size is not decisive. */
function isMainDisk(file: ScannedFile, scanned: readonly ScannedFile[], backup: Backup): boolean {
  const isOfMachine = file.checkedAs === 'disk-image' || (isDiskImage(file) && file.type?.hasSignature !== undefined);
  if (!isOfMachine || file.name.endsWith('.iso')) return false;
  return !isSourceTree(backup) || bytesOf(scanned.filter(isDiskImage)) * 2 > backup.bytes;
}

/** A document may have been corrupt long before the backup, so it never fails the backup. */
function isMainContent(file: ScannedFile, backup: Backup): boolean {
  if (file.type?.family === 'document') return false;
  const isMost = file.size * 2 > backup.bytes;
  // A truncated file is smaller than the original, so its size understates its importance.
  const isLargeExport =
    file.type?.family === 'json' && file.flaw === 'truncated' && file.size >= backup.bytes * LARGE_SHARE;
  if (isLargeExport && !isSourceTree(backup)) return true;
  return backup.few?.length === 1 || (isMost && (isDiskImage(file) || !isSourceTree(backup)));
}

function mayBeMain({ name, size, flaw, type }: ScannedFile, backup: Backup): boolean {
  const { few, bytes, common } = backup;
  if (few === null || type?.family === 'document') return size * 2 > bytes || few?.length === 1;
  // An export of an empty table is an empty file.
  const mayBeEmpty = type?.family === 'text' || /\.(?:jsonl|ndjson)$/u.test(withoutWrapping(name));
  if (isSourceTree(backup) || (flaw === 'empty' && mayBeEmpty)) return false;
  return EXPORT.test(name.slice(common.length)) || few.length <= MIN_IN_GROUP || size >= bytes * LARGE_SHARE;
}

/** Only the latest file in a series would be restored. */
function isSuperseded({ name }: ScannedFile, scanned: readonly ScannedFile[]): boolean {
  const series = withoutDates(name);
  return series !== name && scanned.some((one) => one.name > name && withoutDates(one.name) === series);
}

function faultOf({ name, flaw, compression, refersTo }: ScannedFile, { list }: Backup): FoundFault | null {
  const subject = `the file ${toDisplayName(name)}`;
  if (compression != null) return faultCorrupt(`${subject} cannot be read: ${compression.detail}`);
  if (flaw !== null) return { fault: FLAWS[flaw].fault, detail: `${subject} ${FLAWS[flaw].one}` };
  // The path in the image refers to its original host, so accept a file with the same name anywhere in the backup.
  const isThere = (base: string): boolean =>
    list.some((one) => one.name !== name && one.size > 0 && posix.basename(withoutWrapping(one.name)) === base);
  const missing = refersTo.map((path) => path.replace(/^.*[/\\]/su, '')).find((base) => !isThere(base));
  return missing === undefined
    ? null
    : faultCorrupt(`${subject} depends on the disk image ${toDisplayName(missing)}, which is not in the backup`);
}

function judgeGroup(group: readonly ScannedFile[], backup: Backup): FileFinding | null {
  const [first] = group;
  const mayBeEmpty = first?.type?.family === 'text';
  const flawed = group.filter(({ flaw }) => flaw !== null && !(mayBeEmpty && flaw === 'empty'));
  const [usual] = [...Map.groupBy(flawed, ({ flaw }) => flaw).values()].toSorted((a, b) => b.length - a.length);
  const flaw = usual?.[0]?.flaw;
  if (first?.type === undefined || flaw == null || flawed.length < MIN_IN_GROUP) return null;
  const isMain = isMainFamily(first, backup);
  // Documents and images are never generated or intentionally invalid, so they count in any backup.
  const counts = isMain || first.type.family === 'document';
  if (!counts || flawed.length * (isMain && flaw === 'error-message' ? 4 : 2) <= group.length) return null;
  const all = countOf(group.length, ...first.type.called);
  const count = (usual?.length ?? 0).toLocaleString('en-US');
  const isCertain = flaw === 'error-message' && flawed.length * 10 >= group.length * 9;
  const arePlaceholders = flawed.every((one) => one.flaw === 'truncated' && one.size < SECTOR_BYTES);
  const areLostDocuments = (isMain && !arePlaceholders) || flawed.length >= MIN_LOST_DOCUMENTS;
  const isData = first.type.family === 'document' ? areLostDocuments : flaw !== 'empty';
  const lesserRole = isData ? 'data' : 'large';
  return {
    fault: FLAWS[flaw].fault,
    detail: `${count} of the ${all} checked ${FLAWS[flaw].many}`,
    role: isMain && isCertain ? 'purpose' : lesserRole,
  };
}

/** Exports of different objects never have identical content, but dated exports of the same object can. */
function findIdentical(group: readonly ScannedFile[], backup: Backup): FileFinding | null {
  // Only the first bytes are compared, and larger binary files may differ after that.
  const comparable = group.filter(
    ({ size, head, type }) => size > 0 && (size === head.length || type?.family === 'json'),
  );
  const alike = Map.groupBy(comparable, ({ size, head }) => `${size} ${head.toString('latin1')}`);
  const same = [...alike.values()].find(({ length }) => length >= group.length * 0.8) ?? [];
  const names = new Set(same.map(({ name }) => withoutDates(posix.basename(name))));
  const [first] = same;
  if (first?.type === undefined || names.size < MIN_IDENTICAL || !isMainFamily(first, backup)) return null;
  const detail = `${same.length} of the ${countOf(group.length, ...first.type.called)} checked have identical content`;
  return { fault: 'wrong-content', detail, role: 'large' };
}

function findLostLfsFiles(scanned: readonly ScannedFile[], { list, bytes, common }: Backup): FileFinding[] {
  const pointers = scanned.flatMap(({ flaw, head }) =>
    flaw === 'lfs-pointer' ? findLfsPointers(head.toString('latin1')) : [],
  );
  if (pointers.length === 0) return [];
  const objects = listLfsObjects(list);
  const lost = pointers.filter(({ oid, size }) => objects.get(oid) !== size);
  const isMost = lost.length * 2 >= list.filter(({ name }) => isOwnData(name, { common })).length;
  const stated = lost.reduce((sum, { size }) => sum + size, 0);
  if (lost.length === 0 || (!isMost && stated < bytes * LARGE_SHARE)) return [];
  const { fault, one, many } = FLAWS['lfs-pointer'];
  const detail = `${lost.length.toLocaleString('en-US')} of the files ${lost.length === 1 ? one : many}. Run \`git lfs pull\` before taking the backup`;
  return [{ fault, detail, role: isMost ? 'purpose' : 'large' }];
}

async function findOnlyRead(scanned: readonly ScannedFile[], { bytes }: Backup): Promise<string | null> {
  const unchecked = scanned.filter(({ flaw, checkedAs }) => flaw === null && checkedAs === null);
  if (bytes < SMALLEST_NOTED_BYTES) return null;
  const largest = unchecked.find(({ size, type }) => size * 2 > bytes && type?.family !== 'document');
  if (largest !== undefined) return toDisplayName(largest.name);
  const compressed = unchecked.filter(
    ({ type, compression }) => type?.family === 'compressed' && compression === undefined,
  );
  if (bytesOf(compressed) * 2 > bytes) return 'compressed files';
  const documents = unchecked.filter(({ type }) => type?.family === 'document');
  if (bytesOf(documents) * 2 <= bytes) return null;
  const known = await Promise.all(documents.map(({ head }) => hasKnownSignature(head)));
  const unknown = documents.filter((_, index) => known[index] !== true);
  return bytesOf(unknown) * 2 > bytes ? `${countOf(unknown.length, 'file', 'files')} without a known signature` : null;
}
