/** Decides which runbooks a kit carries, and which files belong to them. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { nullIfRefused } from '../../../contract/errors.ts';
import type { PackedRunbooks } from '../../../contract/kit.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { type NamedBackup, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import type { LibraryEntry } from '../../runbooks/format/library.ts';
import { entriesOfAddition } from '../../runbooks/own-runbooks/added-entries.ts';
import { folderOf, readAdditions } from '../../runbooks/own-runbooks/added-state.ts';
import { readEntries, type RunbookPlace, type Survey, surveyFiles } from '../../runbooks/own-runbooks/survey.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { fillCheck, valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { libraryOptions } from '../../data-folder/open/runbook-library.ts';

export interface PackedEntry extends LibraryEntry {
  runbook: Runbook;
  /** One for each location, with the runbook's default parameters. */
  backups: NamedBackup[];
}

/** Runbooks from one folder. They stay together, because they can call each other and share a system file. */
export interface RunbookGroup {
  from: string;
  folder: string;
  /** Differs from `folder` if that is this laptop's copy. */
  original: string;
  entries: PackedEntry[];
  survey: Pick<Survey, 'files' | 'bytes'>;
}

export interface SelectedRunbooks {
  groups: RunbookGroup[];
  leftOut: PackedRunbooks['left_out'];
  /** Systems that nobody had signed. */
  unsigned: string[];
}

interface Candidate extends RunbookPlace {
  from: string;
  original: string;
  entries: LibraryEntry[];
}

/**
 * The kit's signature covers what it carries, so a runbook must be signed. The exception is a system that was never
 * signed: without it the kit would be useless, and the user is told.
 */
export function selectRunbooks(folder: DataFolder): SelectedRunbooks {
  const selected: SelectedRunbooks = { groups: [], leftOut: [], unsigned: [] };
  for (const candidate of listCandidates(folder)) {
    const { from, entries } = candidate;
    const isUnsigned = ({ signature, runbook }: LibraryEntry): boolean =>
      signature.state === 'unsigned' && runbook?.system !== undefined;
    if (!entries.every((entry) => entry.signature.state === 'signed' || isUnsigned(entry))) {
      selected.leftOut.push({ from, why: existsSync(from) ? null : 'The path no longer exists.' });
      continue;
    }
    const why = addToGroup(folder, selected.groups, candidate);
    if (why !== null) selected.leftOut.push({ from, why });
    else selected.unsigned.push(...entries.filter(isUnsigned).flatMap(({ runbook }) => runbook?.front.system ?? []));
  }
  return { ...selected, unsigned: [...new Set(selected.unsigned)] };
}

function listCandidates({ journal, dataDir, library }: DataFolder): Candidate[] {
  const sources = { ...libraryOptions(dataDir, journal, journal.device.vkey), journal, dataDir };
  const listed = library.list();
  const ofKit = listed.filter(({ path }) => path.startsWith(`${kitRoot(dataDir)}${sep}`));
  const added = readAdditions(journal)
    .map((addition) => ({
      from: addition.from,
      file: addition.file,
      folder: folderOf(addition, dataDir),
      original: folderOf({ ...addition, copy: null }, dataDir),
      entries: entriesOfAddition(addition, sources),
    }))
    .filter(({ entries }) => !entries.every(({ id }) => ofKit.some((entry) => entry.id === id)));
  const paths = new Set(added.flatMap(({ entries }) => entries.map(({ path }) => path)));
  const others = listed
    .filter(({ path, runbook }) => runbook !== null && !paths.has(path))
    .filter(({ path }) => !path.startsWith(`${findInstallation().runbooks}${sep}`))
    .map((entry) => {
      const folder = dirname(entry.path);
      return { from: entry.path, file: basename(entry.path), folder, original: folder, entries: [entry] };
    });
  return [...added, ...others];
}

export function listBackupChecks(folder: DataFolder, runbook: Runbook): { id: string; sources: NamedBackup[] }[] {
  const values = nullIfRefused(() => valuesFor(folder, runbook));
  return runbook.checks
    .filter(({ block }) => block.kind === 'backup')
    .map(({ block }) => (values && nullIfRefused(() => fillCheck(block, values))) ?? block)
    .flatMap((check) => (check.kind === 'backup' ? { id: check.id, sources: sourcesOf(check) } : []));
}

function listBackups(folder: DataFolder, runbook: Runbook): NamedBackup[] {
  return listBackupChecks(folder, runbook)
    .flatMap(({ sources }) => sources)
    .flatMap((backup) => [backup, ...(backup.wal === undefined ? [] : [{ ...backup, at: backup.wal }])]);
}

/** Returns why the runbooks cannot be packed, or null. */
function addToGroup(
  data: DataFolder,
  groups: RunbookGroup[],
  { from, folder, file, original }: Candidate,
): string | null {
  const entries = readEntries({ folder, file });
  const { files, bytes, notPortable } = surveyFiles({ folder, file }, entries);
  if (notPortable !== null) return notPortable;
  const valid = entries.flatMap(({ runbook, ...entry }) => (runbook === null ? [] : [{ ...entry, runbook }]));
  const packed = groups.flatMap((group) => group.entries);
  const fresh = valid.filter(({ id }) => !packed.some((entry) => entry.id === id));
  if (fresh.length === 0) return valid.length === 0 ? 'It has no valid runbook.' : null;
  const group: RunbookGroup = groups.find((one) => one.folder === folder) ?? {
    from,
    folder,
    original,
    entries: [],
    survey: { files: [], bytes: new Map() },
  };
  if (!groups.includes(group)) groups.push(group);
  // An id may only occur once in a kit.
  const repeated = valid.filter((entry) => !fresh.includes(entry)).map(({ path }) => path);
  const known = new Set(group.survey.files.map(({ path }) => path));
  group.entries.push(...fresh.map((entry) => ({ ...entry, backups: listBackups(data, entry.runbook) })));
  group.survey.files.push(...files.filter(({ path }) => !known.has(path) && !repeated.includes(join(folder, path))));
  for (const [path, content] of bytes) group.survey.bytes.set(path, content);
  return null;
}
