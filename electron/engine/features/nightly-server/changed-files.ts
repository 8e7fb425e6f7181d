/** Compares the runbook files of the fetched kit with this laptop's, and takes them over. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { createPatch } from 'diff';
import { EngineError } from '../../../contract/errors.ts';
import type { KitDifference } from '../../../contract/nightly-server.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { whyReadOnly } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { LibraryEntry } from '../../runbooks/format/library.ts';
import { listKitPaths } from '../../runbooks/kit/kit-files.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { nightlyServerFolder } from '../../runbooks/kit/nightly-server-events.ts';
import { stageFiles } from '../../runbooks/own-runbooks/copy-files.ts';
import { readEntries } from '../../runbooks/own-runbooks/survey.ts';
import { readKnownFiles } from './known-files.ts';

const MAX_DIFF_BYTES = 1024 * 1024;
const MAX_DIFF_EDITS = 5_000;

/** One folder of runbooks in the kit. */
export interface ChangedFolder {
  from: string;
  /** Where this laptop keeps these runbooks, or will. */
  to: string;
  entries: LibraryEntry[];
  /** The paths to copy. A folder that is new on this laptop gets all. */
  copied: string[];
  differences: KitDifference[];
}

function describeDifference(path: string, own: Buffer, theirs: Buffer): string {
  const [before, after] = [own, theirs].map((bytes) => (bytes.length > MAX_DIFF_BYTES ? null : decodeText(bytes)));
  const patch =
    before?.ok && after?.ok
      ? createPatch(path, before.text, after.text, 'this laptop', 'nightly server', { maxEditLength: MAX_DIFF_EDITS })
      : undefined;
  return (
    patch?.slice(patch.indexOf('--- ')).trimEnd() ??
    `It cannot be shown. It has ${formatBytes(theirs.length)}, and the SHA-256 ${hash('sha256', theirs)}.`
  );
}

/** `loaded` has the files that are in use, and `editable` their originals. */
function findOwnFolder(
  folder: DataFolder,
  from: string,
  entries: readonly LibraryEntry[],
): { loaded?: string; editable?: string } {
  const listed = folder.library.list();
  for (const { id, path } of entries) {
    const { runbook = null, ...own } = listed.find((entry) => entry.id === id && entry.runbook !== null) ?? {};
    if (runbook === null || !('path' in own)) continue;
    const tail = `${sep}${relative(from, path)}`;
    const rootOf = (file: string): string => (file.endsWith(tail) ? file.slice(0, -tail.length) : dirname(file));
    const isEditable = whyReadOnly(folder, { ...own, runbook }) === null;
    return { loaded: rootOf(own.path), ...(isEditable && { editable: rootOf(folder.added.originalOf(own.path)) }) };
  }
  return {};
}

export function listChangedFolders(folder: DataFolder, kit: string): ChangedFolder[] {
  const known = readKnownFiles(folder);
  const root = join(kit, KIT_PATHS.addedRunbooks);
  return namesInFolder(root).flatMap((name) => {
    const from = join(root, name);
    const entries = readEntries({ folder: from, file: null });
    const systems = [...new Set(entries.flatMap(({ runbook }) => runbook?.front.system ?? []))];
    const { loaded, editable } = findOwnFolder(folder, from, entries);
    const paths = listKitPaths(from);
    const differences = paths.flatMap((path) => {
      const theirs = readFileSync(join(from, path));
      const own = (loaded === undefined ? null : attempt(() => readFileSync(join(loaded, path)))) ?? Buffer.alloc(0);
      if (own.equals(theirs) || known.has(hash('sha256', theirs))) return [];
      return { name: path, systems, detail: describeDifference(path, own, theirs) };
    });
    if (differences.length === 0) return [];
    const to = editable ?? join(nightlyServerFolder(folder.dataDir), 'systems', name);
    return {
      from,
      to,
      entries,
      copied: editable === undefined ? paths : differences.map((one) => one.name),
      differences,
    };
  });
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
