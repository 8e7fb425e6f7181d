/**
 * Imports a signed recovery kit from a USB drive into the data folder. The previous kit stays active until every copied
 * file has been verified against the manifest, and is then replaced with a single rename. A file that does not match is
 * left out, because the drive may be all that is left.
 */
import { KIT_STAGES } from '../../../contract/kit.ts';
import { existsSync, mkdirSync } from 'node:fs';
import { mkdir, open, rm, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitFile, KitImportProgress } from '../../../contract/kit.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import {
  toDiskError,
  syncFolder,
  createPrivateFolder,
  withDiskErrors,
  writeFileDurably,
} from '../../base/files/durable-file.ts';
import type { EventData, Journal, NewEvent } from '../../audit-log/journal/journal.ts';
import type { Verifier } from '../../base/signed-note/note.ts';
import { MANIFEST_FILE } from '../format/manifest.ts';
import {
  KIT_IMPORT_FAILED,
  KIT_IMPORTED,
  KIT_IMPORTING,
  readKitState,
  type KitDamage,
  type KitImport,
} from './kit-state.ts';
import { compareWithList, type DamagedFile, findDamage } from './kit-files.ts';
import {
  GET_INTACT_KIT,
  openKitManifest,
  readKitManifestNote,
  refuseKit,
  type KitManifest,
  type SignedKit,
} from './kit-manifest.ts';
import { kitRoot, kitsFolder, leftoverKits, activateKit, newKitName, removeKit } from '../../base/files/kit-folder.ts';
import { KIT_PATHS, plainDataPath, plainLayerPath, staysOnDrive } from './kit-layout.ts';

/** Disk space kept free for the journal. */
const RESERVE_BYTES = 32 * 1024 * 1024;
/** Per-file overhead for block rounding and the directory entry. */
const FILE_BYTES = 4096;
const PROGRESS_MS = 100;

export interface KitImportHost {
  journal: Journal;
  dataDir: string;
  clock: Clock;
  /** Gets the folder of the verified copy. If it throws, the previous kit stays active. */
  beforeActivation?: (kit: string, signal: AbortSignal | undefined) => Promise<void>;
  afterImport?: () => void;
  /** Says what the lack of these files affects, as sentences. `kit` is the folder with the others. */
  describeDamage?: (kit: string, paths: readonly string[]) => string[];
}

export interface KitImportRequest {
  folder: string;
  /** Name of the user, for the audit log. */
  by: string;
  verifiers: readonly Verifier[];
  /** The reason for downgrading. An older kit is rejected without it, and so is the loss of an intact file. */
  older?: string | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((progress: KitImportProgress) => void) | undefined;
}

/**
 * The previous kit stays active if this throws.
 * @throws EngineError `not-found` if there is no kit, `refused` if it is invalid, `disk` if a disk is full or fails, or
 * `bad` if the import was cancelled.
 */
export async function importKit(place: KitImportHost, request: KitImportRequest): Promise<void> {
  const { journal, dataDir } = place;
  const { folder, verifiers, older } = request;
  const by = request.by.trim();
  if (by === '')
    throw new EngineError('usage', 'Your name is required.', {
      hint: 'Provide your name. It is recorded in the audit log.',
    });
  const kit = openKitManifest(readKitManifestNote(folder), verifiers);
  const { inPlace } = readKitState(journal);
  const tooOld = olderKitReason(kit, inPlace);
  if (tooOld !== null && (older ?? '').trim() === '')
    refuseKit(tooOld, 'Get the latest kit. To import this one anyway, add --allow-older REASON --by NAME.');
  const incomplete = await compareWithList(folder, kit.files);
  refuseLoss(dataDir, request, incomplete);
  requireRoom(dataDir, kit);
  const name = newKitName(kit);
  const manifest = journal.blobs.put(Buffer.from(kit.note));
  record(journal, KIT_IMPORTING, {
    name,
    number: kit.number,
    root: kit.root,
    signers: kit.signers,
    manifest: { ...manifest },
    by,
    from: folder,
    older_because: tooOld === null ? null : (older ?? '').trim(),
  });
  const damaged = await installKit(place, request, { kit, name, incomplete });
  record(journal, KIT_IMPORTED, {
    name,
    root: kit.root,
    ...(damaged.length > 0 && { damage: storeDamage(place, damaged) }),
  });
  for (const left of leftoverKits(dataDir)) removeKit(dataDir, left);
  place.afterImport?.();
}

