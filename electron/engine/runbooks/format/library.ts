/** Lists every `*.runbook.md` in the given folders with its signature status, including invalid runbooks. */
import { hash } from 'node:crypto';
import { readdirSync, type Dirent } from 'node:fs';
import { basename, dirname, isAbsolute, join, posix, resolve, sep } from 'node:path';
import { EngineError, toEnvelope } from '../../../contract/errors.ts';
import type { UnloadedRunbooks } from '../../../contract/home.ts';
import { rememberSystemTitle } from '../../../contract/wording.ts';
import type { LintFinding, Runbook, SignatureState } from '../../../contract/runbook.ts';
import { isFolder } from '../../base/files/file-access.ts';
import type { Verifier } from '../../base/signed-note/note.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { errorAt, closestWord } from '../../base/files/lint-finding.ts';
import { attempt } from '../../base/platform/attempt.ts';
import {
  type VerifyRunbooksOptions,
  checkRunbookSignatures,
  NOT_SIGNED,
  type RunbookSignatures,
  findManifestFolder,
} from './manifest.ts';
import { digestOf, type ReadBeside, readBesideOnDisk } from './includes.ts';
import { parseOrReuse } from './parse-recent.ts';
import type { RunbookReadResult } from './parse.ts';
import { toRunbookError, readRunbookBytes } from './read-runbook.ts';
import { preparedRunbooks } from './prepared.ts';
import { fromPrepared, unpackPrepared } from './prepared-form.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { findInstallation } from '../../base/tool/installation.ts';

export const RUNBOOK_SUFFIX = '.runbook.md';
const MAX_DEPTH = 6;
const SKIPPED: ReadonlySet<string> = new Set(['node_modules', '.git']);

export interface LibraryEntry {
  /** Absolute path. */
  path: string;
  id: string | null;
  sha256: string;
  /** Null if the file is invalid, in which case `error` has the reason. */
  runbook: Runbook | null;
  /** Partial runbooks (`yaml part` blocks) can be looked up by id but are not listed. */
  parts?: Runbook[];
  /** Names of the included files. */
  included?: string[];
  findings: LintFinding[];
  error: EngineError | null;
  signature: SignatureState;
  /** The exact bytes that were validated. */
  bytes: Uint8Array;
  /** When a user added it to this laptop. */
  addedAt?: string;
  /** Set if `path` no longer exists. It is the file or folder that was added. */
  missingSource?: string;
}

export interface LibraryOptions {
  /** Trusted runbook signing keys. If there are none, no runbook counts as signed. */
  verifiers?: readonly Verifier[];
  verify?: VerifyRunbooksOptions;
  /** The runbook folder of an imported kit, verified against the kit's manifest. */
  kit?: { folder: string; judged: RunbookSignatures; importedAt?: string } | null;
  /** Runbooks that users added to this laptop. They are searched after the folders. */
  added?: readonly LibraryEntry[];
}

/** These entries belong to no system, so a list of systems must report them separately. */
export function listUnloaded(entries: readonly LibraryEntry[]): UnloadedRunbooks {
  const missing_paths = entries.flatMap(({ path, missingSource }) =>
    missingSource === undefined ? [] : { path, added_from: missingSource },
  );
  const unloaded = entries.filter(({ runbook }) => runbook === null);
  return { missing_paths, invalid_runbooks: unloaded.length - missing_paths.length };
}

