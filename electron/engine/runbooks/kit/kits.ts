/** Manages the kits in a data folder: shows the installed kit, previews an import and performs it. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EngineError, toEnvelope } from '../../../contract/errors.ts';
import type { KitFile, InstalledKit, KitImportPlan, KitSummary } from '../../../contract/kit.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { parseVerifier, splitNote, type Verifier } from '../../base/signed-note/note.ts';
import { listRunbooks, type LibraryOptions } from '../format/library.ts';
import { readKitState, type KitImport } from './kit-state.ts';
import { importKit, olderKitReason, freeSpaceFor, type KitImportHost, type KitImportRequest } from './import-kit.ts';
import { installedKitImport, kitProblem, openInstalledKit, runbooksOfSignedKit } from './judge-kit.ts';
import { compareWithList, findDamage } from './kit-files.ts';
import {
  type SignedKit,
  existingKitNumber,
  GET_INTACT_KIT,
  openKitManifest,
  parseKitManifest,
  readKitManifestNote,
  summariseKit,
  type KitManifest,
} from './kit-manifest.ts';
import { signKit, type SignKitRequest } from './sign-kit.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { compareKits, findRemovedFiles, findMissingItems, type MissingItemSources } from './missing-items.ts';
import { withoutHiddenExamples } from '../format/examples.ts';
import { highestKitNumber, KIT_PACKING, readLastPacked } from './kit-events.ts';
import { readManifestNote } from '../format/manifest.ts';

export interface InstalledKitSources extends Omit<MissingItemSources, 'root' | 'runbooks' | 'files'> {
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  verifiers: readonly Verifier[];
}

/** Returns the installed kit with its missing items, or null if no kit has been imported. */
export function viewInstalledKit(facts: InstalledKitSources, runbooks: readonly Runbook[]): InstalledKit | null {
  const { journal, dataDir } = facts;
  const state = readKitState(journal);
  const entry = installedKitImport(dataDir, state);
  if (entry === null) return null;
  const list = listOf(entry, journal);
  const former = entry === state.open ? state.inPlace : state.former;
  const gone = former === null ? [] : findRemovedFiles(listOf(former, journal).files, list.files);
  return {
    sheet: recordedSheet(entry, list),
    imported_at: entry.at,
    by: entry.by,
    from: entry.from,
    older_because: entry.older_because,
    problem: problemOf(facts, entry),
    lacks: findMissingItems({ ...facts, runbooks, root: kitRoot(dataDir), files: [...list.files, ...gone] }),
    gone,
  };
}

function problemOf({ journal, dataDir, verifiers }: InstalledKitSources, entry: KitImport): string | null {
  try {
    const kit = openInstalledKit(dataDir, entry, verifiers);
    if (entry.damage === undefined) return kitProblem(dataDir, kit);
    const effects = readBlobText(journal.blobs, entry.damage.effects.sha256) ?? '';
    return `Kit ${kit.number} is damaged, so only the files that match its signed manifest were imported. ${effects} ${GET_INTACT_KIT}`;
  } catch (thrown) {
    return toEnvelope(thrown).message;
  }
}

/** Returns the manifest stored in the audit log, which is available even if the kit is gone. */
function listOf({ manifest }: KitImport, { blobs }: Pick<JournalReader, 'blobs'>): KitManifest {
  return parseKitManifest(splitNote(Buffer.from(blobs.read(manifest.sha256)).toString('utf8')).text);
}

function recordedSheet({ root, signers }: KitImport, list: KitManifest): KitSummary {
  return summariseKit({ ...list, root, signers, note: '' });
}

async function listDamagedRunbooks(folder: string, { files }: SignedKit): Promise<string[]> {
  const damaged = new Set((await compareWithList(folder, files)).map(({ path }) => path));
  for (const file of files.filter(({ path }) => path.startsWith('runbooks/') && !damaged.has(path)))
    if ((await findDamage(folder, file, {})) !== null) damaged.add(file.path);
  return [...damaged];
}

/**
 * Previews an import. Reads the manifest and the runbooks, and only checks that the other files exist.
 * @throws EngineError The same errors as `importKit` before copying. An older kit and insufficient space are reported
 * in the plan instead.
 */