/** Snapshots and baselines are added to this laptop's own. Any other file would take the place of one that works. */
function refuseLoss(dataDir: string, { older = '' }: KitImportRequest, damaged: readonly DamagedFile[]): void {
  const isAdded = (path: string): boolean =>
    [KIT_PATHS.snapshots, KIT_PATHS.baselines].some((one) => path.startsWith(`${one}/`));
  const lost = damaged.find(({ path }) => !isAdded(path) && existsSync(join(kitRoot(dataDir), path)));
  if (lost !== undefined && older.trim() === '')
    refuseKit(
      `${lost.why} The installed kit has this file, so it was not replaced.`,
      `${GET_INTACT_KIT} To import the intact files anyway, run "blackstart kit import" with --allow-older REASON --by NAME.`,
    );
}

function storeDamage({ journal, dataDir, describeDamage }: KitImportHost, damaged: readonly DamagedFile[]): KitDamage {
  const paths = damaged.map(({ path }) => path);
  const effects = describeDamage?.(kitRoot(dataDir), paths) ?? damaged.map(({ why }) => why);
  return {
    effects: { ...journal.blobs.put(Buffer.from(effects.join(' '))) },
    runbooks: paths.filter((path) => path.startsWith('runbooks/')),
  };
}

function record(journal: Journal, type: NewEvent['type'], data: EventData): void {
  journal.append({ type, run: null, actor: 'engine', data });
}

/**
 * Returns why importing this kit counts as a downgrade, or null if it is newer than or identical to the installed kit.
 */
export function olderKitReason(
  { number, root }: Pick<SignedKit, 'number' | 'root'>,
  inPlace: Pick<KitImport, 'number' | 'root' | 'at'> | null,
): string | null {
  if (inPlace === null || number > inPlace.number || root === inPlace.root) return null;
  const since = `kit ${inPlace.number} was imported on ${inPlace.at.slice(0, 10)}`;
  return number < inPlace.number
    ? `Kit ${number} is older than the installed kit: ${since}.`
    : `This kit has the same number (${number}) as the installed kit, but different contents: ${since}.`;
}

/** The backups that stay on the drive are authenticated when they are read. */
const filesToImport = (files: readonly KitFile[]): KitFile[] => files.filter(({ path }) => !staysOnDrive(path));

export function freeSpaceFor({ files }: Pick<KitManifest, 'files'>, dataDir: string): { needed: number; free: number } {
  // New snapshots are also copied next to this laptop's own, and the runbooks' backups are decrypted.
  const again = files.filter(
    ({ path }) =>
      plainDataPath(path) !== null ||
      (path.startsWith(`${KIT_PATHS.snapshots}/`) && !existsSync(join(dataDir, plainLayerPath(path) ?? path))),
  );
  return {
    needed: [...filesToImport(files), ...again].reduce((sum, { size }) => sum + size + FILE_BYTES, RESERVE_BYTES),
    free: freeBytes(dataDir),
  };
}

function requireRoom(dataDir: string, kit: KitManifest): void {
  const { needed, free } = freeSpaceFor(kit, dataDir);
  if (free < needed)
    throw new EngineError(
      'disk',
      `The kit requires ${formatBytes(needed)} of disk space on this laptop, but only ${formatBytes(free)} is available.`,
      {
        hint: `Free up space on the disk that contains ${dataDir}. Both the old and the new kit must fit until the import has finished.`,
      },
    );
}

/**
 * Creating the symlink is the commit point. Until then, the import can be abandoned.
 * @returns The files that were left out.
 */
