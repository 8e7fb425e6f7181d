/**
 * Manages runs imported from other laptops. Their evidence bundles are stored unmodified as `imported/SHA256.zip` and
 * are read-only. Each bundle is verified on import and whenever it is displayed.
 */
import { closeSync, copyFileSync, existsSync, fsyncSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { ImportedRun, Person } from '../../../contract/audit-log.ts';
import type { RunView } from '../../../contract/run.ts';
import { toRunSummary } from '../../recovery/run/state/run-document.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { createPrivateFolder, toDiskError, syncFolder, renameWithRetry } from '../../base/files/durable-file.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import { hashToWords } from '../../audit-log/journal/hash-to-words.ts';
import { withoutKeys, readPeople } from '../../audit-log/people/people.ts';
import type { ReportRecord } from '../run-report/read-report.ts';
import { readRunView } from '../../recovery/run/manager/read-runs.ts';
import { openBundle, type OpenedBundle } from './bundle-reader.ts';
import { toSentence } from '../../../contract/wording.ts';
import { hashFile } from '../../base/files/hash-file.ts';

const Imported = z.object({
  sha256: z.string(),
  bytes: z.int(),
  run: z.string(),
  device: z.string(),
  vkey: z.string(),
});

export interface ImportContext {
  dataDir: string;
  clock: Clock;
  /** Returns the keys trusted on this laptop. */
  trusted(): readonly string[];
}

export interface ImportedRunEntry {
  imported: ImportedRun;
  view: RunView | null;
}

function folderOf(dataDir: string): string {
  return join(dataDir, 'imported');
}

/**
 * @throws EngineError `not-found` if the file does not exist, `refused` if the bundle is invalid or comes from this
 * laptop.
 */
export async function importBundle(journal: Journal, place: ImportContext, file: string): Promise<ImportedRun> {
  if (!existsSync(file))
    throw new EngineError('not-found', `Bundle ${file} not found.`, {
      hint: 'Check the path, and check that the USB drive is connected.',
    });
  const { path, sha256, bytes } = await copyIntoFolder(place.dataDir, file);
  const opened = await openBundle(path, place.trusted());
  const refusal = refusalOf(opened, journal);
  if (refusal !== null || opened.run === null) {
    if (![...importsOf(journal)].some((one) => one.sha256 === sha256)) rmSync(path, { force: true });
    throw (
      refusal ??
      new EngineError('refused', 'The bundle contains no run.', { hint: 'Export the run again on the other laptop.' })
    );
  }
  const { signer } = opened.verification;
  const known = [...importsOf(journal)].some((one) => one.sha256 === sha256);
  if (!known)
    journal.append({
      type: 'record.imported',
      run: null,
      actor: 'device',
      data: { sha256, bytes, run: opened.run, device: signer?.name ?? '', vkey: signer?.vkey ?? '' },
    });
  const [shown] = (await listImportedRuns(journal, place)).filter(({ imported }) => imported.sha256 === sha256);
  if (shown === undefined) throw new EngineError('internal', 'The imported bundle was not found.');
  return shown.imported;
}

function refusalOf({ verification }: Pick<OpenedBundle, 'verification'>, journal: Journal): EngineError | null {
  const [problem] = verification.problems;
  if (problem !== undefined)
    return new EngineError('refused', `The bundle was not imported. ${toSentence(problem.message)}`, {
      hint: 'Obtain a new copy of the bundle. To list all problems, run: blackstart audit-log verify-bundle FILE',
    });
  if (verification.signer?.vkey === journal.device.vkey)
    return new EngineError('refused', 'This bundle was exported from this laptop, so the run already exists here.', {
      hint: 'To list all runs, run: blackstart runs',
    });
  return null;
}

/** The file is copied before it is verified, so that it cannot change between verification and use. */
async function copyIntoFolder(dataDir: string, file: string): Promise<{ path: string; sha256: string; bytes: number }> {
  const folder = folderOf(dataDir);
  const temporary = join(folder, `.${process.pid}.tmp`);
  try {
    createPrivateFolder(folder);
    copyFileSync(file, temporary);
    const { sha256, size: bytes } = await hashFile(temporary);
    const path = join(folder, `${sha256}.zip`);
    const handle = openSync(temporary, 'r+');
    fsyncSync(handle);
    closeSync(handle);
    renameWithRetry(temporary, path);
    syncFolder(folder);
    return { path, sha256, bytes };
  } catch (thrown) {
    rmSync(temporary, { force: true });
    throw toDiskError(thrown, 'importing the bundle');
  }
}

function* importsOf(
  journal: Pick<JournalReader, 'events'>,
): IterableIterator<z.infer<typeof Imported> & { at: string }> {
  for (const { data, wall } of journal.events({ types: ['record.imported'] }))
    yield { ...Imported.parse(data), at: wall };
}

/**
 * Verifies and lists all imported runs, latest import first. Bundles that fail verification are listed without their
 * content.
 */
export async function listImportedRuns(
  journal: Pick<JournalReader, 'events'>,
  place: ImportContext,
): Promise<ImportedRunEntry[]> {
  const shown: ImportedRunEntry[] = [];
  for (const one of importsOf(journal)) shown.push(await verifyImport(one, place));
  return shown.reverse();
}

async function verifyImport(
  one: z.infer<typeof Imported> & { at: string },
  place: ImportContext,
): Promise<ImportedRunEntry> {
  const base = { run: one.run, sha256: one.sha256, device: one.device, imported_at: one.at };
  const path = join(folderOf(place.dataDir), `${one.sha256}.zip`);
  if (!existsSync(path))
    return {
      view: null,
      imported: {
        ...base,
        ok: false,
        known: false,
        problems: ['The bundle is missing from the import folder.'],
        summary: null,
      },
    };
  const opened = await openBundle(path, place.trusted());
  const { verification } = opened;
  const problems = verification.problems.map(({ message }) => message);
  if (opened.run !== null && (verification.signer?.vkey !== one.vkey || opened.run !== one.run))
    problems.push('The imported bundle was replaced by a different file.');
  const view =
    opened.run === null || problems.length > 0
      ? null
      : readRunView(opened.reader, opened.run, place.clock, place.dataDir);
  return {
    view,
    imported: {
      ...base,
      ok: problems.length === 0,
      known: verification.signer?.known ?? false,
      problems,
      summary: view === null ? null : toRunSummary(view),
    },
  };
}

/**
 * Returns the view of a verified imported run. Throws EngineError `not-found` if there is none, or `bad` if its bundle
 * was modified.
 */
export async function openImportedRun(
  journal: Pick<JournalReader, 'events'>,
  place: ImportContext,
  name: string,
): Promise<{ opened: OpenedBundle; view: RunView; people: Person[]; sha256: string }> {
  const matching = [...importsOf(journal)].filter(({ run }) => run === name || (name !== '' && run.startsWith(name)));
  const one = matching.findLast(({ run }) => run === name) ?? matching.at(-1); // Prefer the latest import of a run.
  if (one === undefined)
    throw new EngineError('not-found', `Imported run "${name}" not found.`, {
      hint: 'To import a run from another laptop, run: blackstart audit-log import FILE',
    });
  const opened = await openBundle(join(folderOf(place.dataDir), `${one.sha256}.zip`), place.trusted());
  if (opened.run === null || opened.verification.signer?.vkey !== one.vkey)
    throw new EngineError(
      'bad',
      `The imported bundle for run ${one.run} is no longer valid: ${toSentence(opened.verification.problems[0]?.message ?? 'it was replaced by a different file')}`,
      { hint: 'Import the bundle again from its source.' },
    );
  return {
    opened,
    sha256: one.sha256,
    view: readRunView(opened.reader, opened.run, place.clock, place.dataDir),
    people: withoutKeys(readPeople(opened.reader)),
  };
}

/** Opens the audit log in an imported bundle, from which the run's report is built. */
export async function openImportedAuditLog(
  journal: Pick<JournalReader, 'events'>,
  place: ImportContext,
  name: string,
): Promise<{ record: ReportRecord; view: RunView }> {
  const {
    opened: { reader, verification, checkpoint },
    view,
  } = await openImportedRun(journal, place, name);
  const { size, hash } = verification.head;
  return {
    record: {
      reader,
      dataDir: place.dataDir,
      clock: place.clock,
      device: verification.signer?.vkey ?? null,
      checkpoint: { size, hash, words: hashToWords(hash), note: checkpoint },
    },
    view,
  };
}
