/** Verifies that the installed kit is the one that was imported, and checks the signature status of its runbooks. */
import { hash } from 'node:crypto';
import { existsSync, lstatSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError, toEnvelope } from '../../../contract/errors.ts';
import type { KitFile } from '../../../contract/kit.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { type Verifier, parseVerifier } from '../../base/signed-note/note.ts';
import { listFilesBelow, readRegularFile, type RunbookSignatures } from '../format/manifest.ts';
import type { KitImport, KitState } from './kit-state.ts';
import { openKitManifest, readKitManifestNote, refuseKit, type SignedKit } from './kit-manifest.ts';
import { KIT_PATHS, plainDataPath, staysOnDrive } from './kit-layout.ts';
import { kitRoot, activeKitName } from '../../base/files/kit-folder.ts';

const RUNBOOKS = 'runbooks';

/**
 * Returns the journal entry for the kit that the symlink points to. Between the rename and its journal event, this is
 * the pending import.
 */
export function installedKitImport(dataDir: string, { inPlace, open }: KitState): KitImport | null {
  const linked = activeKitName(dataDir);
  return open !== null && open.name === linked ? open : inPlace;
}

/** @throws EngineError `refused` or `not-found` if the installed kit is invalid or missing. */
export function openInstalledKit(dataDir: string, entry: KitImport, verifiers: readonly Verifier[]): SignedKit {
  const linked = activeKitName(dataDir);
  if (linked === null)
    throw new EngineError('not-found', `Kit ${entry.number} is missing from the data folder.`, {
      hint: 'Import the kit again.',
    });
  const kit = openKitManifest(readKitManifestNote(kitRoot(dataDir)), allKeys(verifiers, entry));
  if (kit.root !== entry.root)
    refuseKit(
      `The kit in the data folder was replaced. Expected kit ${entry.number}, but found kit ${kit.number}.`,
      'Import the latest kit again.',
    );
  return kit;
}

/** Includes the signing keys that were trusted at import time, which are stored in the audit log. */
function allKeys(verifiers: readonly Verifier[], { signers }: KitImport): Verifier[] {
  const known = new Set(verifiers.map(({ vkey }) => vkey));
  return [...verifiers, ...signers.filter(({ vkey }) => !known.has(vkey)).map(({ vkey }) => parseVerifier(vkey))];
}

/** Returns the folder and signature status of the kit's runbooks, or null if there is no kit or it has no runbooks. */
export function judgeKitRunbooks(
  dataDir: string,
  state: KitState,
  verifiers: readonly Verifier[],
): { folder: string; judged: RunbookSignatures; importedAt?: string } | null {
  const folder = join(kitRoot(dataDir), RUNBOOKS);
  const entry = installedKitImport(dataDir, state);
  if (entry === null || !existsSync(folder)) return null;
  try {
    const judged = runbooksOfSignedKit(folder, openInstalledKit(dataDir, entry, verifiers), entry.damage?.runbooks);
    return { folder, judged, importedAt: entry.at };
  } catch (thrown) {
    return {
      folder,
      judged: { signature: { state: 'altered', signers: [], reason: toEnvelope(thrown).message }, files: null },
    };
  }
}

/**
 * Reads the runbooks listed in a signed kit.
 * @param damaged The paths in the kit that an import leaves out.
 * @throws EngineError `refused` if a runbook was modified after it was signed.
 */
export function runbooksOfSignedKit(
  folder: string,
  kit: SignedKit,
  damaged: readonly string[] = [],
): RunbookSignatures {
  // They were verified before they were decrypted.
  const decrypted = kit.files.flatMap(({ path }) => plainDataPath(path) ?? []);
  const files = readRunbookFiles(folder, kit, new Set([...damaged, ...decrypted]));
  addNamedFiles(folder, files);
  return { signature: { state: 'signed', signers: kit.signers.map(({ name }) => name), version: kit.number }, files };
}

const NamedFiles = z.record(z.string(), z.string()).catch({});
const belowRunbooks = (path: string): string => path.slice(RUNBOOKS.length + 1);

/** A step may run such a file, so it must stay as it was signed. The other decrypted files are data. */
function addNamedFiles(folder: string, files: Map<string, Uint8Array>): void {
  const list = Buffer.from(files.get(belowRunbooks(KIT_PATHS.namedFiles)) ?? []);
  for (const [path, sha256] of Object.entries(NamedFiles.parse(parseJson(list.toString())))) {
    const file = join(folder, belowRunbooks(path));
    if (!existsSync(file)) continue;
    files.set(belowRunbooks(path), readSignedFile(file, { path, sha256 }));
  }
}

function readSignedFile(file: string, { path, sha256 }: Pick<KitFile, 'path' | 'sha256'>): Uint8Array {
  const bytes = readRegularFile(file, path);
  if (hash('sha256', bytes) !== sha256)
    refuseKit(`${path} was modified after it was signed.`, 'Import the kit again from an unmodified copy.');
  return bytes;
}

function readRunbookFiles(folder: string, kit: SignedKit, skipped: ReadonlySet<string>): Map<string, Uint8Array> {
  const listed = new Map(
    kit.files
      .filter(({ path }) => path.startsWith(`${RUNBOOKS}/`) && !skipped.has(path))
      .map((file) => [belowRunbooks(file.path), file]),
  );
  const files = new Map<string, Uint8Array>();
  for (const path of listFilesBelow(folder, '', 0)) {
    if (skipped.has(`${RUNBOOKS}/${path}`)) continue;
    const file = listed.get(path);
    if (file === undefined) refuseKit(`${RUNBOOKS}/${path} is not in the kit's manifest.`, 'Import the kit again.');
    files.set(path, readSignedFile(join(folder, path), file));
  }
  const gone = [...listed.keys()].find((path) => !files.has(path));
  if (gone !== undefined) refuseKit(`${RUNBOOKS}/${gone} is missing from the kit.`, 'Import the kit again.');
  return files;
}

/**
 * Checks the installed kit's file names and sizes against its manifest, and returns the problem or null. Digests are
 * checked by `kit verify`.
 */
export function kitProblem(dataDir: string, kit: SignedKit): string | null {
  for (const { path, size } of kit.files) {
    if (staysOnDrive(path)) continue;
    const state = lstatSync(join(kitRoot(dataDir), path), { throwIfNoEntry: false });
    if (state === undefined) return `${path} is missing from the installed kit.`;
    if (!state.isFile() || state.size !== size) return `${path} was modified after the kit was imported.`;
  }
  return null;
}
