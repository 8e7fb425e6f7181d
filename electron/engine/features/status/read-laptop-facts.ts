/** Reads what the verdict needs besides check results and runs. `status` loads this, so it must not import escrow code. */
import type { HomeView, SystemRow } from '../../../contract/home.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { type Deployment, type RefreshResult, SNAPSHOT_ESCROW } from '../../../contract/snapshot.ts';
import { readMountTable } from '../../base/files/mount-table.ts';
import { readCredentialsState } from '../../audit-log/credentials/credentials-state.ts';
import { readWhereabouts } from '../../audit-log/credentials/whereabouts.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { type EscrowedKey, hasEnoughShares } from './key-facts.ts';
import { readStoreAddresses } from '../../backups/sources/store-addresses.ts';
import { readJumpHosts } from '../../backups/sources/store-jump-hosts.ts';
import { describeReplacements } from '../../rebuild/server-spec.ts';
import { type NightlyServerFacts, readNightlyServerFacts } from './published-results.ts';
import type { LinkedFacts } from './linked-facts.ts';
import { buildChain, type Chain } from './map/chain.ts';
import { fillLastingValues, fillRunbook } from './filled-runbook.ts';
import {
  type NightlyRehearsal,
  readMissedRehearsals,
  readNightlyRehearsals,
} from '../../rebuild/nightly-rehearsals.ts';
import type { KitStatus } from '../../../contract/kit.ts';
import { readBackupsInKit, readImportedKit, readSecretsInKits } from '../../data-folder/open/kit-status.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { readLocatedCopies } from '../../detection/recognise/located-copies.ts';
import { judgeMissingBackups, type MissingBackup } from './missing-backups.ts';
import type { SystemBackup } from '../../recovery/point-selection/backup-series.ts';
import {
  findPausedBackups,
  listSettledRebuilds,
  listCarriedFindings,
} from '../../recovery/incident/carried-findings.ts';
import { type ComparisonReader, createComparisonReader } from './rebuild-comparison.ts';
import type { ServerStatus } from '../../../contract/not-protected.ts';
import { findingsOfServer, readServerStatus } from '../servers/server-status.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { readSizes } from '../../rebuild/read-sizes.ts';
import type { CapacityFacts } from './judge-capacity.ts';
import type { Finding } from '../../../contract/findings.ts';
import { type FirstSeen, readFirstSeen } from '../../findings/first-seen.ts';
import { hasProductionChanged } from '../../snapshots/store/changes.ts';
import { listKeyFindings } from './key-findings.ts';
import { isCluster } from '../../../contract/cluster-address.ts';
import { describeStopped } from '../../../contract/snapshot-changes.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import { listUnsafeRehearsals } from '../../runbooks/format/drafts/unsafe-rehearsals.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import type { KnownWays } from './recovery-needs.ts';
import { findSinglePoints, type HostNames } from './single-points.ts';
import { findingsOfUnrestored } from '../../snapshots/store/unrestored-files.ts';
import { findingsOfExclusions } from './exclusions.ts';
import { listCheckFindings } from '../health-checks/check-findings.ts';
import { findUnconfinable } from '../../platforms/kubernetes/controllers.ts';
import { type DatedStandbyEvent, readStandbyEvents } from '../../rebuild/standby-events.ts';

export interface SnapshotFacts {
  latest: string | null;
  /** Why the last nightly run could not rehearse the latest snapshot. */
  whyUnrehearsed?: string | undefined;
  stopped?: RefreshResult['stopped'];
  /** See `SnapshotCatalog.isStopped`. */
  isStopped?: (id: string) => boolean;
  /** False if the latest snapshot only replaced that one because of an exclusion, or to store more. */
  hasChangedSince?: (id: string) => boolean;
}

