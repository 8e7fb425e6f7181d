/** Builds library entries for added runbooks, comparing their current contents with what was signed. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError, toEnvelope } from '../../../contract/errors.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { openNote } from '../../base/signed-note/note.ts';
import { isFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { entryOf, type LibraryEntry, type LibraryOptions } from '../format/library.ts';
import { checkRunbookSignatures, NOT_SIGNED, type RunbookSignatures } from '../format/manifest.ts';
import { folderOf, originalPath, readAdditions, readRecordedFiles, type Addition } from './added-state.ts';
import { compareFiles, formatSignedList, readEntries, relativePath, surveyFiles, type RunbookPlace } from './survey.ts';

export interface AddedSources extends Pick<LibraryOptions, 'verifiers' | 'verify'> {
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  dataDir: string;
}

/**
 * A file that was added more than once is listed once. The latest addition wins, unless a signed one has identical
 * content.
 */
export function listAddedEntries(sources: AddedSources): LibraryEntry[] {
  const listed = new Map<string, { entry: LibraryEntry; at: string }>();
  for (const addition of readAdditions(sources.journal))
    for (const entry of entriesOfAddition(addition, sources)) {
      const original = originalPath(addition, entry.path, sources.dataDir);
      const own = { entry, at: addition.at };
      const other = listed.get(original) ?? own;
      const [older, newer] = other.at <= own.at ? [other, own] : [own, other];
      const staysSigned = older.entry.signature.state === 'signed' && older.entry.sha256 === newer.entry.sha256;
      listed.set(original, staysSigned && newer.entry.signature.state !== 'signed' ? older : newer);
    }
  return [...listed.values()].map(({ entry, at }) => ({ ...entry, addedAt: at }));
}

/** Never returns an empty array. A missing runbook is listed with an error, so it is noticed before an incident. */
export function entriesOfAddition(addition: Addition, sources: AddedSources): LibraryEntry[] {
  const { dataDir } = sources;
  const place = { folder: folderOf(addition, dataDir), file: addition.file };
  const path = join(place.folder, place.file ?? '');
  // An unavailable disk must not prevent other runbooks from being listed.
  const entries = attempt(() => (existsSync(path) ? readEntries(place) : [])) ?? [];
  if (entries.length === 0) {
    const error = new EngineError('not-found', `The runbook at ${path} no longer exists.`, {
      hint: 'Connect its disk, or add the runbook again.',
    });
    return [{ ...entryOf(path, NOT_SIGNED), error, missingSource: addition.from }];
  }
  const judged = judge(addition, place, entries, sources);
  return entries.map((entry) => entryOf(entry.path, judged, relativePath(place.folder, entry.path)));
}

function judge(
  addition: Addition,
  place: RunbookPlace,
  entries: readonly LibraryEntry[],
  { journal, verifiers = [], verify }: AddedSources,
): RunbookSignatures {
  // A folder signed by its authors keeps their signature.
  if (addition.signature === null)
    return place.file === null ? checkRunbookSignatures(place.folder, verifiers, verify) : NOT_SIGNED;
  const altered = (reason: string): RunbookSignatures => ({
    signature: { state: 'altered', signers: [], reason },
    files: null,
  });
  try {
    const { text, signedBy } = openNote(readBlobText(journal.blobs, addition.signature.sha256) ?? '', verifiers);
    const { files, bytes } = surveyFiles(place, entries);
    const signers = signedBy.map(({ name }) => name);
    const signed: RunbookSignatures = { signature: { state: 'signed', signers }, files: bytes };
    if (formatSignedList(files) === text) return signed;
    // The folder may have been re-signed since.
    const ofFolder = place.file === null ? checkRunbookSignatures(place.folder, verifiers, verify) : NOT_SIGNED;
    if (ofFolder.signature.state === 'signed') return ofFolder;
    const recorded = readRecordedFiles(journal, addition);
    const { changed, added, removed } = compareFiles(recorded, files);
    // Earlier releases also signed neighbouring files and folders that were named like a word of a generated command.
    const isUnused = (path: string): boolean => place.file !== null && isFile(join(place.folder, path));
    const isIntact = changed.length + added.length === 0 && removed.length > 0 && removed.every(isUnused);
    if (isIntact && formatSignedList(recorded) === text) return signed;
    const how = changed.length > 0 ? 'changed' : added.length > 0 ? 'added' : 'removed';
    return altered(`${changed[0] ?? added[0] ?? removed[0] ?? 'A file'} was ${how} after the runbook was signed.`);
  } catch (thrown) {
    return altered(toEnvelope(thrown).message);
  }
}
