/** A data folder opened read-only. Any number of processes can read while another one writes. */
import { join } from 'node:path';
import type { DeviceKeyView } from '../../../contract/credentials.ts';
import type { KeysView, VerificationRecord } from '../../../contract/key-register.ts';
import type { KeyRegisterState } from '../../keys/register/register-state.ts';
import { readRegister, readVerificationRecord, viewKeyRegister } from '../../keys/register/register.ts';
import { inspectDeviceKey } from '../../audit-log/journal/inspect-device-key.ts';
import { findRestoreTest, readRestoreTests } from '../../checks/restore-test/read-restore-tests.ts';
import type { BackupRestoreTests } from '../../checks/restore-test/run-restore-test.ts';
import type { Credentials } from '../../audit-log/credentials/credentials.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { readImportedRuns, type ImportedRuns } from './imported-runs.ts';
import { viewKit } from './kit-facts.ts';
import { createReportReader, type ReportReader } from './read-reports.ts';
import { readSystems, type SystemsReader } from './systems-reader.ts';
import { createAuditLogReader, type AuditLogReader } from './audit-log-keeper.ts';
import { readDeviceVkey } from './trusted-keys.ts';
import type { KitOverview } from '../../../contract/kit.ts';
import { withSystemSets } from '../../keys/register/backup-sets.ts';
import { listSystemBackups } from './system-backups.ts';
import { openCredentials } from './kit-secrets.ts';

export interface DataFolderReader extends SystemsReader {
  readonly proofs: Pick<BackupRestoreTests, 'list' | 'get'>;
  /** @param asOf Returns the register as it was at this time. */
  escrow(asOf?: number): {
    registerState: KeyRegisterState;
    view: Omit<KeysView, 'ceremony'>;
    record(id: string): VerificationRecord;
  };
  kit(): KitOverview;
  /** Returns null before the first start. `locked` reflects an unlock attempt made during this call. */
  deviceKey(passphrase: () => Promise<Uint8Array | null>): Promise<DeviceKeyView | null>;
  readonly credentials: Pick<Credentials, 'list' | 'view' | 'read'>;
  readonly reports: ReportReader;
  readonly record: AuditLogReader;
  readonly imported: ImportedRuns;
}

export function readDataFolder(options: DataFolderOptions): DataFolderReader {
  const { dataDir, clock } = options;
  const systems = readSystems(options);
  const { journal: reader, library } = systems;
  const device = readDeviceVkey(dataDir);
  const credentials = openCredentials(options, { events: (filter) => reader.events(filter) });
  const source = { reader, dataDir, clock, device };
  return {
    ...systems,
    proofs: { list: () => readRestoreTests(reader), get: (id) => findRestoreTest(readRestoreTests(reader), id) },
    escrow: (asOf) => {
      const registerState = readRegister(reader, asOf);
      return {
        registerState,
        view: viewKeyRegister(
          withSystemSets(registerState, () => listSystemBackups({ dataDir, options, library })),
          reader,
          asOf ?? clock.now(),
        ),
        record: (id) => readVerificationRecord(registerState, reader, id),
      };
    },
    kit: () => viewKit(options, { journal: reader, library }, systems.readinessJudge()),
    credentials,
    deviceKey: async (passphrase) => inspectDeviceKey(join(dataDir, 'keys'), credentials.keyring, passphrase),
    reports: createReportReader(source, (name) => systems.runs.view(name)),
    record: createAuditLogReader(options, reader),
    imported: readImportedRuns(source),
    close: () => {
      credentials.close();
      systems.close();
    },
  };
}
