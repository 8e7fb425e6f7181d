/** A data folder opened for writing. It exposes one object per domain, and all of them share one journal. */
import { attempt } from '../../base/platform/attempt.ts';
import { endingWhenKilled } from '../../base/tool/end-when-killed.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import { createRunTool } from '../../base/tool/run-tool.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { viewRecoveryKey, createRegisterReader, type KeyRegisterHost } from '../../keys/register/register.ts';
import { ActionItems } from '../../audit-log/action-items/action-items.ts';
import { actionItemWarnings } from '../../audit-log/action-items/warnings.ts';
import { listAddedEntries } from '../../runbooks/own-runbooks/added-entries.ts';
import { AddedRunbookManager } from '../../runbooks/own-runbooks/added-runbooks.ts';
import { recoverCopies } from '../../runbooks/own-runbooks/finish-copies.ts';
import { createIncidents, type Incidents } from '../../recovery/incident/create-incidents.ts';
import { withNodeLauncher } from '../../base/tool/installation.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { openJournal } from '../../audit-log/journal/open-journal.ts';
import { recoverKeyChange } from '../../audit-log/journal/protect-device-key.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { createKitManager, type KitManager } from '../../runbooks/kit/kits.ts';
import { recoverImport } from '../../runbooks/kit/recover-import.ts';
import { createPeople, type People } from '../../audit-log/people/people.ts';
import { BackupRestoreTests } from '../../checks/restore-test/run-restore-test.ts';
import { backupFaultsOf } from '../../checks/readiness/known-faults.ts';
import { createReadinessChecks, withToolbox, type ReadinessChecks } from '../../checks/readiness/readiness.ts';
import { RunManager } from '../../recovery/run/manager/run-manager.ts';
import type { Credentials } from '../../audit-log/credentials/credentials.ts';
import { readStockInjects } from '../../recovery/tabletop/stock-injects.ts';
import { keepDeviceKey, type DeviceKeyKeeper } from './device-key-keeper.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { openImportedRuns, type WritableImportedRuns } from './imported-runs.ts';
import { kitPlaceFacts } from './kit-facts.ts';
import { createReportReader, type ReportReader } from './read-reports.ts';
import { createAuditLogKeeper, type AuditLogKeeper } from './audit-log-keeper.ts';
import {
  acceptLatestVersion,
  libraryOptions,
  openLibrary,
  type RunbookLibrary,
  withCurrentTrust,
} from './runbook-library.ts';
import { ReportManager } from '../../reports/run-report/reports.ts';
import { exportPaper } from '../../reports/signed-pages/paper.ts';
import type { Paper } from '../../base/document/paper.ts';
import type { RecoveryKeyAccess } from '../../audit-log/credentials/recovery-key-access.ts';
import { createRecoveryKeyAccess } from '../../keys/register/recovery-key-access.ts';
import { SshTransport } from '../../base/tool/ssh/ssh-transport.ts';
import { createHostKeyReader } from '../../audit-log/journal/host-keys.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { currentResultsIn } from '../../snapshots/checks/current-results.ts';
import { forReadiness } from '../../recovery/prepare/open-values.ts';
import type { CheckPlan } from '../../checks/readiness/plan-checks.ts';
import { createRebuildRecords } from './conclude-rebuild.ts';
import { raiseRotationWhenRestored } from './raise-rotation.ts';
import { listRestorePoints } from './list-restore-points.ts';
import { createBackupAccess } from './backup-access.ts';
import { adoptKnowledge } from './kit-knowledge.ts';
import { readSuspicions } from './read-suspicions.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { openCredentials } from './kit-secrets.ts';
import { unlockAsOwner } from './one-passphrase.ts';
import { adoptKit, prepareAdoption } from './adopt-kit.ts';
import { describeKitDamage } from './describe-kit-damage.ts';
import { waiveDifferences } from '../../checks/readiness/waive-differences.ts';
import { nullIfRefused } from '../../../contract/errors.ts';
import { createStandbyRecords } from './standby-records.ts';

