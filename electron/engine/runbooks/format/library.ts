/** The available runbooks: every `*.runbook.md` in the given folders, also broken ones, with their signatures. */
import { hash } from 'node:crypto';
import { readdirSync, type Dirent } from 'node:fs';
import { basename, isAbsolute, join, posix, resolve, sep } from 'node:path';
import { EngineError, toEnvelope } from '../../../contract/errors.ts';
import type { LintFinding, Runbook, SignatureState } from '../../../contract/runbook.ts';
import { isFolder } from '../../base/files/file-access.ts';
import type { Verifier } from '../../base/signed-note/note.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { errorAt, closestWord } from '../../base/files/lint-finding.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type VerifyRunbooksOptions, checkRunbookSignatures, NOT_SIGNED, type RunbookSignatures } from './manifest.ts';
import { digestOf, type ReadBeside, readBesideOnDisk } from './includes.ts';
import { parseRunbook, type RunbookReadResult } from './parse.ts';
import { toRunbookError, readRunbookBytes } from './read-runbook.ts';
import { preparedRunbooks, type PreparedRunbooks } from './prepared.ts';
import { pathBelow } from '../../base/platform/paths.ts';

export const RUNBOOK_SUFFIX = '.runbook.md';
const MAX_DEPTH = 6;
const SKIPPED: ReadonlySet<string> = new Set(['node_modules', '.git']);

export interface LibraryEntry {
  /** Absolute. */
  path: string;
  id: string | null;
  sha256: string;
  /** Null when the file is broken; `error` then says why. */
  runbook: Runbook | null;
  /** Found by their ids, and not listed. */
  parts?: Runbook[];
  /** Names of the files beside it that it includes. */
  included?: string[];
  findings: LintFinding[];
  error: EngineError | null;
  signature: SignatureState;
  /** The file's bytes, the very ones that were judged. */
  bytes: Uint8Array;
}

export interface LibraryOptions {
  /** Keys that are trusted to sign runbooks; none means that nothing counts as signed. */
  verifiers?: readonly Verifier[];
  verify?: VerifyRunbooksOptions;
  /** The folder of runbooks of an imported kit, judged by the kit's own list. */
  kit?: { folder: string; judged: RunbookSignatures } | null;
  /** What people added to this laptop; it comes after the folders. */
  added?: readonly LibraryEntry[];
}

/** What can be run from a file: its runbook, then the parts of it. Nothing of a broken file. */
export function runbooksIn({ runbook, parts = [] }: Pick<LibraryEntry, 'runbook' | 'parts'>): Runbook[] {
  return runbook === null ? [] : [runbook, ...parts];
}

/**
 * A signed kit's runbooks are newer than what shipped and stand in its place; others that share an id are refused.
 * @throws EngineError `not-found` when a folder does not exist
 */
export function listRunbooks(folders: readonly string[], options: LibraryOptions = {}): LibraryEntry[] {
  const entries = searchOrder(folders, options).flatMap((folder) => readFolder(folder, options));
  entries.push(...(options.added ?? []));
  const owners = new Map<string, string>();
  return entries.flatMap((entry) => {
    const owner = entry.id === null || entry.runbook === null ? undefined : owners.get(entry.id);
    if (owner === undefined) {
      if (entry.id !== null && entry.runbook !== null) owners.set(entry.id, entry.path);
      return entry;
    }
    if (owner === entry.path) return entry;
    if (isOfKit(owner, options) && !isOfKit(entry.path, options)) return [];
    return {
      ...entry,
      runbook: null,
      error: new EngineError('refused', `The id ${entry.id ?? ''} is already used by ${owner}.`, {
        hint: 'Change the id of one of the two runbooks.',
        at: { file: entry.path },
      }),
    };
  });
}

/** An altered kit comes last: it takes nothing's place. */
function searchOrder(folders: readonly string[], { kit }: LibraryOptions): string[] {
  const own = folders.map((folder) => resolve(folder));
  if (kit == null) return own;
  return kit.judged.signature.state === 'signed' ? [kit.folder, ...own] : [...own, kit.folder];
}

function isOfKit(path: string, { kit }: LibraryOptions): boolean {
  return kit != null && path.startsWith(`${kit.folder}${sep}`);
}

