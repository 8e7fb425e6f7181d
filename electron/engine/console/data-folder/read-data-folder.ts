/** A data folder opened read-only. Any number of processes can read while another one writes. */
import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import type { ImprovementPlan } from '../../../contract/after-action.ts';
import type { DeviceKeyView } from '../../../contract/credentials.ts';
import type { EscrowView, VerificationRecord } from '../../../contract/escrow-register.ts';
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Person } from '../../../contract/record.ts';
import type { RunDocument, RunView } from '../../../contract/run.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { EscrowRegisterState } from '../../escrow/register/register-state.ts';
import { readRegister, readVerificationRecord, viewEscrowRegister } from '../../escrow/register/register.ts';
import {
  createImprovementPlan,
  listRunbookActionItems,
  readActionItems,
} from '../../record/action-items/action-items.ts';
import { actionItemWarnings } from '../../record/action-items/warnings.ts';
import { createIncidentReader, type IncidentReader } from '../../recovery/incident/create-incidents.ts';
import type { JournalReader } from '../../record/journal/journal.ts';
import { inspectDeviceKey } from '../../record/journal/inspect-device-key.ts';
import { openJournalReader } from '../../record/journal/read-journal.ts';
import { type OutageStatus, readOutageStatus } from '../../record/outage/outage.ts';
import { withoutKeys, readPeople } from '../../record/people/people.ts';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import { removeLeftoverData } from '../../proof/prove/proof-context.ts';
import { findProof, readProofs } from '../../proof/prove/read-proofs.ts';
import type { BackupProofs } from '../../proof/prove/proofs.ts';
import { buildReadinessReport } from '../../proof/readiness/build-readiness-report.ts';
import { reduceReadinessEvents, READINESS_EVENTS } from '../../proof/readiness/recorded-checks.ts';
import {
  readIncidentRunViews,
  readRunDocuments,
  readRunSummaries,
  readRunView,
  readRunViews,
} from '../../recovery/run/manager/read-runs.ts';
import { createCredentials, type Credentials } from '../../record/credentials/credentials.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { readImportedRuns, type ImportedRuns } from './imported-runs.ts';
import { viewKit } from './kit-facts.ts';
import { createReportReader, type ReportReader } from './read-reports.ts';
import { createRecordReader, type RecordReader } from './record-keeper.ts';
import { openLibrary, type RunbookLibrary } from './runbook-library.ts';
import { readDeviceVkey } from './trusted-keys.ts';
import type { KitOverview } from '../../../contract/kit.ts';
import { planChecks } from '../../proof/readiness/plan-checks.ts';
import { withSystemSets } from '../../escrow/register/backup-sets.ts';
import { listSystemBackups } from './system-backups.ts';
import { EngineError } from '../../../contract/errors.ts';

export interface DataFolderReader {
  readonly dataDir: string;
  readonly journal: JournalReader;
  readonly library: RunbookLibrary;
  readonly runs: {
    /** Replays every run, unlike `summaries` and `documents`. */
    views(): RunView[];
    summaries(): RunSummary[];
    view(name: string): RunView;
    documents(): RunDocument[];
  };
  readonly proofs: Pick<BackupProofs, 'list' | 'get'>;
  people(): Person[];
  outage(): OutageStatus;
  escrow(): {
    registerState: EscrowRegisterState;
    view: Omit<EscrowView, 'ceremony'>;
    record(id: string): VerificationRecord;
  };
  kit(): KitOverview;
  readiness(runbook: Runbook): ReadinessReport;
  improvementPlan(): ImprovementPlan;
  /** Returns null before the first start. `locked` reflects an unlock attempt made during this call. */
  deviceKey(passphrase: () => Promise<Uint8Array | null>): Promise<DeviceKeyView | null>;
  readonly credentials: Pick<Credentials, 'list' | 'view' | 'read'>;
  readonly reports: ReportReader;
  readonly record: RecordReader;
  readonly imported: ImportedRuns;
  readonly incidents: IncidentReader;
  close(): void;
}

/** Does not take the lock. A folder that has no journal yet is treated as empty. */
export function readDataFolder(options: DataFolderOptions): DataFolderReader {
  const { dataDir, clock } = options;
  // Clean up here too, so decrypted data does not stay on disk until the next write command. Ignore failures on a
  // read-only folder.
  attempt(() => removeLeftoverData(dataDir));
  const reader = hasJournal(dataDir) ? openJournalReader(dataDir) : EMPTY_JOURNAL;
  const device = readDeviceVkey(dataDir);
  const credentials = createCredentials({
    dataDir,
    journal: { events: (filter) => reader.events(filter) },
    env: options.env,
    askVaultPassphrase: options.askVaultPassphrase,
    libraries: options.keyrings,
  });
  const view = (name: string): RunView => readRunView(reader, name, clock, dataDir);
  const library = openLibrary(options, reader, device);
  const source = { reader, dataDir, clock, device };
  return {
    dataDir,
    journal: reader,
    library,
    runs: {
      view,
      views: () => readRunViews(reader, clock, dataDir),
      summaries: () => readRunSummaries(reader, clock, dataDir),
      documents: () => readRunDocuments(reader, clock, dataDir),
    },
    proofs: { list: () => readProofs(reader), get: (id) => findProof(readProofs(reader), id) },
    people: () => withoutKeys(readPeople(reader)),
    outage: () => readOutageStatus(reader),
    escrow: () => {
      const registerState = readRegister(reader);
      return {
        registerState,
        view: viewEscrowRegister(
          withSystemSets(registerState, () => listSystemBackups({ dataDir, options, library })),
          reader,
          clock.now(),
        ),
        record: (id) => readVerificationRecord(registerState, reader, id),
      };
    },
    kit: () => viewKit(options, { journal: reader, library }, readinessJudge(reader, library, clock.now())),
    readiness: (runbook) => readinessJudge(reader, library, clock.now())(runbook),
    improvementPlan: () => createImprovementPlan(readActionItems(reader), library.inUse.runbooks(), clock.now()),
    credentials,
    deviceKey: async (passphrase) => inspectDeviceKey(join(dataDir, 'keys'), credentials.keyring, passphrase),
    reports: createReportReader(source, view),
    record: createRecordReader(options, reader),
    imported: readImportedRuns(source),
    incidents: createIncidentReader({
      journal: reader,
      clock,
      runs: () => readIncidentRunViews(reader, clock, dataDir),
    }),
    close: () => {
      credentials.close();
      reader.close();
    },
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

/** Replays the journal once and reuses the result for all runbooks. */
function readinessJudge(
  reader: JournalReader,
  library: RunbookLibrary,
  now: number,
): (runbook: Runbook) => ReadinessReport {
  const recorded = reduceReadinessEvents(reader.events({ types: READINESS_EVENTS }));
  const { dead } = readOutageStatus(reader);
  const findings = readActionItems(reader);
  return (runbook) =>
    buildReadinessReport(
      planChecks(runbook, library.calledBy(runbook)),
      recorded,
      now,
      dead,
      actionItemWarnings(listRunbookActionItems(findings, runbook, now)),
    );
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