/** The front matter of an invalid runbook may not be valid YAML, so it is only searched. */
export function systemOfEntry({ runbook, bytes }: LibraryEntry): string | undefined {
  if (runbook !== null) return runbook.front.system;
  const decoded = decodeText(bytes);
  return decoded.ok ? /^system:[ \t]*["']?([\w-]+)/mu.exec(decoded.text)?.[1] : undefined;
}

/** Returns the systems that invalid runbooks name. */
export function listInvalidSystems(entries: readonly LibraryEntry[]): string[] {
  return entries
    .filter(({ runbook, findings }) => runbook === null && findings.some(({ severity }) => severity === 'error'))
    .flatMap((entry) => systemOfEntry(entry) ?? []);
}

/** Returns the file's runbook followed by its partial runbooks, or an empty array if the file is invalid. */
export function runbooksIn({ runbook, parts = [] }: Pick<LibraryEntry, 'runbook' | 'parts'>): Runbook[] {
  return runbook === null ? [] : [runbook, ...parts];
}

/**
 * Runbooks from a signed kit override all others, except those that were added after its import. Any other duplicate
 * id is an error.
 * @throws EngineError `not-found` if a folder does not exist.
 */
export function listRunbooks(folders: readonly string[], options: LibraryOptions = {}): LibraryEntry[] {
  const { added = [], kit } = options;
  const later = added.flatMap(({ id, runbook, addedAt = '' }) =>
    runbook !== null && addedAt > (kit?.importedAt ?? addedAt) ? id : [],
  );
  const entries = searchOrder(folders, options)
    .flatMap((folder) => readFolder(folder, options))
    .filter(({ id, path }) => !later.includes(id) || !isOfKit(path, options));
  entries.push(...added);
  for (const { runbook } of entries)
    if (runbook?.system) rememberSystemTitle(runbook.front.system, runbook.system.title);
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

/** A modified kit is searched last, so it cannot override anything. */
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

/** The digests of the files that one listing has read, by path. The runbooks of a system share most of their files. */
type Digests = Map<string, string>;

const BUILT_IN = findInstallation().runbooks;
/** They only change with the program. A signed folder is read again, because each listing verifies it. */
let unsignedBuiltIn: LibraryEntry[] | undefined;

function readFolder(folder: string, options: LibraryOptions): LibraryEntry[] {
  const judged = judgeFolder(folder, options);
  if (folder !== BUILT_IN || judged !== NOT_SIGNED) return readEntries(folder, judged);
  unsignedBuiltIn ??= readEntries(folder, judged);
  return unsignedBuiltIn;
}

function readEntries(folder: string, judged: RunbookSignatures): LibraryEntry[] {
  const paths = runbookPaths(folder);
  const digests: Digests = new Map();
  return [
    ...paths.map((relative) => entryOf(join(folder, relative), judged, relative, digests)),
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

/** For a signed folder, uses only the verified bytes, including for included files. */
export function entryOf(
  path: string,
  { files, signature }: RunbookSignatures,
  relative = '',
  digests: Digests = new Map(),
): LibraryEntry {
  const readBeside: ReadBeside =
    files === null ? readBesideOnDisk(path) : (file) => files.get(posix.join(posix.dirname(relative), file)) ?? null;
  try {
    const bytes = files?.get(relative) ?? readRunbookBytes(path);
    const { runbook, findings, id, sha256, parts, included } = parseCached(bytes, path, readBeside, digests);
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
/** Listings read all runbooks in order, so a library with more than this would miss the cache every time. */
const MAX_KNOWN = 512;

/** Caches results by content and path, because parsing is about 100 times slower than hashing. */
function parseCached(bytes: Uint8Array, path: string, readBeside: ReadBeside, digests: Digests): RunbookReadResult {
  const sha256 = hash('sha256', bytes);
  const key = `${sha256} ${path}`;
  const before = known.get(key) ?? readAhead(sha256, path);
  const folder = dirname(path);
  const currentDigest = (file: string): string => {
    const place = `${folder}/${file}`;
    const digest = digests.get(place) ?? digestOf(readBeside(file));
    digests.set(place, digest);
    return digest;
  };
  const isSame = Object.entries({ ...before?.included, ...before?.passedOver }).every(
    ([file, digest]) => currentDigest(file) === digest,
  );
  const read = before !== undefined && isSame ? before : withoutDraft(parseOrReuse(bytes, path, readBeside));
  known.delete(key); // Re-insert to keep the map in LRU order.
  known.set(key, read);
  const [oldest] = known.keys();
  if (known.size > MAX_KNOWN && oldest !== undefined) known.delete(oldest);
  return read;
}

/** The parser's draft holds syntax trees, which only the linter needs. */
function withoutDraft(read: RunbookReadResult): RunbookReadResult {
  const { runbook, findings, id, sha256, included, passedOver, parts } = read;
  return { runbook, findings, id, sha256, included, passedOver, parts };
}

let prepared: Map<string, Buffer> | undefined;

/** Returns the result that was parsed at build time for identical bytes, if any. */
function readAhead(sha256: string, path: string): RunbookReadResult | undefined {
  prepared ??= unpackPrepared(preparedRunbooks());
  const read = prepared.get(sha256);
  return read === undefined ? undefined : fromPrepared(read, path);
}

/** Treats a folder that is unreadable, or was deleted during the scan, as empty. */
function entriesOf(folder: string): Dirent[] {
  return attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

/** Returns the sorted relative paths of all runbooks up to `depth` levels below a folder. Symlinks are not followed. */
export function runbookPaths(folder: string, depth = MAX_DEPTH): string[] {
  if (!isFolder(folder))
    throw new EngineError('not-found', `${folder} is not a folder.`, {
      hint: 'Specify the folder that contains the runbooks.',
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

/**
 * Matches names mangled by editors, email or Windows: `wiki.runbook.md.txt`, `wiki.runbook.markdown`,
 * `WIKI.RUNBOOK.MD`, `wiki.runbook`.
 */
const ALMOST_NAME = /^(.+)\.runbook(?: ?\(\d+\))?(?:\.(?:md|mdown|mkd|markdown|text|txt))*$/iu;
const TEXT_NAME = /^(.+?)(?:\.(?:md|mdown|mkd|markdown|text|txt))+$/iu;

/**
 * Returns the absolute paths of runbooks that are ignored because of their file extension.
 * @param look Whether to also check other text files for runbook front matter.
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
          `${name} is ignored: a runbook file name must end in ${RUNBOOK_SUFFIX} (lower case).`,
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
    return false; // An unreadable file could not be used as a runbook anyway.
  }
}

/**
 * Finds a runbook by id or by file path.
 * @param wanted An id, or a path relative to `base`. It is treated as a path if it contains `/` or ends in `.md`.
 * @throws EngineError `not-found`, or `refused` with the first error if the runbook is invalid.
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
    throw entry.error ?? new EngineError('internal', `${entry.path} was rejected without an error.`);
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
  const entry = options.added?.find((one) => one.path === path) ?? entryOutsideLibrary(path, options);
  if (entry.error?.code === 'not-found') throw entry.error;
  return entry;
}

function entryOutsideLibrary(path: string, options: LibraryOptions): LibraryEntry {
  const folder = findManifestFolder(path);
  if (folder === null) return entryOf(path, NOT_SIGNED);
  const judged = judgeFolder(folder, options);
  const below = pathBelow(folder, path) ?? '';
  return entryOf(path, judged.files?.has(below) === true ? judged : NOT_SIGNED, below);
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
  throw new EngineError('not-found', `Runbook ${id} was not found.`, {
    hint: meant === null ? 'To list all runbooks, run: blackstart runbook list' : `Did you mean ${meant}?`,
  });
}

/** Returns the entry's error as one sentence, or null if the entry is valid. */
export function entryError(entry: LibraryEntry): string | null {
  return entry.error === null ? null : toEnvelope(entry.error).message;
}
