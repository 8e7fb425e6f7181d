/** The runbooks available on this laptop, with their signatures verified against the trusted keys. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Runbook } from '../../../contract/runbook.ts';
import { listAddedEntries } from '../../runbooks/own-runbooks/added-entries.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import { judgeKitRunbooks } from '../../runbooks/kit/judge-kit.ts';
import {
  findRunbook,
  listRunbooks,
  runbooksIn,
  type LibraryEntry,
  type LibraryOptions,
} from '../../runbooks/format/library.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { readTrustedKeys } from './trusted-keys.ts';
import { withoutHiddenExamples } from '../../runbooks/format/examples.ts';

export interface RunbookLibrary {
  readonly dataDir: string;
  list(): LibraryEntry[];
  /** Returns the entries of `list` that parse successfully. */
  runbooks(): Runbook[];
  /** Like `list` and `runbooks`, but without hidden examples. These are the runbooks that must be kept ready. */
  readonly inUse: Pick<RunbookLibrary, 'list' | 'runbooks'>;
  /**
   * Finds a runbook by id or path.
   * @throws EngineError `not-found`, or `refused` with the first error if the runbook is invalid.
   */
  find(idOrPath: string): LibraryEntry & { runbook: Runbook };
  /** Returns all runbooks called directly or indirectly. Missing and invalid ones are skipped. */
  calledBy(runbook: Runbook): Runbook[];
  /**
   * Lists the runbooks only once for all lookups that `work` makes. Each lookup otherwise reads and verifies every
   * runbook. Other callers still see the current files.
   */
  withOneListing<T>(work: () => Promise<T>): Promise<T>;
  withOneListingSync<T>(work: () => T): T;
}

/** Maps each library to its listing, for as long as the work of `withOneListing` lasts. */
const listings = new AsyncLocalStorage<Map<object, LibraryEntry[]>>();

export function openLibrary(
  folder: DataFolderOptions,
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  device: string | null,
): RunbookLibrary {
  const { dataDir, runbookDirs, base, withKit = true } = folder;
  const options = (): LibraryOptions => {
    const trust = libraryOptions(dataDir, journal, device);
    return {
      ...trust,
      added: withKit ? listAddedEntries({ ...trust, journal, dataDir }) : [],
      kit: withKit ? judgeKitRunbooks(dataDir, readKitState(journal), trust.verifiers) : null,
    };
  };
  const held = (): LibraryEntry[] | undefined => listings.getStore()?.get(options);
  const list = (): LibraryEntry[] => held()?.slice() ?? listRunbooks(runbookDirs, options());
  const findHeld = (id: string) => {
    const entry = held()?.find(({ runbook }) => runbook?.front.id === id);
    return entry?.runbook == null ? undefined : { ...entry, runbook: entry.runbook };
  };
  // A user who names the folders has asked for every runbook in them.
  const listInUse = (): LibraryEntry[] => (withKit ? withoutHiddenExamples(dataDir, list()) : list());
  return {
    dataDir,
    list,
    inUse: { list: listInUse, runbooks: () => listInUse().flatMap(({ runbook }) => runbook ?? []) },
    runbooks: () => list().flatMap(({ runbook }) => runbook ?? []),
    calledBy: (runbook) =>
      runbook.steps.some(({ block }) => block.kind === 'call') ? findCalled(runbook, list()) : [],
    find: (wanted) =>
      folder.findGenerated?.(wanted) ??
      findHeld(wanted) ??
      findRunbook(wanted, runbookDirs, { ...options(), ...(base === undefined ? {} : { base }) }),
    withOneListing: async (work) => {
      const own = new Map<object, LibraryEntry[]>([[options, list()]]);
      // A timer that `work` leaves behind keeps its context.
      return listings.run(own, work).finally(() => own.clear());
    },
    withOneListingSync: (work) => listings.run(new Map([[options, list()]]), work),
  };
}

function findCalled(runbook: Runbook, entries: readonly LibraryEntry[]): Runbook[] {
  const known = entries.flatMap(runbooksIn);
  const found = new Set([runbook]); // The loop also visits entries added during iteration.
  for (const { steps } of found)
    for (const one of known)
      if (steps.some(({ block }) => block.kind === 'call' && block.runbook === one.front.id)) found.add(one);
  return [...found].slice(1);
}

export function libraryOptions(
  dataDir: string,
  journal: Pick<JournalReader, 'events'>,
  device: string | null,
): Required<Pick<LibraryOptions, 'verifiers' | 'verify'>> {
  return {
    verifiers: readTrustedKeys(dataDir, device),
    verify: { minimumVersion: acceptedVersion(journal) },
  };
}

/**
 * Adds getters that reload the trusted keys on every access, because a command may add a key while the window is open.
 */
export function withCurrentTrust<Deps extends { dataDir: string; journal: Journal }>(deps: Deps) {
  const trust = () => libraryOptions(deps.dataDir, deps.journal, deps.journal.device.vkey);
  return {
    ...deps,
    get verifiers() {
      return trust().verifiers;
    },
    get verify() {
      return trust().verify;
    },
  };
}

const ACCEPTED = 'runbooks.accepted';

/** Returns the highest signed runbook version ever accepted on this laptop, or 0 if there is none. */
export function acceptedVersion(journal: Pick<JournalReader, 'events'>): number {
  const versions = [...journal.events({ types: [ACCEPTED] })].map(({ data }) => data['version']);
  return Math.max(0, ...versions.filter((version) => typeof version === 'number'));
}

/** Records the latest signed version to prevent a rollback to an older, validly signed set. */
export function acceptLatestVersion(
  journal: Journal,
  folders: readonly string[],
  entries: readonly LibraryEntry[],
): void {
  const [newest] = entries
    .map(({ signature }) => signature)
    .filter(({ state }) => state === 'signed')
    .sort((a, b) => (b.version ?? 0) - (a.version ?? 0));
  if (newest?.version === undefined || newest.version <= acceptedVersion(journal)) return;
  journal.append({
    type: ACCEPTED,
    run: null,
    actor: 'device',
    data: { version: newest.version, signers: newest.signers, folders: [...folders] },
  });
}