async function installKit(
  { journal, dataDir, clock, beforeActivation }: KitImportHost,
  request: KitImportRequest,
  { kit, name, incomplete }: { kit: SignedKit; name: string; incomplete: readonly DamagedFile[] },
): Promise<DamagedFile[]> {
  const root = join(kitsFolder(dataDir), name);
  const skipped = new Set(incomplete.map(({ path }) => path));
  const files = filesToImport(kit.files).filter(({ path }) => !skipped.has(path));
  try {
    withDiskErrors('creating the kit folder', () => {
      createPrivateFolder(kitsFolder(dataDir));
      mkdirSync(root, { mode: 0o755 });
    });
    const onBytes = createProgressReporter(clock, { files }, request.onProgress, 'copy');
    const corrupt = await copyFiles(request, files, root, onBytes);
    refuseLoss(dataDir, request, corrupt);
    await compareWithList(request.folder, kit.files);
    await beforeActivation?.(root, request.signal);
    withDiskErrors('activating the kit', () => {
      writeFileDurably(join(root, MANIFEST_FILE), kit.note, 0o644);
      syncFolders(root, files);
      activateKit(dataDir, name);
    });
    return [...incomplete, ...corrupt];
  } catch (thrown) {
    removeKit(dataDir, name);
    const fault = toDiskError(thrown, 'copying the kit');
    const recordFailure = () =>
      record(journal, KIT_IMPORT_FAILED, { name, root: kit.root, reason: errorMessage(fault) });
    // This can also fail if the disk is full. The next start then reports the import as interrupted.
    if (fault instanceof EngineError && fault.code === 'disk') attempt(recordFailure);
    else recordFailure();
    throw fault;
  }
}

/** Returns the files that do not match the manifest. */
async function copyFiles(
  { folder, signal }: KitImportRequest,
  files: readonly KitFile[],
  root: string,
  onBytes: (path: string, bytes: number) => void,
): Promise<DamagedFile[]> {
  const damaged: DamagedFile[] = [];
  for (const file of files) {
    const path = join(root, ...file.path.split('/'));
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    const target = await open(path, 'wx', file.kind === 'tool' ? 0o755 : 0o644);
    try {
      const damage = await findDamage(folder, file, { signal, onBytes, take: (chunk) => writeAll(target, chunk) });
      if (damage !== null) damaged.push(damage);
      await target.utimes(file.modified, file.modified);
      await target.sync();
    } finally {
      await target.close();
    }
  }
  for (const { path } of damaged) await rm(join(root, path));
  return damaged;
}

async function writeAll(target: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let written = 0; written < bytes.length;)
    written += (await target.write(bytes, written, bytes.length - written, null)).bytesWritten;
}

/** Fsyncs the directories of all files, from the deepest up to the kit root. */
function syncFolders(root: string, files: readonly KitFile[]): void {
  const folders = new Set(
    files.flatMap(({ path }) =>
      path
        .split('/')
        .slice(0, -1)
        .map((_, index, parts) => parts.slice(0, index + 1).join('/')),
    ),
  );
  for (const folder of [...folders].sort((a, b) => b.length - a.length)) syncFolder(join(root, folder));
  syncFolder(root);
  syncFolder(dirname(root));
}

const RATE_SAMPLE_BYTES = 32 * 2 ** 20;

/** Reports progress at most every 100 ms, and on completion. */
export function createProgressReporter(
  clock: Pick<Clock, 'uptime'>,
  { files }: { files: readonly { size: number }[] },
  onProgress: KitImportRequest['onProgress'],
  stage: keyof typeof KIT_STAGES,
): (path: string, bytes: number) => void {
  const total = files.reduce((sum, { size }) => sum + size, 0);
  const began = clock.uptime();
  let done = 0;
  let reportedAt = began - PROGRESS_MS;
  return (_path, bytes) => {
    done += bytes;
    const now = clock.uptime();
    if (now - reportedAt < PROGRESS_MS && done < total) return;
    reportedAt = now;
    const passed = (now - began) / 1000;
    // The first small files say nothing about the rate.
    const isRateKnown = passed >= 1 && done >= Math.min(total / 10, RATE_SAMPLE_BYTES);
    onProgress?.({
      doing: KIT_STAGES[stage],
      done,
      total,
      eta_s: isRateKnown ? Math.round((passed / done) * (total - done)) : null,
    });
  };
}