export interface LaptopFacts {
  snapshotOf(system: string): SnapshotFacts;
  deploymentOf?(system: string): Deployment | null;
  /** Says why no sandbox cluster can run the system's controller. */
  findUnconfinable?(system: string): string | null;
  nightlyRehearsals(system: string): NightlyRehearsal[];
  comparisonsOf(system: string): ComparisonReader;
  /** The ids of the live rebuilds whose findings a person has ended. */
  settledRebuilds: readonly string[];
  storedFindings(system: string, runbooks: readonly Runbook[]): Finding[];
  serverFindings(server: ServerStatus): Finding[];
  chainOf?(linked: LinkedFacts): Chain;
  escrowed?: readonly EscrowedKey[];
  /** Keyed by system. */
  replacementsOf?(runbooks: readonly Runbook[], rows: readonly SystemRow[]): Map<string, string>;
  nightlyServer?: NightlyServerFacts | undefined;
  firstSeen: FirstSeen;
  missingBackups(backups: readonly SystemBackup[], runbooks: readonly Runbook[]): MissingBackup[];
  /** @param runbooks Those of all the user's own systems. */
  servers?: ((runbooks: readonly Runbook[]) => ServerStatus[]) | undefined;
  capacity?: CapacityFacts;
  standbyEvents?: readonly DatedStandbyEvent[];
  /** Measured on the laptop that packed the imported kit. */
  kitTimes?: KitContents['timings']['recoveries'];
  kitKey?: HomeView['setup']['kit_key'];
  /** The systems of an imported kit that has not been opened yet. */
  lockedSystems?: readonly string[];
}

/** A laptop that has opened a kit continues with that kit's key, whatever its id is. */
function judgeKitKey(escrowed: readonly EscrowedKey[], imported: KitStatus['imported']): LaptopFacts['kitKey'] {
  const [found] = [SNAPSHOT_ESCROW, imported?.opened_by?.key].flatMap((id) => escrowed.filter(({ key }) => key === id));
  if (found?.paper == null) return undefined;
  return { key: found.key, doubt: hasEnoughShares(found) ? found.paper.doubt : 'too few of its shares are left' };
}

export function readLaptopFacts(
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  dataDir: string,
  escrowed: readonly EscrowedKey[],
): LaptopFacts {
  const catalog = new SnapshotStore(dataDir);
  const rehearsals = readNightlyRehearsals(journal);
  const missed = readMissedRehearsals(journal);
  const { credentials } = readCredentialsState(journal);
  const kit = readImportedKit({ journal, dataDir }, 0);
  const known = {
    mounts: readMountTable(),
    escrowed: escrowed.filter(hasEnoughShares),
    isInKeychain: (name: string) => credentials.some((one) => one.name === name),
    keptOf: readWhereabouts(journal),
    isBackupInKit: readBackupsInKit({ journal, dataDir }),
    isInKit: readSecretsInKits(
      { journal, dataDir },
      escrowed.filter(hasEnoughShares).map(({ key }) => key),
    ),
  };
  let chain: Chain | undefined;
  const chainOf = ({ runbooks, links }: LinkedFacts): Chain =>
    (chain ??= buildChain({
      runbooks: Map.groupBy(
        runbooks.map((runbook) => fillRunbook(runbook, dataDir)),
        ({ runbook }) => runbook.front.system,
      ),
      links,
      known,
      storeAddresses: readStoreAddresses(dataDir),
      jumpHosts: readJumpHosts(dataDir),
      addressesOf: (system) => catalog.latest(system)?.host?.ip_addresses ?? [],
      searchDomainsOf: (system) => catalog.latest(system)?.links?.resolver?.search ?? [],
    }));
  return {
    chainOf,
    escrowed,
    nightlyServer: readNightlyServerFacts(journal, dataDir),
    replacementsOf: (runbooks, rows) => describeReplacements(catalog, runbooks, rows),
    capacity: {
      // The data folder may not exist yet.
      freeBytes: attempt(() => freeBytes(dataDir)) ?? Infinity,
      sizesOf: (runbook, checks) => readSizes(catalog, { runbook, checks }),
      nightly: rehearsals,
    },
    standbyEvents: readStandbyEvents(journal),
    kitTimes: readKitContents(kitRoot(dataDir))?.timings.recoveries ?? [],
    kitKey: judgeKitKey(escrowed, kit),
    lockedSystems: kit?.is_locked === true ? kit.systems : [],
    servers: (runbooks) => readServerStatus({ journal, dataDir }, runbooks),
    snapshotOf(system) {
      const latest = catalog.latestId(system) ?? null;
      const last = missed.get(system);
      const refresh = catalog.history(system).last;
      return {
        latest,
        stopped: refresh?.stopped,
        hasChangedSince: (id) =>
          hasProductionChanged(catalog.find(system, id), catalog.latest(system), catalog.exclusions(system)),
        isStopped: (id) => catalog.isStopped(system, id),
        whyUnrehearsed: last?.snapshot === latest ? last.reason : undefined,
      };
    },
    deploymentOf: (system) => catalog.latest(system),
    findUnconfinable: (system) => findUnconfinable(catalog.latest(system)),
    nightlyRehearsals: (system) => rehearsals.filter((one) => one.system === system),
    comparisonsOf: (system) => createComparisonReader(journal, system),
    settledRebuilds: listSettledRebuilds(journal),
    missingBackups: (backups, runbooks) =>
      judgeMissingBackups(
        backups,
        runbooks.map((runbook) => fillLastingValues(runbook, dataDir)),
        { mounts: known.mounts, copies: readLocatedCopies(dataDir) },
      ),
    storedFindings: (system, runbooks) => listStoredFindings({ system, runbooks, journal, store: catalog }, known),
    serverFindings: (server) => findingsOfServer(journal, server),
    firstSeen: readFirstSeen(journal),
  };
}

