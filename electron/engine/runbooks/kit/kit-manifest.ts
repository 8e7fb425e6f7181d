/**
 * The kit manifest, `FOLDER/MANIFEST`, is a signed note in this format:
 *
 *     blackstart/kit/v1
 *     number 7
 *     date 2026-11-20T09:12:33Z
 *     made-with 0.1.0
 *     runbooks 12                     (version of runbooks/MANIFEST, or -)
 *     SHA256 SIZE MODIFIED KIND PATH  (one line per file, sorted by path; MODIFIED is Unix time in seconds)
 */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { KitKind, type KitFile, type KitSummary } from '../../../contract/kit.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { openNote, splitNote, type Verifier } from '../../base/signed-note/note.ts';
import { MANIFEST_FILE, requireSafePath, parseFileLines, readManifestNote } from '../format/manifest.ts';
import { KIT_PATHS } from './kit-layout.ts';
import { finishUpdate } from './kit-update.ts';

const HEADER = 'blackstart/kit/v1';
const HEADER_LINES = 5;
const NOT_A_KIT = 'Check the path. If you created this folder yourself, run: blackstart kit sign FOLDER';
export const MAX_KIT_FILES = 50_000;
const DATE = /^date (\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)$/u;

export interface KitManifest {
  number: number;
  made_at: string;
  made_with: string;
  runbooks: number | null;
  files: readonly KitFile[];
}

/** A manifest with a verified signature. */
export interface SignedKit extends KitManifest {
  /** SHA-256 of the signed text. */
  root: string;
  signers: { name: string; vkey: string }[];
  /** The complete signed note, as stored in the kit. */
  note: string;
}

/** Signing a kit again would certify its damage, and discard the evidence of who packed it. */
export const GET_INTACT_KIT = 'Use another copy of the kit, or pack it again on the laptop that made it.';

export function refuseKit(message: string, hint = GET_INTACT_KIT): never {
  throw new EngineError('refused', message, { hint });
}

/** Without a manifest, these files are from a first pack that was interrupted. */
export function refuseIncompleteKit(folder: string): void {
  if ([KIT_PATHS.incomplete, KIT_PATHS.update].some((name) => existsSync(join(folder, name))))
    refuseKit(
      `The kit in ${folder} is incomplete, because packing it was interrupted.`,
      'On the laptop that packed it, run: blackstart kit pack FOLDER',
    );
}

export function formatKitManifest({ number, made_at, made_with, runbooks, files }: KitManifest): string {
  const lines = files.map(
    ({ sha256, size, modified, kind, path }) => `${sha256} ${size} ${modified} ${kind} ${path}\n`,
  );
  return `${HEADER}\nnumber ${number}\ndate ${made_at}\nmade-with ${made_with}\nrunbooks ${runbooks ?? '-'}\n${lines.join('')}`;
}

/** @throws EngineError `refused` unless the manifest is in canonical form. */
export function parseKitManifest(text: string): KitManifest {
  return {
    ...parseKitHeader(text),
    files: parseFileLines(text.split('\n').slice(HEADER_LINES), MAX_KIT_FILES, parseLine),
  };
}

/** @throws EngineError `refused` if the lines before the list of files are invalid. */
export function parseKitHeader(text: string): Omit<KitManifest, 'files'> {
  const [header, numberLine = '', dateLine = '', withLine = '', runbooksLine = ''] = text.split('\n', HEADER_LINES);
  const number = /^number ([1-9]\d{0,8})$/u.exec(numberLine)?.[1];
  const made_at = DATE.exec(dateLine)?.[1];
  const made_with = /^made-with (\S{1,64})$/u.exec(withLine)?.[1];
  const runbooks = /^runbooks (-|[1-9]\d{0,14})$/u.exec(runbooksLine)?.[1];
  if (header === 'blackstart/runbooks/v1')
    throw new EngineError('refused', 'This folder contains signed runbooks, but it is not a kit.', {
      reason: 'not-a-kit',
      hint: NOT_A_KIT,
    });
  if (header !== HEADER) refuseKit(`The manifest does not start with "${HEADER}".`, NOT_A_KIT);
  if (
    number === undefined ||
    made_at === undefined ||
    Number.isNaN(Date.parse(made_at)) ||
    made_with === undefined ||
    runbooks === undefined
  )
    refuseKit('The manifest header has a missing or invalid number, date or version.');
  return { number: Number(number), made_at, made_with, runbooks: runbooks === '-' ? null : Number(runbooks) };
}