function judgeFolder(folder: string, options: LibraryOptions): RunbookSignatures {
  return options.kit?.folder === folder
    ? options.kit.judged
    : checkRunbookSignatures(folder, options.verifiers ?? [], options.verify);
}

function readFolder(folder: string, options: LibraryOptions): LibraryEntry[] {
  const paths = runbookPaths(folder);
  const judged = judgeFolder(folder, options);
  return [
    ...paths.map((relative) => entryOf(join(folder, relative), judged, relative)),
    ...misnamedRunbooks(folder).map(({ path, finding }) => misnamedEntry(path, finding)),
  ];
}

function misnamedEntry(path: string, finding: LintFinding): LibraryEntry {
  return {
    path,
    id: null,
    sha256: '',
    runbook: null,
    findings: [finding],
    error: toRunbookError([finding], path),
    signature: NOT_SIGNED.signature,
    bytes: new Uint8Array(),
  };
}

/** Of a signed folder only the bytes that were verified are used, also for what a runbook includes. */
export function entryOf(path: string, { files, signature }: RunbookSignatures, relative = ''): LibraryEntry {
  const readBeside: ReadBeside =
    files === null ? readBesideOnDisk(path) : (file) => files.get(posix.join(posix.dirname(relative), file)) ?? null;
  try {
    const bytes = files?.get(relative) ?? readRunbookBytes(path);
    const { runbook, findings, id, sha256, parts, included } = readOnce(bytes, path, readBeside);
    return {
      path,
      id,
      sha256,
      runbook,
      parts,
      included: Object.keys(included),
      findings,
      error: runbook === null ? toRunbookError(findings, path) : null,
      signature,
      bytes,
    };
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    return { path, id: null, sha256: '', runbook: null, findings: [], error, signature, bytes: new Uint8Array() };
  }
}

const known = new Map<string, RunbookReadResult>();
const MOST_KNOWN = 64;

/** The same bytes under the same name give the same runbook; reading it takes a hundred times as long as knowing it again. */
function readOnce(bytes: Uint8Array, path: string, readBeside: ReadBeside): RunbookReadResult {
  const sha256 = hash('sha256', bytes);
  const key = `${sha256} ${path}`;
  const before = known.get(key) ?? readAhead(sha256, path);
  const isSame = Object.entries({ ...before?.included, ...before?.passedOver }).every(
    ([file, digest]) => digestOf(readBeside(file)) === digest,
  );
  const read = before !== undefined && isSame ? before : parseRunbook(bytes, path, readBeside);
  known.delete(key); // the newest stands last
  known.set(key, read);
  const [oldest] = known.keys();
  if (known.size > MOST_KNOWN && oldest !== undefined) known.delete(oldest);
  return read;
}

let prepared: PreparedRunbooks | undefined;

/** As the build read the very same bytes. */
function readAhead(sha256: string, path: string): RunbookReadResult | undefined {
  prepared ??= preparedRunbooks();
  const read = prepared[sha256];
  return read?.runbook == null
    ? undefined
    : { ...read, runbook: { ...read.runbook, path }, parts: read.parts.map((part) => ({ ...part, path })) };
}

