/**
 * Detects which applications the restored files belong to, and checks the files against their layouts and manifests.
 */
import { openSync, createReadStream, readFileSync, statSync } from 'node:fs';
import { join, basename } from 'node:path';
import { parse as parseYaml } from 'yaml';
import type { BackupFault } from '../../../contract/readiness.ts';
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { concatenate, filesWithPrefix, findFile, namesOfFiles } from '../../backups/core/file-list.ts';
import { type RestoredFiles, commonFolder } from '../../backups/core/restored-files.ts';
import type { Application } from '../../applications/application.ts';
import type { Layout, Manifest } from '../../applications/backup-layout.ts';
import { APPLICATIONS } from '../../applications/catalogue.ts';
import { EVERY_PATH } from '../../backups/core/restore-scope.ts';
import { FOREIGN_FOLDERS } from '../../backups/names/folders.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

/** The texts are full sentences and never quote data from the backup. */
export type Finding = { text: string; advice?: string; isOfLayout?: boolean } & (
  | { outcome: 'pass' | 'warn' }
  | { outcome: 'fail'; fault: BackupFault }
);

export interface FoundLayout {
  application: Application;
  /** Root folder with a trailing slash, or an empty string for the top level. */
  root: string;
  withoutDatabase: Layout['without_database'];
  isExport: boolean;
  findings: Finding[];
  /** True if the application encrypted its parts with its own scheme. */
  isLocked: boolean;
}

const BEGINNING_BYTES = 1024 * 1024;

export const atAnyLevel = ({ source }: RegExp): RegExp => new RegExp(`(?<=^|/)(?:${source})`, 'u');
/** Prefilter: most paths match no layout, and one combined pattern is faster than testing each. */
const ANY_LAYOUT_FILE = new RegExp(
  `(?:^|/)(?:${APPLICATIONS.flatMap(({ layouts }) => layouts.map(({ file }) => file.source)).join('|')})`,
  'u',
);

/** Normalises a path so that comparisons behave like the macOS and Windows file systems. */
export const comparable = (name: string): string => name.normalize().toLowerCase().replaceAll('\\', '/');

/**
 * @param copy name of the archive that the files came from
 * @param mayRead whether a file's content may be requested
 */
export async function findLayouts(
  files: RestoredFiles,
  copy: string,
  signal: AbortSignal,
  mayRead = EVERY_PATH,
): Promise<FoundLayout[]> {
  // Include folders, because an empty folder can still identify the application.
  const names = concatenate(
    namesOfFiles(files.list),
    Array.from(files.folders(), (name) => `${name}/`),
  );
  const telling = Iterator.from(names)
    .filter((name) => ANY_LAYOUT_FILE.test(name))
    .toArray();
  const common = commonFolder(files.list);
  const found: FoundLayout[] = [];
  for (const application of APPLICATIONS)
    for (const layout of application.layouts.filter((one) => one.archive?.test(copy) ?? true))
      for (const [root, name] of findRoots(layout, telling, common)) {
        if (found.some((one) => one.application === application && one.root === root)) continue;
        if (layout.beside !== undefined && !hasFile(files, root, layout.beside)) continue;
        if (layout.says !== undefined && !mayRead(name)) continue;
        if (layout.says?.test(await readBeginning(files, name)) === false) continue;
        const { manifest } = application;
        const readable = manifest !== undefined && mayRead(root + manifest.file) ? manifest : undefined;
        const { findings, isLocked } = await checkAgainstManifest(readable, files, root, signal);
        const { without_database: withoutDatabase, is_export: isExport, warning } = layout;
        if (warning !== undefined) findings.push({ outcome: 'warn', text: warning });
        found.push({ application, root, withoutDatabase, isExport, findings, isLocked });
      }
  return found;
}

/** Returns the layout that declares this file or folder as a part, if any. */
export function layoutOfPart(layouts: readonly FoundLayout[], name: string): FoundLayout | undefined {
  return layouts.find(
    ({ application, root }) => name.startsWith(root) && application.parts?.test(name.slice(root.length)),
  );
}

export function isRebuilt(layouts: readonly FoundLayout[], name: string): boolean {
  return layouts.some(
    ({ application, root }) => name.startsWith(root) && application.rebuilds?.test(name.slice(root.length)),
  );
}

/** Maps each root to the file that identified it. Backups found among user uploads are ignored. */
function findRoots({ file }: Layout, telling: readonly string[], common: string): Map<string, string> {
  const pattern = atAnyLevel(file);
  const roots = new Map<string, string>();
  for (const name of telling) {
    const index = name.search(pattern);
    if (index < 0 || roots.has(name.slice(0, index))) continue;
    const below = name.slice(0, index).slice(common.length);
    if (!FOREIGN_FOLDERS.test(below) && !below.includes('/files/')) roots.set(name.slice(0, index), name);
  }
  return roots;
}

const hasFile = ({ list }: RestoredFiles, root: string, pattern: RegExp): boolean =>
  filesWithPrefix(list, root).some(({ name }) => pattern.test(name.slice(root.length)));

async function readBeginning(files: RestoredFiles, name: string): Promise<string> {
  const path = join(await files.onDisk([name]), name);
  return withFile(openSync(path, 'r'), (file) => readAt(file, 0, BEGINNING_BYTES)).toString('utf8');
}