export interface DataFolder {
  readonly dataDir: string;
  readonly options: DataFolderOptions;
  readonly journal: Journal;
  readonly library: RunbookLibrary;
  readonly added: AddedRunbookManager;
  readonly people: People;
  readonly credentials: Credentials;
  readonly deviceKey: DeviceKeyKeeper;
  readonly escrow: KeyRegister;
  readonly readiness: ReadinessChecks;
  readonly proofs: BackupRestoreTests;
  readonly kits: KitManager;
  readonly runs: RunManager;
  readonly incidents: Incidents;
  readonly reports: ReportManager & ReportReader;
  readonly actionItems: ActionItems;
  readonly record: AuditLogKeeper;
  readonly imported: WritableImportedRuns;
  /** Runs a program outside a run, on this laptop or over SSH. */
  readonly runTool: RunTool;
  /** Returns the round-trip time that the last SSH commands on this host have shown, or null. */
  latencyMs(host: string): number | null;
  suspicions(): Suspicions;
  /** Renders a page and signs it with the device key, or marks it as unsigned if that is not possible. */
  readonly exportPaper: (paper: Paper) => string;
  /**
   * Holds the lock while `work` runs. In a shared folder, everything except restore tests, checks and reads needs the
   * lock. If `work` starts a run, the lock is held until that run ends.
   * @throws EngineError `locked` if a command or run in another process holds the lock.
   */
  exclusively<T>(work: () => T | Promise<T>): Promise<T>;
  close(): Promise<void>;
}

/** @throws EngineError `locked`, `refused`, `bad` or `disk`. See `openJournal`. */
export function openDataFolder(options: DataFolderOptions): DataFolder {
  const { dataDir, clock, nodePath, env } = options;
  const journal = openAndRepairJournal(options);
  const device = journal.device.vkey;
  const credentials = openCredentials(options, journal);
  const library = openLibrary(options, journal, device);
  const ownRunbooks = library.list().filter(({ path }) => !path.startsWith(kitRoot(dataDir)));
  acceptLatestVersion(journal, options.runbookDirs, ownRunbooks);

  const people = createPeople(journal, (id, passphrase) => unlockAsOwner(folder, id, passphrase));
  const onLaptop = withNodeLauncher(createRunTool({ node: nodePath }), { launcher: options.launcher, node: nodePath });
  const ssh = new SshTransport({ runTool: onLaptop, processEnv: env, acceptedKeys: createHostKeyReader(journal) });
  const { runTool } = ssh;
  const tools = toolEnvironment(env, []);
  const escrow = openKeyRegister({
    journal,
    people,
    clock,
    runTool,
    nodePath,
    env: withToolbox(tools, dataDir),
    backups: createBackupAccess(() => folder),
  });
  const findings = new ActionItems({
    journal,
    people,
    clock,
    runbooks: () => library.runbooks(),
    run: (name) => runs.view(name),
  });
  const readiness = createReadinessChecks({
    clock,
    runTool,
    journal,
    dataDir,
    nodePath,
    env: tools,
    processEnv: env,
    keychain: credentials,
    launcher: options.launcher,
    calledBy: (runbook) => library.calledBy(runbook),
    warnings: (runbook) => actionItemWarnings(findings.forRunbook(runbook)),
    escrow: (key) => viewRecoveryKey(journal, key, clock.now()),
    runbooks: () => library.runbooks(),
    revise: currentResultsIn(dataDir, journal),
    ...(options.onReadiness === undefined ? {} : { onChanged: options.onReadiness }),
  });
  const judge = (read: Runbook, given: Readonly<Record<string, string>>, down?: readonly string[]) => {
    const { runbook, params } = forReadiness(read, given);
    return waiveDifferences(readiness.view(runbook, params, down));
  };
  const runs = new RunManager({
    clock,
    runTool: endingWhenKilled(runTool, options.shellPid),
    journal,
    dataDir,
    people,
    nodePath,
    blackstart: options.launcher,
    processEnv: env,
    keychain: credentials,
    escrow: escrow.access,
    findRunbook: (wanted) => library.find(wanted),
    readiness: (runbook, params) => judge(runbook, params).state,
    checked: judge,
    checksOf: (id) => nullIfRefused(() => readiness.view(library.find(id).runbook).checks) ?? [],
    planChecks: (read, given) => planChecks(readiness, read, given),
    offerRestorePoints: (run, access) => listRestorePoints(folder, run, access),
    rebuildRecords: (of) => createRebuildRecords(folder, of),
    standbys: createStandbyRecords(() => folder),
    stock: () => readStockInjects(options.runbookDirs),
    faults: (runbook, params) => backupFaultsOf(judge(runbook, params)),
    ...(options.inhibitSleep === undefined ? {} : { inhibitSleep: options.inhibitSleep }),
  });
  const incidents = createIncidents({
    journal,
    clock,
    find: (runbook) => library.find(runbook).runbook,
    expected: (runbook, mode) => runs.estimates.expectedRecoveryMs(runbook, { mode }),
    runs: (ids) => runs.incidentViews(ids),
    recorded: (events) => runs.takeRecorded(events),
  });
  const source = { reader: journal, dataDir, clock, device };
  const reportReader = createReportReader(source, (run) => runs.view(run));
  const folder: DataFolder = {
    dataDir,
    journal,
    library,
    added: new AddedRunbookManager(
      withCurrentTrust({
        journal,
        dataDir,
        clock,
        available: () => library.list(),
        hasNamedFolders: options.withKit === false,
        runs: () => runs.summaries(),
      }),
    ),
    people,
    credentials,
    deviceKey: keepDeviceKey(dataDir, journal, credentials),
    escrow,
    readiness,
    proofs: new BackupRestoreTests({ clock, runTool, journal, dataDir, nodePath, env, keychain: credentials }),
    kits: openKits(options, journal, library),
    options,
    runTool,
    latencyMs: (host) => ssh.latencyMs(host),
    runs,
    incidents,
    reports: Object.assign(new ReportManager(source, people), reportReader),
    actionItems: findings,
    record: createAuditLogKeeper(options, { journal, people, runs, reports: reportReader, credentials }),
    imported: openImportedRuns(journal, source, runs),
    exportPaper: (paper) => exportPaper(journal, paper),
    suspicions: () => readSuspicions(folder),
    exclusively: async (work) => whileLocked(journal, work),
    close: async () => {
      try {
        await runs.close();
      } finally {
        ssh.close();
        escrow.access.close();
        credentials.close();
        journal.close();
      }
    },
  };
  raiseRotationWhenRestored(folder);
  return folder;
}