/** A folder that may not be read, or that went away while others were read, holds no runbooks. */
function entriesOf(folder: string): Dirent[] {
  return attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

/** Paths of all runbooks below a folder, at most `depth` folders down, relative, sorted; links are not followed. */
export function runbookPaths(folder: string, depth = MAX_DEPTH): string[] {
  if (!isFolder(folder))
    throw new EngineError('not-found', `${folder} is not a folder.`, {
      hint: 'Name the folder that contains the runbooks.',
    });
  return search(folder, '', depth).sort();
}

function search(folder: string, prefix: string, depth: number, isWanted = isRunbookName): string[] {
  if (depth < 0) return [];
  return entriesOf(join(folder, prefix)).flatMap((entry) => {
    const path = prefix === '' ? entry.name : `${prefix}/${entry.name}`;
    if (entry.isDirectory()) return SKIPPED.has(entry.name) ? [] : search(folder, path, depth - 1, isWanted);
    return entry.isFile() && isWanted(entry.name) ? [path] : [];
  });
}

function isRunbookName(name: string): boolean {
  return name.endsWith(RUNBOOK_SUFFIX);
}

/** `wiki.runbook.md.txt`, `wiki.runbook.markdown`, `WIKI.RUNBOOK.MD`, `wiki.runbook`: what editors, mail and Windows make of the name. */
const ALMOST_NAME = /^(.+)\.runbook(?: ?\(\d+\))?(?:\.(?:md|mdown|mkd|markdown|text|txt))*$/iu;
const TEXT_NAME = /^(.+?)(?:\.(?:md|mdown|mkd|markdown|text|txt))+$/iu;

/**
 * Files that are runbooks and are not read because of the ending of their name. Their paths are absolute.
 * @param look also into texts of any other name, for the front matter of a runbook
 */
export function misnamedRunbooks(folder: string, look = false): { path: string; finding: LintFinding }[] {
  const found = search(
    folder,
    '',
    MAX_DEPTH,
    (name) => !isRunbookName(name) && (ALMOST_NAME.test(name) || (look && TEXT_NAME.test(name))),
  );
  return found
    .filter((relative) => ALMOST_NAME.test(basename(relative)) || beginsAsRunbook(join(folder, relative)))
    .sort()
    .map((relative) => {
      const name = basename(relative);
      const right = `${((ALMOST_NAME.exec(name) ?? TEXT_NAME.exec(name))?.[1] ?? name).toLowerCase()}${RUNBOOK_SUFFIX}`;
      return {
        path: join(folder, relative),
        finding: errorAt(
          { line: 1, column: 1 },
          'file-name',
          `${name} is ignored: the name of a runbook must end with ${RUNBOOK_SUFFIX}, in lower case.`,
          `Rename it to ${right}.`,
        ),
      };
    });
}

function beginsAsRunbook(path: string): boolean {
  try {
    const decoded = decodeText(readRunbookBytes(path));
    return decoded.ok && /^---\n(?:(?!---$).*\n)*?blackstart:/mu.exec(decoded.text)?.index === 0;
  } catch {
    return false; // what cannot be read is no runbook that anybody could use
  }
}

/**
 * A runbook by its id in the folders, or by the path of its file.
 * @param wanted an id, or a path (it holds a `/` or ends with `.md`), relative to `base`
 * @throws EngineError `not-found`, or `refused` with the first error of a broken runbook
 */
export function findRunbook(
  wanted: string,
  folders: readonly string[],
  options: LibraryOptions & { base?: string } = {},
): LibraryEntry & { runbook: Runbook } {
  const entry = /[/\\]|\.(?:md|markdown|txt)$/iu.test(wanted)
    ? entryAt(wanted, folders, options)
    : entryById(wanted, folders, options);
  if (entry.runbook === null)
    throw entry.error ?? new EngineError('internal', `${entry.path} was refused without a reason.`);
  return { ...entry, runbook: entry.runbook };
}

function entryAt(
  wanted: string,
  folders: readonly string[],
  options: LibraryOptions & { base?: string },
): LibraryEntry {
  const path = isAbsolute(wanted) ? wanted : resolve(options.base ?? process.cwd(), wanted);
  for (const folder of searchOrder(folders, options)) {
    const below = pathBelow(folder, path);
    if (below !== null) return entryOf(path, judgeFolder(folder, options), below);
  }
  const entry = options.added?.find((one) => one.path === path) ?? entryOf(path, NOT_SIGNED);
  if (entry.error?.code === 'not-found') throw entry.error;
  return entry;
}

function entryById(id: string, folders: readonly string[], options: LibraryOptions): LibraryEntry {
  const files = listRunbooks(folders, options);
  const parts = files.flatMap((entry) =>
    runbooksIn(entry)
      .slice(1)
      .map((runbook) => ({ ...entry, id: runbook.front.id, runbook })),
  );
  const entries = [...files, ...parts];
  const matching = entries.filter((entry) => entry.id === id);
  const found = matching.find((entry) => entry.runbook !== null) ?? matching[0];
  if (found !== undefined) return found;
  const meant = closestWord(
    id,
    entries.flatMap((entry) => (entry.id === null ? [] : [entry.id])),
  );
  throw new EngineError('not-found', `There is no runbook ${id}.`, {
    hint: meant === null ? 'To see all runbooks, run: blackstart runbook list' : `Did you mean ${meant}?`,
  });
}

/** Why an entry cannot be used, as one sentence for a list; null when it can. */
export function entryError(entry: LibraryEntry): string | null {
  return entry.error === null ? null : toEnvelope(entry.error).message;
}