function parseLine(line: string): KitFile {
  const [, sha256 = '', size = '', modified = '', word = '', path = ''] =
    /^([0-9a-f]{64}) (0|[1-9]\d{0,14}) (0|[1-9]\d{0,11}) ([a-z]+) (.+)$/u.exec(line) ?? [];
  const kind = KitKind.safeParse(word);
  if (!kind.success)
    refuseKit(`The manifest line "${line.slice(0, 80)}" is invalid. Expected "sha256 size modified kind path".`);
  requireSafePath(path);
  return { sha256, size: Number(size), modified: Number(modified), kind: kind.data, path };
}

/**
 * First finishes an update that was interrupted after its switch.
 * @throws EngineError `not-found` if the folder or manifest is missing, or `refused` if the manifest is not valid text.
 */
export function readKitManifestNote(folder: string): string {
  if (!isFolder(folder))
    throw new EngineError('not-found', `${folder} is not a folder.`, {
      hint: 'Specify the kit folder, and check that its disk is mounted.',
    });
  finishUpdate(folder);
  const note = readManifestNote(folder);
  if (note !== null) return note;
  refuseIncompleteKit(folder);
  throw new EngineError('not-found', `${folder} is not signed: it has no ${MANIFEST_FILE}.`, {
    reason: 'not-signed',
    hint: NOT_A_KIT,
  });
}

/** @throws EngineError `refused` for an unknown key, a bad signature or an invalid manifest. */
export function openKitManifest(note: string, verifiers: readonly Verifier[]): SignedKit {
  const { text, signedBy } = openNote(note, verifiers);
  const signers = signedBy.flatMap(
    ({ name, keyId }) => verifiers.find((verifier) => verifier.name === name && verifier.keyId === keyId) ?? [],
  );
  return {
    ...parseKitManifest(text),
    root: hash('sha256', text),
    signers: signers.map(({ name, vkey }) => ({ name, vkey })),
    note,
  };
}

/** Returns the number in an existing manifest without verifying its signature, or null if there is no manifest. */
export function existingKitNumber(folder: string): number | null {
  finishUpdate(folder);
  const note = readManifestNote(folder);
  return note === null ? null : parseKitManifest(splitNote(note).text).number;
}

/** Identifies the kit in a folder, without verifying its signature. */
export const readKitRoot = (folder: string): string => hash('sha256', splitNote(readKitManifestNote(folder)).text);

export function summariseKit({ number, made_at, made_with, runbooks, files, root, signers }: SignedKit): KitSummary {
  return {
    number,
    made_at,
    made_with,
    runbooks,
    root,
    signers: signers.map(({ name }) => name),
    files: files.length,
    bytes: files.reduce((sum, { size }) => sum + size, 0),
  };
}

const FOLDERS: Readonly<Record<string, KitKind>> = {
  toolbox: 'tool',
  backups: 'backup',
  images: 'image',
  contacts: 'contacts',
  manifests: 'manifest',
};

/**
 * Programs must be in the top-level `toolbox/` or `tools/`. Other kinds are detected from any parent folder or from
 * the file name.
 */
export function kitKindOf(path: string): KitKind {
  const parts = path.split('/');
  const name = parts.pop() ?? '';
  if (parts[0] === 'toolbox' || parts[0] === 'tools') return 'tool';
  if (name.endsWith('.runbook.md')) return 'runbook';
  if (name === 'contacts.yaml') return 'contacts';
  return parts.flatMap((part) => (part === 'toolbox' ? [] : (FOLDERS[part] ?? [])))[0] ?? 'file';
}
