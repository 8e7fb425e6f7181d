/** Tells data in a container's own layer from what every container writes, and reports it. */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { countOf } from '../../../contract/wording.ts';
import { claimedType } from '../../backups/file-types/file-types.ts';
import { foldersAround } from '../../backups/streamed/entry-tree.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import { describeAmount } from './labels.ts';
import { FILE_LIMITS, type MeasuredLayer } from './measured.ts';
import { isDatabaseFile, isRuntimeFile, isWithin } from './paths.ts';

export interface WrittenFile {
  path: string;
  /** Both are 0 if only the name is known. */
  size: number;
  modifiedMs: number;
}

export interface LayerListing {
  service: string;
  files: readonly WrittenFile[];
  /** When the container was created, and when it was last started. */
  starts: readonly number[];
  now: number;
  excluded: readonly string[];
}

type LayerFolder = MeasuredLayer['folders'][number];

/** The folders in which the file system hierarchy allows no lasting data. */
const SYSTEM_FOLDER =
  /^\/(?:run|dev|etc|s?bin|lib\w*|usr\/(?:local\/)?(?:s?bin|lib\w*|etc|include|share(?!\/nginx\/html))|var\/(?:run|lock|lib\/(?:apt|dpkg|rpm|ucf|systemd|nginx)))\//u;
const PROGRAM_FOLDER = /^\/(?:usr\/(?:local\/)?)?s?bin\//u;
const SETTINGS_FOLDER = /^(?:\/usr\/local)?\/etc\//u;
const GENERATED = /^\/etc\/(?:hostname|hosts|resolv\.conf|mtab|ld\.so\.cache|\w+-|(?:apk|ssl\/certs)\/.*)$/u;
const REPRODUCIBLE =
  /\/[._]*(?:(?:py)?caches?|te?mp|sessions?|logs?|node_modules|site-packages|npm|mongodb\/mongosh)_*\/|\.log(?:[.-][^/]*)?$|\/\.\w*(?:history|hst|hsts|viminfo|dbshell)$/u;
const CODE = /\.(?:py[co]?|php|[cm]?js|css|map|class|jar|so|rb|sh|beam|dll|node|woff2?|ttf)$/u;
const CONFIG = /\.(?:conf|cfg|cnf|ini|env|toml|ya?ml|properties)$/u;
/** What a container writes this soon after a start, it writes again after a rebuild. */
const STARTUP_MS = 60_000;
/** A status file is rewritten more often than this. */
const SETTLED_MS = 3_600_000;
const LARGE_BYTES = 1024 ** 2;
const SEVERAL = 3;
const MANY = 20;
const MAX_DEPTH = 4;

function isExcluded(excluded: readonly string[], service: string, folder: string): boolean {
  return excluded.some((id) => id.startsWith('container:') && isWithin(`container:${service}${folder}`, id));
}

/** Dated and hashed folders count for the folder above them, so that the result keeps its name while it grows. */
function stableFolderOf(path: string): string {
  const names = path.split('/').slice(1, -1).slice(0, MAX_DEPTH);
  const generated = names.findIndex((name, depth) => depth > 0 && /^\d|\d{3}|^[a-f]\w?$/u.test(name));
  return `/${(generated < 0 ? names : names.slice(0, generated)).join('/')}`;
}

export function summarizeLayer(listing: LayerListing): MeasuredLayer {
  const { service, excluded } = listing;
  const own = listing.files.filter(
    (file) =>
      !SYSTEM_FOLDER.test(file.path) &&
      !REPRODUCIBLE.test(file.path) &&
      !isRuntimeFile(file) &&
      !isExcluded(excluded, service, posix.dirname(file.path)),
  );
  const installed = own.filter((file) => CODE.test(file.path) && isFromStartup(file, listing));
  const programFolders = foldersAround([installed.map(({ path }) => path)]);
  const content = own.filter(({ path }) => !CODE.test(path) && !CONFIG.test(path));
  const byFolder = Map.groupBy(content, ({ path }) => stableFolderOf(path));
  const folders = findAddedPrograms(listing);
  for (const [path, files] of [...byFolder].sort(([a], [b]) => compareCodeUnits(a, b))) {
    // The images and tables of a program that the container installs when it starts are no data.
    const hasInstalled = installed.length >= SEVERAL && programFolders.has(path.split('/', 3).join('/'));
    const suspects = files.filter(
      (file) => !hasInstalled || !isFromStartup(file, listing) || isDatabaseFile(file.path),
    );
    const evidence = findEvidence(suspects, listing);
    folders.push({ path: path.slice(0, FILE_LIMITS.path), files: files.length, bytes: sizeOf(files), evidence });
  }
  folders.sort((a, b) => Number(a.evidence === null) - Number(b.evidence === null));
  const config = listConfig(listing);
  return {
    kind: 'layer',
    item: `container:${service}`,
    service,
    folders: folders.slice(0, FILE_LIMITS.list),
    ...(config.length > 0 && { config }),
  };
}

function isLate(modifiedMs: number, starts: readonly number[]): boolean {
  // An mtime may be rounded down to the second.
  const earlier = starts.filter((start) => start < modifiedMs + 1000);
  return earlier.length > 0 && earlier.every((start) => modifiedMs - start > STARTUP_MS);
}

function listConfig({ files, starts }: LayerListing): NonNullable<MeasuredLayer['config']> {
  return files
    .filter(
      (file) =>
        SETTINGS_FOLDER.test(file.path) &&
        !GENERATED.test(file.path) &&
        !REPRODUCIBLE.test(file.path) &&
        !isRuntimeFile(file),
    )
    .map(({ path, size, modifiedMs }) => ({
      path: path.slice(0, FILE_LIMITS.path),
      size,
      is_late: isLate(modifiedMs, starts),
    }))
    .toSorted((a, b) => Number(b.is_late) - Number(a.is_late) || compareCodeUnits(a.path, b.path))
    .slice(0, FILE_LIMITS.list);
}

