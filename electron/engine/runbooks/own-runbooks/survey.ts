/**
 * Determines the files to add. For a folder, this is everything in it. For a file, it is the runbooks that it calls and
 * the files that they reference.
 */
import { hash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { KitChanges } from '../../../contract/kit.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { isTemporaryName } from '../../base/files/durable-file.ts';
import { isFile, isFolder } from '../../base/files/file-access.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { readBytesWithLimit } from '../../base/files/read-text-file.ts';
import { compareKits } from '../kit/missing-items.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { entryOf, runbookPaths, type LibraryEntry } from '../format/library.ts';
import { NOT_SIGNED } from '../format/manifest.ts';
import type { RecordedFile } from './added-state.ts';
import { findNamedFiles } from './named-files.ts';

const MAX_FILES = 5_000;
const MAX_DEPTH = 16;
const MAX_SIGNED_BYTES = 256 * 1024 * 1024;
/** Files created by version control, package managers, editors and file managers. */
const IGNORED = /^(?:\.git|node_modules|\.DS_Store|Thumbs\.db|\..+\.sw[a-p]|.+~|\.#.+)$/u;
const TOO_MUCH = 'Add only the runbook file, or move the runbooks to a separate folder.';

export interface RunbookPlace {
  folder: string;
  /** Null for the whole folder. */
  file: string | null;
}

export interface Survey {
  files: RecordedFile[];
  /** The exact bytes that were hashed, keyed by relative path. */
  bytes: Map<string, Uint8Array>;
  linkOnly: string | null;
  /** Like `linkOnly`, but for a kit, which carries the secrets separately. */
  notPortable: string | null;
}

export function relativePath(folder: string, path: string): string {
  return relative(folder, path).split(sep).join('/');
}

export function idsOf({ id, parts = [] }: LibraryEntry): string[] {
  return id === null ? [] : [id, ...parts.map(({ front }) => front.id)];
}

export function readEntries({ folder, file }: RunbookPlace): LibraryEntry[] {
  const read = (name: string): LibraryEntry => entryOf(join(folder, name), NOT_SIGNED);
  if (file === null) return runbookPaths(folder).map(read);
  const entries = [read(file)];
  // The list grows during iteration. Called runbooks are resolved the same way as in the linter.
  for (const { runbook } of entries)
    for (const { block } of runbook?.steps ?? []) {
      if (block.kind !== 'call') continue;
      const isCalled = (entry: LibraryEntry): boolean => idsOf(entry).includes(block.runbook);
      const lookIn = (root: string) =>
        runbookPaths(join(folder, root), 1)
          .map((name) => read(join(root, name)))
          .find(isCalled);
      const called = entries.some(isCalled) ? undefined : (lookIn('.') ?? lookIn('..'));
      if (called !== undefined) entries.push(called);
    }
  return entries;
}

/** @throws EngineError `refused` if the files exceed the limits or cannot be read. */
export function surveyFiles({ folder, file }: RunbookPlace, entries: readonly LibraryEntry[]): Survey {
  const named = entries.flatMap(({ runbook }) => (runbook === null ? [] : [findNamedFiles(runbook)]));
  const texts = entries.flatMap(({ path, included = [] }) => [
    path,
    ...included.map((name) => join(dirname(path), name)),
  ]);
  const secrets = filesBelow(named.flatMap((one) => one.secrets));
  const backups = filesBelow(
    named.flatMap((one) => one.data),
    new Set(),
    Infinity,
  );
  const live = named.flatMap((one) => one.live);
  const needed = filesBelow([...texts, ...named.flatMap((one) => one.all)], new Set([...backups, ...live]));
  // Checksum and log files rotate together with their backups.
  const companions = [...new Set([...backups].map((path) => dirname(path)))].flatMap((place) =>
    namesIn(place)
      .map((name) => join(place, name))
      .filter((path) => isCompanionFile(path) && isFile(path) && !needed.has(path))
      .filter((path) => place !== folder || backups.has(path.replace(/[.-]\w+$/u, ''))),
  );
  const data = new Set([...backups, ...companions].filter((path) => !texts.includes(path)));
  const all = new Set([
    ...texts.filter(isFile),
    ...needed,
    ...data,
    ...(file === null ? filesBelow([folder], new Set([...data, ...live])) : []),
  ]);
  const bytes = new Map<string, Uint8Array>();
  let total = 0;
  const files = [...all]
    .filter((absolute) => !secrets.has(absolute))
    .map((absolute): RecordedFile => {
      const path = relativePath(folder, absolute);
      const { size } = statSync(absolute);
      if (data.has(absolute)) return { path, size, sha256: null };
      total += size;
      if (total > MAX_SIGNED_BYTES)
        throw new EngineError(
          'refused',
          `Adding ${path} exceeds the total size limit of ${formatBytes(MAX_SIGNED_BYTES)}.`,
          {
            hint: `Large files belong in a kit. ${TOO_MUCH}`,
          },
        );
      const content = readBytesWithLimit(absolute, { largest: MAX_SIGNED_BYTES });
      bytes.set(path, content);
      return { path, size: content.length, sha256: hash('sha256', content) };
    })
    .sort((a, b) => compareCodeUnits(a.path, b.path));
  return {
    files,
    bytes,
    linkOnly: whyLinkOnly(folder, files, [...secrets], live),
    notPortable: whyLinkOnly(folder, files, [], live),
  };
}

function whyLinkOnly(
  folder: string,
  files: readonly RecordedFile[],
  [secret]: readonly string[],
  [live]: readonly string[],
): string | null {
  if (secret !== undefined)
    return `The file ${relativePath(folder, secret)} contains a secret, and secrets are not copied.`;
  if (live !== undefined)
    return `${relativePath(folder, live)} is one of the system's targets, so steps must use the original rather than a copy.`;
  const outside = files.find(({ path }) => path.startsWith('../'));
  return outside === undefined ? null : `The file ${outside.path} is outside the folder and would not be copied.`;
}

function namesIn(folder: string): string[] {
  const names = attempt(() => readdirSync(folder));
  if (names == null) throw new EngineError('refused', `Cannot read the folder ${folder}.`, { hint: TOO_MUCH });
  return names.filter((name) => !IGNORED.test(name) && !isTemporaryName(name));
}

/** Follows symlinks, as a step would. */
function filesBelow(paths: readonly string[], except: ReadonlySet<string> = new Set(), most = MAX_FILES): Set<string> {
  const files = new Set<string>();
  const visit = (path: string, top: string, depth: number): void => {
    if (files.size > most || depth > MAX_DEPTH)
      throw new EngineError('refused', `The folder ${top} has too many files or is nested too deeply.`, {
        hint: TOO_MUCH,
      });
    if (except.has(path)) return;
    if (isFile(path)) files.add(path);
    else if (isFolder(path)) for (const name of namesIn(path)) visit(join(path, name), top, depth + 1);
  };
  for (const path of new Set(paths)) visit(path, path, 0);
  return files;
}

/** Returns the text that is signed. */
export function formatSignedList(files: readonly RecordedFile[]): string {
  const lines = files.flatMap(({ sha256, size, path }) =>
    sha256 === null ? [] : `${sha256} ${size} ${JSON.stringify(path)}\n`,
  );
  return `blackstart/added-runbooks/v1\n${lines.join('')}`;
}

/** Ignores data files. */
export function compareFiles(before: readonly RecordedFile[], now: readonly RecordedFile[]): KitChanges {
  const signed = (files: readonly RecordedFile[]) => files.filter(({ sha256 }) => sha256 !== null);
  return compareKits(signed(before), signed(now));
}
