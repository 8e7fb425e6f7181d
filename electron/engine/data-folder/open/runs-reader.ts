/** The smallest read-only view of a data folder: its journal and runs. It does not load the runbook parser. */
import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import type { RunDocument, RunView } from '../../../contract/run.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { openJournalReader } from '../../audit-log/journal/read-journal.ts';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import { removeLeftoverData } from '../../checks/restore-test/leftover-data.ts';
import { readRunDocuments, readRunSummaries, readRunView, readRunViews } from '../../recovery/run/manager/read-runs.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { EngineError } from '../../../contract/errors.ts';

export interface RunsReader {
  readonly dataDir: string;
  readonly journal: JournalReader;
  readonly runs: {
    /** Replays every run, unlike `summaries` and `documents`. */
    views(): RunView[];
    summaries(): RunSummary[];
    view(name: string): RunView;
    documents(): RunDocument[];
  };
  hasImportedRuns(): boolean;
  close(): void;
}

/** Does not take the lock. A folder that has no journal yet is treated as empty. */
export function readRuns({ dataDir, clock }: DataFolderOptions): RunsReader {
  // Clean up here too, so decrypted data does not stay on disk until the next write command. Ignore failures on a
  // read-only folder.
  attempt(() => removeLeftoverData(dataDir));
  const reader = hasJournal(dataDir) ? openJournalReader(dataDir) : EMPTY_JOURNAL;
  return {
    dataDir,
    journal: reader,
    runs: {
      view: (name) => readRunView(reader, name, clock, dataDir),
      views: () => readRunViews(reader, clock, dataDir),
      summaries: () => readRunSummaries(reader, clock, dataDir),
      documents: () => readRunDocuments(reader, clock, dataDir),
    },
    hasImportedRuns: () => [...reader.events({ types: ['record.imported'] })].length > 0,
    close: () => reader.close(),
  };
}

/** A permission error must not be mistaken for an empty journal. */
function hasJournal(dataDir: string): boolean {
  try {
    accessSync(join(dataDir, 'journal.sqlite'), constants.R_OK);
    return true;
  } catch (cause) {
    if (!['EACCES', 'EPERM'].includes(errorCode(cause))) return false;
    throw new EngineError('disk', `Cannot read the data folder ${dataDir}: permission denied.`, {
      hint: "Run the command as the folder's owner, or specify another folder with --data-dir.",
      cause,
    });
  }
}

const EMPTY_JOURNAL: JournalReader = {
  events: () => [].values(),
  blobs: { read: missingBlob, size: missingBlob, path: missingBlob },
  head: { size: 0, hash: '' },
  close: () => undefined,
};

function missingBlob(): never {
  throw new Error('an empty journal has no blobs');
}
