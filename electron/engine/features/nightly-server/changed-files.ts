/** Compares the runbook files of the fetched kit with this laptop's, and takes them over. */
import { lstatSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { createPatch } from 'diff';
import { EngineError } from '../../../contract/errors.ts';
import type { KitDifference } from '../../../contract/nightly-server.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { whyReadOnly } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listKitPaths } from '../../runbooks/kit/kit-files.ts';
import { nightlyServerFolder } from '../../runbooks/kit/nightly-server-events.ts';
import { folderOf, readAdditions, readRecordedFiles } from '../../runbooks/own-runbooks/added-state.ts';
import { stageFiles } from '../../base/files/staged-files.ts';
import { surveyFiles } from '../../runbooks/own-runbooks/survey.ts';
import { type IsKnown, listPublishedFolders, type PublishedFolder, readKnownFiles } from './known-files.ts';

const MAX_DIFF_BYTES = 1024 * 1024;
const MAX_DIFF_EDITS = 5_000;

export interface ChangedFolder extends PublishedFolder {
  /** Where this laptop keeps these runbooks, or will. */
  to: string;
  /** The paths to copy. A folder that is new on this laptop gets all. */
  copied: string[];
  differences: KitDifference[];
}

/** Where the files of a kit's folder belong on this laptop. */
interface Destination {
  /** Has the files that are in use. */
  loaded: string;
  /** Has their originals, or is a new folder. */
  to: string;
  isNew: boolean;
  mayWrite(target: string): boolean;
}

/** Returns null unless a person could read the whole change. */
function formatDiff(path: string, own: Buffer, theirs: Buffer): string | null {
  const [before, after] = [own, theirs].map((bytes) => (bytes.length > MAX_DIFF_BYTES ? null : decodeText(bytes)));
  if (!before?.ok || !after?.ok) return null;
  const limit = { maxEditLength: MAX_DIFF_EDITS };
  const patch = createPatch(path, before.text, after.text, 'this laptop', 'nightly server', limit);
  return patch?.slice(patch.indexOf('--- ')).trimEnd() ?? null;
}

const exists = (path: string): boolean => attempt(() => lstatSync(path)) !== null;

/** A link inside the folder may lead out of it. */
function isInside(folder: string, target: string): boolean {
  let present = target;
  while (!exists(present)) present = dirname(present);
  const root = attempt(() => realpathSync(folder));
  const real = attempt(() => realpathSync(present));
  return (
    pathBelow(folder, target) !== null &&
    root != null &&
    real != null &&
    (real === root || pathBelow(root, real) !== null)
  );
}

/** The folder of a runbook that was added as a single file may be any folder, so its other files are not replaced. */
function findLimit({ journal, dataDir }: DataFolder, loaded: string, original: string): Destination['mayWrite'] {
  for (const addition of readAdditions(journal)) {
    const files = readRecordedFiles(journal, addition).map(({ path }) => path);
    if (!files.some((path) => join(folderOf(addition, dataDir), path) === loaded)) continue;
    const root = folderOf({ ...addition, copy: null }, dataDir);
    const isOwn = (target: string): boolean =>
      addition.file === null || files.some((path) => join(root, path) === target);
    return (target) => isInside(root, target) && (isOwn(target) || !exists(target));
  }
  return (target) => isInside(dirname(original), target);
}

function findDestination(folder: DataFolder, { from, entries }: PublishedFolder): Destination {
  const fresh = join(nightlyServerFolder(folder.dataDir), 'systems', basename(from));
  const ofNewFolder = { loaded: fresh, to: fresh, isNew: true, mayWrite: () => true };
  const listed = folder.library.list();
  for (const { id, path } of entries) {
    const own = listed.find((entry) => entry.id === id && entry.runbook !== null);
    if (own?.runbook == null) continue;
    const tail = `${sep}${relative(from, path)}`;
    const rootOf = (file: string): string => (file.endsWith(tail) ? file.slice(0, -tail.length) : dirname(file));
    const loaded = rootOf(own.path);
    if (whyReadOnly(folder, { ...own, runbook: own.runbook }) !== null) return { ...ofNewFolder, loaded };
    const original = folder.added.originalOf(own.path);
    return { loaded, to: rootOf(original), isNew: false, mayWrite: findLimit(folder, own.path, original) };
  }
  return ofNewFolder;
}

/** Backups, secrets and the files of version control are not signed with runbooks, and are never taken over. */
function listSignedPaths({ from, entries }: PublishedFolder): string[] {
  const { bytes } = surveyFiles({ folder: from, file: null }, entries);
  return listKitPaths(from).filter((path) => bytes.has(path));
}

function describeChange(
  path: string,
  own: Buffer,
  theirs: Buffer,
  destination: Destination,
): Omit<KitDifference, 'systems'> {
  const name = join(destination.to, path);
  if (!destination.mayWrite(name)) {
    const detail =
      'It cannot be accepted, because it is not among the files of the system on this laptop. On the nightly server, add a folder with the same layout as here.';
    return { name, detail, is_refused: true };
  }
  const diff = formatDiff(path, own, theirs);
  if (diff !== null) return { name, detail: diff };
  const detail =
    'It cannot be accepted, because it is not text or has too many changes to show. Make the change on this laptop, and set up the nightly server again.';
  return { name, detail, is_refused: true };
}

function compareFolder(folder: DataFolder, published: PublishedFolder, isKnown: IsKnown): ChangedFolder {
  const systems = [...new Set(published.entries.flatMap(({ runbook }) => runbook?.front.system ?? []))];
  const destination = findDestination(folder, published);
  const paths = listSignedPaths(published);
  const changed = paths.flatMap((path) => {
    const theirs = readFileSync(join(published.from, path));
    const own = attempt(() => readFileSync(join(destination.loaded, path)));
    if (own?.equals(theirs) === true || isKnown(published, path, theirs)) return [];
    return { path, difference: { ...describeChange(path, own ?? Buffer.alloc(0), theirs, destination), systems } };
  });
  return {
    ...published,
    to: destination.to,
    copied: destination.isNew ? paths : changed.map(({ path }) => path),
    differences: changed.map(({ difference }) => difference),
  };
}

export function listChangedFolders(folder: DataFolder, kit: string): ChangedFolder[] {
  const isKnown = readKnownFiles(folder);
  return listPublishedFolders(kit)
    .map((published) => compareFolder(folder, published, isKnown))
    .filter(({ differences }) => differences.length > 0);
}

/** @throws EngineError `refused` */
export function requireValidRunbooks({ entries }: ChangedFolder): void {
  const invalid = entries.find(({ runbook }) => runbook === null);
  if (invalid !== undefined)
    throw new EngineError('refused', `A runbook of the fetched kit has errors. ${invalid.error?.message ?? ''}`, {
      hint: 'Fix it on the nightly server, or update Blackstart on this laptop.',
    });
}

/** Copies the files, and signs the runbooks that they belong to. */
export async function takeOverFolder(
  { added, library }: DataFolder,
  { from, to, entries, copied }: ChangedFolder,
  by: string,
): Promise<void> {
  const isInFolder = (path: string): boolean => added.originalOf(path).startsWith(`${to}${sep}`);
  const additions = added.list().filter(({ runbooks }) => runbooks.some(({ path }) => isInFolder(path)));
  await stageFiles(from, { files: copied.map((path) => ({ path, size: 0, sha256: null })), bytes: new Map() }, to);
  const add = (path: string, link: boolean) =>
    added.add({ path, link, sign: true, by, digest: added.plan(path).digest });
  for (const addition of additions) await add(addition.from, addition.linked);
  for (const { id, path } of entries)
    if (!library.list().some((entry) => entry.id === id && isInFolder(entry.path)))
      await add(join(to, relative(from, path)), true);
}