interface StoredSystem {
  system: string;
  runbooks: readonly Runbook[];
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  store: SnapshotStore;
}

/**
 * Lists the findings that follow from what is stored, without a check. `status` loads this, so each source must be
 * quick.
 */
function listStoredFindings(stored: StoredSystem, known: KnownWays): Finding[] {
  const filled = stored.runbooks.map((runbook) => fillRunbook(runbook, stored.store.dataDir));
  const exclude = stored.runbooks.map(({ system }) => system?.definition.snapshot?.exclude).find(Boolean);
  const definition = stored.runbooks.find(({ system }) => system !== undefined)?.system?.definition;
  return [
    ...findSinglePoints(filled, known, readHostNames(stored)),
    ...listKeyFindings(stored.system, stored.runbooks, known.escrowed),
    ...listRefreshNotes(stored),
    ...listDirectoryNotes(stored),
    ...listDraftFindings(stored),
    ...(definition === undefined ? [] : listCheckFindings(definition, stored.store)),
    ...findingsOfExclusions(stored.system, exclude),
    ...listCarriedFindings(stored.journal, stored.system),
    ...findPausedBackups(stored.journal, stored.system),
    ...stored.store.unrestored(stored.system).flatMap((backup) => findingsOfUnrestored(stored.system, backup)),
  ];
}

/** A cluster's addresses are those of its load balancers. */
function readHostNames({ system, store }: StoredSystem): HostNames {
  const host = store.latest(system)?.host;
  const isServer = host != null && !isCluster(host.address);
  const own = isServer ? [host.name.toLowerCase(), ...host.ip_addresses] : [];
  return { ofProduction: own, storeAddresses: readStoreAddresses(store.dataDir) };
}

/** Blackstart has no engine for this database, so its files are restored like any others. */
function listDirectoryNotes({ system, store }: StoredSystem): Finding[] {
  const { workloads = [] } = store.latest(system) ?? {};
  if (!workloads.some(({ name, is_running }) => name === 'samba-ad-dc.service' && is_running)) return [];
  const note = createFinding(system, {
    code: 'copied-in-use',
    level: 'note',
    subject: 'Active Directory',
    text: 'Active Directory is restored from its files, which may be inconsistent if they were copied while Samba was running. An archive of "samba-tool domain backup" is not used.',
    evidence: 'After a recovery, run "samba-tool dbcheck --cross-ncs". If it fails, restore such an archive.',
    can_accept: true,
  });
  return [note];
}

function listDraftFindings({ system, runbooks }: StoredSystem): Finding[] {
  return runbooks.flatMap(listUnsafeRehearsals).map(({ message, fix }) =>
    createFinding(system, {
      code: 'draft-fault',
      level: 'at-risk',
      text: `${message} ${fix}`,
      action: actionFor(system, 'open', 'Correct the runbooks of'),
      can_accept: true,
    }),
  );
}

/** The checks warn once the snapshot is some days old. */
function listRefreshNotes({ system, runbooks, store }: StoredSystem): Finding[] {
  const { last } = store.history(system);
  if (last?.stopped !== undefined) {
    const text = describeStopped(last.stopped);
    return [createFinding(system, { code: 'stopped', level: 'note', text, since: last.stopped.since })];
  }
  if (last?.error == null) return [];
  const subject = siteOfSystem(runbooks) ?? 'production';
  const note = createFinding(system, {
    code: 'refresh-failed',
    level: 'note',
    subject,
    text: `The last refresh from ${subject} failed.`,
    evidence: last.error,
    since: last.at,
    action: actionFor(system, 'refresh'),
    is_shared: true,
  });
  return [note];
}