async function whileLocked<T>({ lock }: Journal, work: () => T | Promise<T>): Promise<T> {
  const release = await lock.holdWhenFree('moment');
  try {
    return await work();
  } finally {
    release();
  }
}

function openAndRepairJournal(options: DataFolderOptions): Journal {
  const { dataDir } = options;
  const journal = openJournal(options);
  journal.lock.onTaken(() => {
    recoverImport(journal, dataDir);
    // A failure must not block a recovery. The kit's status reports it.
    attempt(() => adoptKit(journal, dataDir));
    attempt(() => adoptKnowledge(journal, dataDir));
    recoverKeyChange(journal, dataDir);
    recoverCopies(journal, dataDir);
  });
  // Taking the lock repairs a shared folder after a crash. If the lock is held, its holder has already done the repair.
  attempt(() => journal.lock.tryHold('moment')?.());
  return journal;
}

function openKits(
  options: DataFolderOptions,
  journal: DataFolder['journal'],
  library: DataFolder['library'],
): DataFolder['kits'] {
  const { dataDir, clock } = options;
  const device = journal.device.vkey;
  return createKitManager(
    withCurrentTrust({
      ...kitPlaceFacts(options, journal, device),
      journal,
      clock,
      runbookDirs: options.runbookDirs,
      library: () => {
        const trust = libraryOptions(dataDir, journal, device);
        return { ...trust, added: listAddedEntries({ ...trust, journal, dataDir }) };
      },
      runbooks: () => library.inUse.runbooks(),
      beforeActivation: (kit: string, signal: AbortSignal | undefined) => prepareAdoption(dataDir, kit, signal),
      afterImport: () => adoptKit(journal, dataDir),
      describeDamage: describeKitDamage,
    }),
  );
}

/**
 * The key register of a writable data folder. Escrow commands use `host`, and runs and checks get keys through
 * `access`.
 */
export interface KeyRegister {
  readonly host: KeyRegisterHost;
  readonly access: RecoveryKeyAccess;
}

function openKeyRegister(deps: Omit<KeyRegisterHost, 'registerState'>): KeyRegister {
  const host = { ...deps, registerState: createRegisterReader(deps.journal) };
  return { host, access: createRecoveryKeyAccess(host) };
}

function planChecks(readiness: DataFolder['readiness'], ...[read, given]: Parameters<typeof forReadiness>): CheckPlan {
  const { runbook, params } = forReadiness(read, given);
  return readiness.plan(runbook, params);
}