async function checkAgainstManifest(
  manifest: Manifest | undefined,
  files: RestoredFiles,
  root: string,
  signal: AbortSignal,
): Promise<Pick<FoundLayout, 'findings' | 'isLocked'>> {
  if (manifest === undefined) return { findings: [], isLocked: false };
  const { file, names = [], admits = [], locks_parts: locksParts } = manifest;
  const failed = (fault: BackupFault, text: string): Finding => ({ outcome: 'fail', fault, text });
  if (findFile(files.list, root + file) === undefined)
    return { findings: [failed('missing', `${file} is missing, and the restore requires it.`)], isLocked: false };
  const filled = filesWithPrefix(files.list, root).filter(({ size }) => size > 0);
  const present = new Set(filled.map(({ name }) => comparable(name.slice(root.length))));
  // A folder that is archived separately is named after its path, with slashes replaced by underscores.
  const isPresent = (pattern: string, value: string): boolean =>
    [value, value.replaceAll('/', '_')].some((one) => present.has(comparable(pattern.split('{}').join(one))));
  const seen = { named: 0, absent: 0, isLocked: false, admitted: new Set<string>() };
  const take = (entry: unknown): void => {
    for (const { field, files: patterns } of names)
      for (const value of valuesOf(entry, field)) {
        seen.named += 1;
        if (!patterns.some((pattern) => isPresent(pattern, value))) seen.absent += 1;
      }
    for (const { field, is, text } of admits)
      if (valuesOf(entry, field).some((value) => is.test(value))) seen.admitted.add(text);
    seen.isLocked ||= locksParts !== undefined && valuesOf(entry, locksParts).includes('true');
  };
  const isWhole = await readManifest(join(await files.onDisk([root + file]), root + file), take, signal);
  const findings = [...seen.admitted].map((text): Finding => ({ outcome: 'warn', text }));
  const named = `${file} lists ${countOf(seen.named, 'file', 'files')}`;
  if (!isWhole) findings.push(failed('damaged', `${file} is truncated or corrupt.`));
  else if (seen.absent > 0)
    findings.push(failed('missing', `${named}; ${countOf(seen.absent, 'is', 'are')} missing or empty.`));
  else if (seen.named > 0) findings.push({ outcome: 'pass', text: `${named}; none are missing.` });
  return { findings, isLocked: seen.isLocked };
}

// Parses manifests. JSON arrays are streamed entry by entry, because a manifest can contain an entire database.

const MAX_YAML_BYTES = 1024 * 1024;
const MAX_ENTRY_CHARACTERS = 64 * 1024 * 1024;

const BLANKS = ' \t\r\n\ufeff';
type ParserState = 'start' | 'before-entry' | 'after-entry' | 'end';
/** Tokens allowed between entries. Any other character may be the remainder of a corrupt entry. */
const STATE_TRANSITIONS: Record<ParserState, Partial<Record<string, ParserState>>> = {
  start: { '{': 'end', '[': 'before-entry' },
  'before-entry': { '{': 'after-entry' },
  'after-entry': { ',': 'before-entry', ']': 'end' },
  end: {},
};

/** Returns false if the manifest could not be parsed to the end. */
export async function readManifest(
  path: string,
  onEntry: (entry: unknown) => void,
  signal: AbortSignal,
): Promise<boolean> {
  if (!path.endsWith('.yml')) return readJsonEntries(path, onEntry, signal);
  if (statSync(path).size > MAX_YAML_BYTES) throw tooLarge(path, MAX_YAML_BYTES);
  const entry = attempt((): unknown => parseYaml(readFileSync(path, 'utf8'), { logLevel: 'error' }));
  onEntry(entry);
  return typeof entry === 'object' && entry !== null;
}

/** Accepts a single object or an array of objects. */
async function readJsonEntries(path: string, onEntry: (entry: unknown) => void, signal: AbortSignal): Promise<boolean> {
  let entry = '';
  let objects = 0;
  let place: ParserState | undefined = 'start';
  let isInText = false;
  let isEscaped = false;
  for await (const piece of createReadStream(path, { encoding: 'utf8', signal })) {
    const text = String(piece);
    let start = 0;
    for (let at = 0; at < text.length; at += 1) {
      const character = text.charAt(at);
      if (objects === 0 && !BLANKS.includes(character)) place = STATE_TRANSITIONS[place][character];
      if (place === undefined) return false;
      if (isEscaped) isEscaped = false;
      else if (character === '"') isInText = !isInText;
      else if (isInText) isEscaped = character === '\\';
      else if (character === '{' && ++objects === 1) start = at;
      else if (character === '}' && --objects === 0) {
        const whole = entry + text.slice(start, at + 1);
        const value = attempt((): unknown => JSON.parse(whole));
        if (value === null) return false;
        onEntry(value);
        entry = '';
      }
    }
    if (objects > 0) entry += text.slice(start);
    if (entry.length > MAX_ENTRY_CHARACTERS) throw tooLarge(path, MAX_ENTRY_CHARACTERS);
  }
  return place === 'end' && objects === 0;
}

function tooLarge(path: string, limit: number): InconclusiveError {
  return new InconclusiveError(
    'too-large',
    `${basename(path)} has an entry of more than ${formatBytes(limit)}, so the backup was not compared with it. Test the backup with the application's own restore.`,
  );
}

/** @param field dotted path that also traverses arrays */
function valuesOf(entry: unknown, field: string): string[] {
  const step = (values: unknown[], key: string): unknown[] =>
    values.flatMap((value): unknown => (typeof value === 'object' && value !== null ? Reflect.get(value, key) : []));
  return field
    .split('.')
    .reduce(step, [entry])
    .flatMap((value) => (typeof value === 'string' || typeof value === 'boolean' ? String(value) : []));
}
