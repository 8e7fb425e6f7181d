/** Compares the files of an audit pack with its signed manifest. The browser page and the command line both use it. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { PackProblem } from '../contract/audit-pack.ts';
import { MANIFEST_PATH, PACK_LIMITS, parseManifest, type ListedFile } from './manifest.ts';
import { readExactly, readSmallFile, type PackSource, type SourceFile } from './pack-source.ts';
import { readZip } from './read-zip.ts';
import { openSelfSignedNote, toLatin1 } from './signed-note.ts';
import { rejected, type Inspection } from './verdict.ts';

const FILE_PROBLEMS = {
  'file.changed': 'was changed',
  'file.missing': 'is missing',
  'file.added': 'was added',
  'file.duplicate': 'occurs more than once',
  'file.unreadable': 'is corrupt or cannot be read',
} as const;

function fileProblem(kind: keyof typeof FILE_PROBLEMS, path: string): PackProblem {
  return { kind, path, message: `${path} ${FILE_PROBLEMS[kind]}.` };
}

function rejectPack(kind: PackProblem['kind'], path: string | null, message: string): Inspection {
  return rejected('audit pack', { kind, path, message });
}

export async function inspectZip(zip: Blob): Promise<Inspection> {
  const source = await readZip(zip);
  return source === null
    ? rejectPack('pack.unreadable', null, 'The zip is truncated or corrupt. Ask the sender for a new copy.')
    : inspectPack(source);
}

/** The pack may be inside folders, because Explorer and Finder add one when they compress it again. */
export async function inspectPack(source: PackSource): Promise<Inspection> {
  const [file] = source.files
    .filter(({ path }) => `/${path}`.endsWith(`/${MANIFEST_PATH}`))
    .sort((a, b) => a.path.length - b.path.length);
  if (file === undefined)
    return rejectPack('file.missing', MANIFEST_PATH, 'MANIFEST is missing. Select the complete audit pack.');
  const bytes = file.isRegular ? await readSmallFile(file, PACK_LIMITS.manifestBytes) : null;
  const note = bytes === null ? null : openSelfSignedNote(bytes);
  if (note === null)
    return rejectPack('signature.wrong', MANIFEST_PATH, 'MANIFEST was changed: its signature is not valid.');
  const manifest = parseManifest(note.text);
  if (manifest === null)
    return rejectPack(
      'pack.unreadable',
      MANIFEST_PATH,
      'MANIFEST does not describe an audit pack that this verifier can read. Ask the sender for their verifier.',
    );
  const { from, to, at, files } = manifest;
  const { problems, ignored } = await compareFiles(source.files, file, files);
  return {
    subject: 'audit pack',
    vkey: note.vkey,
    signed: { title: `Audit pack, ${from} to ${to}`, at, files: files.length },
    problems: problems.length > 0 ? problems : ((await source.findHiddenData?.()) ?? []),
    ignored,
  };
}

// Recognises the files that Windows and macOS add to a folder or zip. A name alone would be a place to hide a page.

const KIB = 1024;
const PAGE_OR_ZIP_ENTRY = /<(?:!doctype html|html|body|script)|PK\x03\x04/iu;
const ANY_TAG = /<[a-z][a-z0-9]*(?:[\s/][^>]*)?>/iu;

const SYSTEM_FILES = [
  { name: /^\.DS_Store$/u, start: /^\0\0\0\x01Bud1/u, limit: 1024 * KIB },
  { name: /^Thumbs\.db$/iu, start: /^\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1/u, limit: 4096 * KIB },
  { name: /^desktop\.ini$/iu, start: /^(?:\xFF\xFE|\xEF\xBB\xBF)?[\s\0]*\[/u, limit: 4 * KIB },
  // An AppleDouble file keeps the extension of the file that it describes, so a browser would open it.
  { name: /^\._/u, start: /^\0\x05\x16\x07\0\x02\0\0/u, limit: 8 * KIB, forbidden: ANY_TAG },
];
/** Limits the work that a zip full of such files can cause. */
const MAX_SYSTEM_BYTES = 64 * 1024 * KIB;

async function isSystemFile(file: SourceFile): Promise<boolean> {
  const kind = SYSTEM_FILES.find(({ name }) => name.test(file.path.slice(file.path.lastIndexOf('/') + 1)));
  const bytes = kind === undefined || !file.isRegular ? null : await readSmallFile(file, kind.limit);
  if (kind === undefined || bytes === null) return false;
  const content = toLatin1(bytes);
  return kind.start.test(content) && !PAGE_OR_ZIP_ENTRY.test(content) && kind.forbidden?.test(content) !== true;
}

async function compareFiles(
  present: readonly SourceFile[],
  manifest: SourceFile,
  listed: readonly ListedFile[],
): Promise<Pick<Inspection, 'problems' | 'ignored'>> {
  const root = manifest.path.slice(0, -MANIFEST_PATH.length);
  const shown = (path: string): string => (path.startsWith(root) ? path.slice(root.length) : `/${path}`);
  const problems: PackProblem[] = [];
  const unlisted = new Map<string, SourceFile>();
  for (const file of present) {
    if (unlisted.has(file.path)) problems.push(fileProblem('file.duplicate', shown(file.path)));
    else unlisted.set(file.path, file);
  }
  unlisted.delete(manifest.path);
  for (const expected of listed) {
    const kind = await compareFile(unlisted.get(root + expected.path), expected);
    if (kind !== null) problems.push(fileProblem(kind, expected.path));
    unlisted.delete(root + expected.path);
  }
  const ignored: string[] = [];
  let budget = MAX_SYSTEM_BYTES;
  for (const [path, file] of unlisted) {
    if (budget > 0 && (await isSystemFile(file))) ignored.push(shown(path));
    else problems.push(fileProblem('file.added', shown(path)));
    budget -= Math.min(file.size, MAX_SYSTEM_BYTES / 16);
  }
  return { problems, ignored };
}

/** A file of another size is not read, so the manifest limits the work. */
async function compareFile(
  file: SourceFile | undefined,
  expected: ListedFile,
): Promise<keyof typeof FILE_PROBLEMS | null> {
  if (file === undefined) return 'file.missing';
  if (!file.isRegular || file.size !== expected.size) return 'file.changed';
  const digest = sha256.create();
  if (!(await readExactly(file, (chunk) => digest.update(chunk)))) return 'file.unreadable';
  return bytesToHex(digest.digest()) === expected.sha256 ? null : 'file.changed';
}