/** A program that did not arrive during a start was added manually, so no rebuild brings it back. */
function findAddedPrograms({ service, files, starts, excluded }: LayerListing): LayerFolder[] {
  const isAdded = ({ path, size, modifiedMs }: WrittenFile): boolean => {
    if (size === 0 || !PROGRAM_FOLDER.test(path) || isExcluded(excluded, service, posix.dirname(path))) return false;
    return isLate(modifiedMs, starts);
  };
  const byFolder = Map.groupBy(files.filter(isAdded), ({ path }) => stableFolderOf(path));
  return Array.from(byFolder, ([path, added]) => ({
    path,
    files: added.length,
    bytes: sizeOf(added),
    evidence: 'program',
  }));
}

const sizeOf = (files: readonly WrittenFile[]): number => files.reduce((sum, { size }) => sum + size, 0);

function isNearStart({ modifiedMs }: WrittenFile, { starts }: LayerListing): boolean {
  return starts.some((start) => Math.abs(modifiedMs - start) < STARTUP_MS);
}

/** An mtime before the container's creation was preserved by a copy or an archive. */
function isFromStartup(file: WrittenFile, listing: LayerListing): boolean {
  return file.modifiedMs < Math.min(...listing.starts) || isNearStart(file, listing);
}

function findEvidence(files: readonly WrittenFile[], listing: LayerListing): LayerFolder['evidence'] {
  if (files.some(({ path }) => isDatabaseFile(path))) return 'database';
  if (files.some(({ path }) => claimedType(path)?.family === 'document')) return 'documents';
  if (sizeOf(files) >= LARGE_BYTES || files.length >= MANY) return 'size';
  const late = files.filter((file) => !isNearStart(file, listing));
  const isSettled = (file: WrittenFile): boolean =>
    file.size > 0 && !isFromStartup(file, listing) && listing.now - file.modifiedMs > SETTLED_MS;
  return late.length >= SEVERAL || late.some(isSettled) ? 'age' : null;
}

const NAMED = 5;

function cellsOf(service: string, paths: readonly string[], found: string): Cells {
  const more = paths.length > NAMED ? ` and ${paths.length - NAMED} more` : '';
  const production = `Written after the start: ${paths.slice(0, NAMED).join(', ')}${more}`;
  return { part: 'files', item: `Config files in the container ${service}`, production, found };
}

/**
 * Reports the files that were written to a container's /etc after its start. No side effects.
 * A container may regenerate its config while it runs, so a file only differs if the rebuilt one has not written it.
 */
function compareConfig(
  { item, service, config = [] }: MeasuredLayer,
  rebuilt: MeasuredLayer | undefined,
): ComparisonRow[] {
  const late = config.filter((file) => file.is_late);
  const sizes = new Map(rebuilt?.config?.map(({ path, size }) => [path, size]));
  const unlike = late.filter(({ path, size }) => sizes.get(path) !== size).map(({ path }) => path);
  const lost = unlike.filter((path) => !sizes.has(path));
  if (rebuilt !== undefined && lost.length > 0) {
    const found = `Missing. Mount these files, or add "${item}${posix.dirname(lost[0] ?? '')}" to Exclusions in the system’s settings`;
    return [different(cellsOf(service, lost, found), { identity: [item, 'config', ...lost], effect: 'at-risk' })];
  }
  if (unlike.length === 0) return [];
  const cells = cellsOf(service, unlike, rebuilt === undefined ? 'Not stored' : 'Written with another size');
  return [notCompared(cells, 'Manual changes to these files are lost in a rebuild. To keep them, mount the files.')];
}

/** @param rebuilt The same container after a rebuild, if it has run there. */
export function compareLayer(
  layer: MeasuredLayer,
  rebuilt: MeasuredLayer | undefined,
  excluded: readonly string[],
): ComparisonRow[] {
  const config = layer.config?.filter(({ path }) => !isExcluded(excluded, layer.service, path));
  return [...compareFolders(layer, rebuilt, excluded), ...compareConfig({ ...layer, config }, rebuilt)];
}

function compareFolders(
  { item, service, folders }: MeasuredLayer,
  rebuilt: MeasuredLayer | undefined,
  excluded: readonly string[],
): ComparisonRow[] {
  const isLost = ({ path, files, bytes, evidence }: LayerFolder): boolean => {
    if (rebuilt === undefined) return evidence !== null;
    const again = rebuilt.folders.find((folder) => folder.path === path);
    if (again === undefined) return evidence !== null || (bytes > 0 && rebuilt.folders.length < FILE_LIMITS.list);
    // A new, empty database can be as large as one with rows.
    return evidence === 'database' || (evidence !== null && (again.files < files || again.bytes < bytes));
  };
  const lost = folders.filter((folder) => isLost(folder) && !isExcluded(excluded, service, folder.path));
  return lost.map((folder) => {
    const fix = folder.evidence === 'program' ? 'Put these programs into the image' : 'Mount a volume there';
    const cells: Cells = {
      part: 'files',
      item: `Folder ${folder.path} in the container ${service}`,
      production: folder.bytes === 0 ? countOf(folder.files, 'file', 'files') : describeAmount(folder),
      found: `Missing: it is not a volume and would be lost. ${fix}, or add "${item}${folder.path}" to Exclusions in the system’s settings`,
    };
    return different(cells, { identity: [item, folder.path], effect: 'at-risk' });
  });
}
