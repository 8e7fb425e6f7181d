/** Views and takes over runs that were imported from other laptops as evidence bundles. */
import type { ImportedRun, AuditLogVerification } from '../../../contract/audit-log.ts';
import type { RunView } from '../../../contract/run.ts';
import {
  openImportedRun,
  importBundle,
  openImportedAuditLog,
  listImportedRuns,
  type ImportContext,
  type ImportedRunEntry,
} from '../../reports/imported-runs/imported-bundles.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { RunManager } from '../../recovery/run/manager/run-manager.ts';
import type { TakeOverRequest } from '../../recovery/run/manager/take-over.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { readTrustedKeys } from './trusted-keys.ts';
import type { ReportRecord } from '../../reports/run-report/read-report.ts';
import { createReportReader, type ReportReader } from './read-reports.ts';

export interface ImportedRuns {
  /** Verifies each bundle on every call. */
  list(): Promise<ImportedRunEntry[]>;
  view(run: string): Promise<RunView>;
  verification(run: string): Promise<AuditLogVerification>;
  /** Returns the reports in the run's bundle. */
  reports(run: string): Promise<Pick<ReportReader, 'ofRun' | 'draftOfRun' | 'fileOfRun'>>;
}

export interface WritableImportedRuns extends ImportedRuns {
  /** @param file Path to an evidence bundle. */
  add(file: string): Promise<ImportedRun>;
  /**
   * Continues an imported run on this laptop.
   * @throws EngineError `not-found` if the run does not exist, `bad` if its bundle was modified, or any error from
   * `Runs.takeOver`.
   */
  takeOver(run: string, request: TakeOverRequest): Promise<LiveRun>;
}

export function readImportedRuns(record: ReportRecord): ImportedRuns {
  const { reader } = record;
  const place = importPlace(record);
  return {
    list: async () => listImportedRuns(reader, place),
    view: async (run) => (await openImportedRun(reader, place, run)).view,
    verification: async (run) => (await openImportedRun(reader, place, run)).opened.verification,
    reports: async (run) => {
      const opened = await openImportedAuditLog(reader, place, run);
      return createReportReader(opened.record, () => opened.view);
    },
  };
}

export function openImportedRuns(journal: Journal, record: ReportRecord, runs: RunManager): WritableImportedRuns {
  const place = importPlace(record);
  return {
    ...readImportedRuns(record),
    add: async (file) => importBundle(journal, place, file),
    takeOver: async (run, request) => {
      const { opened, sha256 } = await openImportedRun(journal, place, run);
      const { signer, head } = opened.verification;
      const source = {
        run: opened.run,
        device: signer?.name ?? '',
        vkey: signer?.vkey ?? '',
        known: signer?.known ?? false,
        bundle: sha256,
        head,
        reader: opened.reader,
      };
      return runs.takeOver(source, request);
    },
  };
}

function importPlace({ dataDir, clock, device }: ReportRecord): ImportContext {
  return { dataDir, clock, trusted: () => readTrustedKeys(dataDir, device).map(({ vkey }) => vkey) };
}