export async function planKit(
  facts: InstalledKitSources,
  folder: string,
  runbookDirs: readonly string[],
  options: LibraryOptions,
): Promise<KitImportPlan> {
  const { journal, dataDir, verifiers } = facts;
  const kit = openKitManifest(readKitManifestNote(folder), verifiers);
  const damaged = await listDamagedRunbooks(folder, kit);
  const { inPlace } = readKitState(journal);
  const former: readonly KitFile[] = inPlace === null ? [] : listOf(inPlace, journal).files;
  const own = join(folder, 'runbooks');
  const entries = listRunbooks(runbookDirs, {
    ...options,
    kit: existsSync(own) ? { folder: own, judged: runbooksOfSignedKit(own, kit, damaged) } : null,
  });
  return {
    sheet: summariseKit(kit),
    in_place: inPlace === null ? null : recordedSheet(inPlace, listOf(inPlace, journal)),
    older: olderKitReason(kit, inPlace),
    changes: compareKits(former, kit.files),
    lacks: findMissingItems({
      ...facts,
      runbooks: withoutHiddenExamples(dataDir, entries).flatMap(({ runbook }) => runbook ?? []),
      root: folder,
      files: [...kit.files, ...former],
    }),
    gone: findRemovedFiles(former, kit.files),
    room: freeSpaceFor(kit, dataDir),
  };
}

/** Returns a number higher than those of the folder, the installed kit and every kit packed on this laptop. */
export function nextKitNumber(journal: InstalledKitSources['journal'], folder: string): number {
  const installed = readKitState(journal).inPlace?.number ?? 0;
  return Math.max(existingKitNumber(folder) ?? 0, installed, highestKitNumber(journal, KIT_PACKING)) + 1;
}

/** Packing takes the next number. A script that then signs with `--number` expects that number to be free. */
export function isSignedByPack(journal: InstalledKitSources['journal'], folder: string): boolean {
  const note = readManifestNote(folder);
  return note !== null && hash('sha256', splitNote(note).text) === readLastPacked(journal)?.root;
}

type SignOptions = Pick<SignKitRequest, 'signal' | 'acceptsChanges' | 'onChanges'> & { number?: number | undefined };

export interface KitManager {
  /** @param trust Additional verifier keys that the user has chosen to trust. */
  plan(folder: string, trust?: readonly string[]): Promise<KitImportPlan>;
  /** @throws EngineError The same errors as `importKit`, or `refused` if another import is in progress. */
  import(
    request: Omit<KitImportRequest, 'verifiers'> & { trust?: readonly string[] | undefined },
  ): Promise<InstalledKit>;
  /**
   * Signs with the device key and the next kit number.
   * @throws EngineError The same errors as `signKit`, or `waiting` if the key is locked.
   */
  sign(folder: string, by: string, options?: SignOptions): Promise<SignedKit>;
}

export interface KitsDeps extends InstalledKitSources, KitImportHost {
  journal: KitImportHost['journal'];
  runbookDirs: readonly string[];
  library(): LibraryOptions;
  /** Returns the available runbooks, including those in the installed kit. */
  runbooks(): Runbook[];
}

export function createKitManager(deps: KitsDeps): KitManager {
  let busy = false;
  const withTrust = (trust: readonly string[] = []): Verifier[] => [
    ...deps.verifiers,
    ...trust.map((vkey) => parseVerifier(vkey)),
  ];
  return {
    plan: async (folder, trust) =>
      planKit({ ...deps, verifiers: withTrust(trust) }, resolve(folder), deps.runbookDirs, deps.library()),
    sign: async (folder, by, { number = nextKitNumber(deps.journal, folder), ...watch } = {}) => {
      const { journal, clock } = deps;
      const signer = journal.deviceSigner();
      journal.append({ type: 'kit.signing', run: null, actor: 'engine', data: { folder, number, by } });
      const mayKeepNumber = isSignedByPack(journal, folder);
      const signed = await signKit(folder, { ...watch, signer, number, mayKeepNumber, now: clock.now() });
      journal.append({ type: 'kit.signed', run: null, actor: 'engine', data: { folder, number } });
      return signed;
    },
    import: async ({ trust, ...request }) => {
      if (busy)
        throw new EngineError('refused', 'Another kit import is in progress.', {
          hint: 'Wait for it to finish, or cancel it.',
        });
      busy = true;
      try {
        await importKit(deps, { ...request, folder: resolve(request.folder), verifiers: withTrust(trust) });
      } finally {
        busy = false;
      }
      const placed = viewInstalledKit(deps, deps.runbooks());
      if (placed === null) throw new EngineError('internal', 'The import did not finish: the kit is not available.');
      return placed;
    },
  };
}
