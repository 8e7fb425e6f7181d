/** Lists the findings that follow from what is stored, without a check. `status` loads this, so each source must be quick. */
import { listKeyFindings } from './key-findings.ts';
import { isCluster } from '../../../contract/cluster-address.ts';
import type { Finding } from '../../../contract/findings.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { describeStopped } from '../../../contract/snapshot-changes.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import { listDraftFaults } from '../../runbooks/format/drafts/draft-faults.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import type { SnapshotStore } from '../../snapshots/store/store.ts';
import { fillRunbook } from './filled-runbook.ts';
import type { KnownWays } from './recovery-needs.ts';
import { readStoreAddresses } from '../../backups/sources/store-addresses.ts';
import { findSinglePoints, type HostNames } from './single-points.ts';
import { listCarriedFindings } from '../../recovery/incident/carried-findings.ts';
import { findingsOfUnrestored } from '../../snapshots/store/unrestored-files.ts';
import { findingsOfExclusions } from './exclusions.ts';
import { listCheckFindings } from '../health-checks/check-findings.ts';

export interface StoredSystem {
  system: string;
  runbooks: readonly Runbook[];
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  store: SnapshotStore;
}

export function listStoredFindings(stored: StoredSystem, known: KnownWays): Finding[] {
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
  return runbooks.flatMap(listDraftFaults).map(({ message, fix, isCertain }) =>
    createFinding(system, {
      code: 'draft-fault',
      level: isCertain ? 'at-risk' : 'note',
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
