/** Previews adding a file or folder: its runbooks, their lint findings and the files to be included. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename, dirname, sep } from 'node:path';
import type { AddPlan } from '../../../contract/added-runbooks.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { errorAt } from '../../base/files/lint-finding.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { RUNBOOK_SUFFIX, type LibraryEntry } from '../format/library.ts';
import { lintPaths } from '../format/lint.ts';
import { entriesOfAddition, type AddedSources } from './added-entries.ts';
import { folderOf, originalPath, readAdditions, readRecordedFiles, type Addition } from './added-state.ts';
import {
  compareFiles,
  formatSignedList,
  idsOf,
  readEntries,
  relativePath,
  surveyFiles,
  type RunbookPlace,
  type Survey,
} from './survey.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';

const SHOWN_CHARACTERS = 200;

export interface PlanSources extends AddedSources {
  clock: Clock;
  /** Returns all library entries. */
  available(): LibraryEntry[];
  /** True if those are from folders that were named for this command. Added runbooks are never listed beside them. */
  hasNamedFolders?: boolean;
}

/** @throws EngineError `not-found` if there is no runbook, or `refused` as for `surveyFiles`. */
export function planAddition(
  from: string,
  sources: PlanSources,
): { plan: AddPlan; place: RunbookPlace; survey: Survey; former: Addition | undefined; superseded: Addition[] } {
  const { journal, dataDir, clock } = sources;
  const former = readAdditions(journal).find((one) => one.from === from);
  const isOnlyCopy = former?.copy != null && !existsSync(from);
  const place = isOnlyCopy ? { folder: folderOf(former, dataDir), file: former.file } : placeOf(from, dataDir);
  const entries = readEntries(place);
  const linted = lintPaths(place.file === null ? [place.folder] : entries.map(({ path }) => path), {
    at: new Date(clock.now()),
  }).files;
  if (linted.length === 0)
    throw new EngineError('not-found', `No runbook was found in ${from}.`, {
      hint: `Choose a file whose name ends in ${RUNBOOK_SUFFIX}, or its folder.`,
    });
  const { again, superseded } = findAddedAgain(from, entries, sources);
  const replaced = [
    ...again,
    ...(sources.hasNamedFolders === true ? entries.map(({ path }) => path) : []),
    ...(former === undefined ? [] : entriesOfAddition(former, sources).map(({ path }) => path)),
  ];
  const others = sources
    .available()
    .filter(({ path, runbook }) => runbook !== null && !replaced.includes(path) && !path.startsWith(kitRoot(dataDir)));
  const runbooks = linted.map(({ path, findings }) => {
    const entry = entries.find((one) => one.path === path);
    const decoded = decodeText(entry?.bytes ?? new Uint8Array());
    // A file without an id could be anything, including a file with a password on its first line.
    const lines = decoded.ok && (entry?.id != null || path.endsWith('.md')) ? decoded.text.split('\n') : [];
    const taken = entry === undefined ? [] : takenIds(entry, [...others, ...entries], lines);
    return {
      file: relativePath(place.folder, path),
      title: entry?.runbook?.front.title ?? null,
      findings: [...taken, ...findings].map((one) => ({
        ...one,
        text: (lines[one.line - 1] ?? '').slice(0, SHOWN_CHARACTERS),
      })),
    };
  });
  const survey = surveyFiles(place, entries);
  const plan = {
    from,
    is_folder: place.file === null,
    only_copy: isOnlyCopy,
    runbooks,
    errors: runbooks.flatMap(({ findings }) => findings).filter(({ severity }) => severity === 'error').length,
    files: survey.files.map(({ path, size, sha256 }) => ({ path, size, data: sha256 === null })),
    link_only: survey.linkOnly,
    digest: hash('sha256', formatSignedList(survey.files)),
    before:
      former === undefined
        ? null
        : { linked: former.copy === null, changes: compareFiles(readRecordedFiles(journal, former), survey.files) },
  };
  return { plan, place, survey, former, superseded };
}

/**
 * A file that was already added, alone or in a folder, is not a duplicate of itself. `again` lists its existing paths.
 */
function findAddedAgain(from: string, entries: readonly LibraryEntry[], sources: AddedSources) {
  const others = readAdditions(sources.journal).filter((addition) => addition.from !== from);
  const overlaps = others.map((addition) => {
    const paths = entriesOfAddition(addition, sources).map(({ path }) => path);
    const again = paths.filter((path) =>
      entries.some((one) => one.path === originalPath(addition, path, sources.dataDir)),
    );
    return { addition, again, isWhole: again.length === paths.length };
  });
  // A single file does not supersede its folder, which may get more runbooks later.
  const isCovered = ({ file, from: other }: Addition): boolean => file !== null || other.startsWith(`${from}${sep}`);
  return {
    again: overlaps.flatMap(({ again }) => again),
    superseded: overlaps.flatMap(({ addition, isWhole }) => (isWhole && isCovered(addition) ? [addition] : [])),
  };
}

function placeOf(from: string, dataDir: string): RunbookPlace {
  if (!isFolder(from)) return { folder: dirname(from), file: basename(from) };
  if (`${dataDir}${sep}`.startsWith(from.endsWith(sep) ? from : `${from}${sep}`))
    throw new EngineError('refused', `The folder ${from} contains the Blackstart data folder.`, {
      hint: 'Add the runbook file, or a folder that contains only runbooks and their files.',
    });
  return { folder: from, file: null };
}

function takenIds(entry: LibraryEntry, others: readonly LibraryEntry[], lines: readonly string[]): LintFinding[] {
  return idsOf(entry).flatMap((id) => {
    const owner = others.find((other) => other !== entry && idsOf(other).includes(id));
    if (owner === undefined) return [];
    const line =
      Math.max(
        0,
        lines.findIndex((text) => text.startsWith('id:') && text.includes(id)),
      ) + 1;
    const fix = 'Change the id of this runbook, or remove the other runbook first.';
    return [errorAt({ line, column: 1 }, 'duplicate-id', `The id ${id} is already used by ${owner.path}.`, fix)];
  });
}
