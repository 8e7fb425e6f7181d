/** The pre-flight check of all systems of an incident. It changes nothing on any target. */
import { parseClusterAddress } from '../../../contract/cluster-address.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { IncidentCheck, OldSiteCheck, SystemCheck } from '../../../contract/incident-check.ts';
import type { IncidentRequest } from '../../../contract/incident-start.ts';
import { listFindings, sumNeeds } from '../../../contract/target-tests.ts';
import type { DiskUse } from '../../../contract/rebuild.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { isRebuild } from '../../../contract/step.ts';
import { systemName } from '../../../contract/wording.ts';
import { createTurns } from '../../base/platform/turns.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { siteOfHost } from '../../runbooks/system-file/site-of.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { checkRebuildTarget } from '../test-targets/check-rebuild-target.ts';
import { asTargetTest, testTargets } from '../test-targets/test-targets.ts';
import { namespaceOfRun } from './cluster-plans.ts';
import { findConflicts, type Tenant } from './find-conflicts.ts';
import { type PlannedSystem, planIncident } from './plan-incident.ts';
import { siteKeyOf } from './select-systems.ts';
import { withMovedHosts } from './moved-hosts.ts';
import { listProvidedEarlier } from './cluster-neighbours.ts';
import { findingsOfPoint } from '../../../contract/restore-points.ts';
import { countFindings } from '../../../contract/findings.ts';
import { listServerPackages } from './order-rebuilds.ts';
import { nameLogin, parseHostAddress, type RefusedLogin } from '../../../contract/host-address.ts';

type BackupProblems = NonNullable<IncidentCheck['backups']>;

interface Checked extends SystemCheck {
  planned: PlannedSystem;
  snapshot: Snapshot | null;
  disks: DiskUse[];
}

/** An SSH server accepts ten sessions on one connection by default. */
const AT_ONCE = 3;
const WORST_FIRST: readonly OldSiteCheck['state'][] = ['answers', 'unknown', 'silent'];

/** The readiness checks of a runbook refuse to run twice at once, as they would after a quickly corrected address. */
const ofRunbook = createTurns();

/** A rehearsal uses none of the real targets, so none is checked. */
export function checkIncident(
  folder: DataFolder,
  request: IncidentRequest,
  listings: RestorePointListings = new Map(),
): Promise<IncidentCheck> {
  return folder.library.withOneListing(() => checkAll(folder, request, listings));
}

async function checkAll(
  folder: DataFolder,
  request: IncidentRequest,
  listings: RestorePointListings,
): Promise<IncidentCheck> {
  const { systems } = await withMovedHosts(folder, await planIncident(folder, request, listings), listings);
  const inLane = createTurns();
  const checks = new Map<string | undefined, Promise<Checked>>();
  for (const [index, planned] of (request.mode === 'live' ? systems : []).entries()) {
    const ofServer = checks.get(planned.server);
    const check = async (): Promise<Checked> => {
      const server = isMergeable(await ofServer) ? planned.server : undefined;
      return checkSystem(folder, { ...planned, server }, systems, listings);
    };
    checks.set(planned.system, inLane(String(index % AT_ONCE), check));
  }
  const checked = await Promise.all(checks.values());
  const backups = await Promise.all(checked.map(({ planned }) => checkBackups(folder, planned, listings)));
  const keys = checked.flatMap(({ rebuild, targets }) =>
    [rebuild, ...targets.flatMap(({ findings }) => findings)].flatMap((one) => one?.host_key ?? []),
  );
  return {
    systems: checked.map(({ system, targets, rebuild }) => ({ system, targets, rebuild })),
    conflicts: findConflicts(checked.flatMap(asTenant)),
    host_keys: [...new Map(keys.map((key) => [key.host, key])).values()],
    refused_logins: [...new Map(checked.flatMap(listRefusedLogins).map((one) => [nameLogin(one), one])).values()],
    old_sites: mergeOldSites(checked),
    backups: backups.flat(),
  };
}

/** Only the new server is offered a password, because the system's other hosts may be in an attacker's hands. */
function listRefusedLogins({ planned, rebuild, targets }: Checked): RefusedLogin[] {
  const host = parseHostAddress(planned.target ?? '')?.host;
  const all = rebuild?.findings ?? targets.flatMap(({ findings }) => findings);
  return all
    .flatMap(({ refused }) => refused ?? [])
    .filter(({ destination }) => destination.split('@').at(-1) === host);
}

/** A target with another release, or one that is in use, gets none of the server's software. */
const isMergeable = (server: Checked | undefined): boolean =>
  server?.rebuild?.findings.some(({ is_jobs_only }) => is_jobs_only) === false;

async function checkSystem(
  folder: DataFolder,
  planned: PlannedSystem,
  all: readonly PlannedSystem[],
  listings: RestorePointListings,
): Promise<Checked> {
  const { system, runbook, locator: id, params, problem } = planned;
  const empty = { system, planned, rebuild: null, snapshot: null, disks: [] };
  try {
    if (problem !== null) throw problem;
    if (isRebuild(runbook)) {
      const provided = [
        ...listProvidedEarlier(folder.dataDir, all, planned),
        ...listServerPackages(folder.dataDir, all, planned),
      ];
      const hasTenants = all.some(({ server }) => server === system);
      const otherSystems = all.map((other) => other.system).filter((name) => name !== system);
      const rebuild = await checkRebuildTarget(folder, id, params, listings, { provided, hasTenants, otherSystems });
      const snapshot = new SnapshotCatalog(folder.dataDir).find(system, rebuild.snapshot?.id ?? '');
      return { ...empty, targets: [asTargetTest(rebuild)], rebuild, snapshot, disks: rebuild.disks ?? [] };
    }
    const tests = await ofRunbook(`${folder.dataDir}/${runbook.front.id}`, () => testTargets(folder, id, params));
    const { copies } = await folder.runs.prepare({ id, mode: 'live', params }, listings);
    const disks = tests.flatMap(({ room }) =>
      room === undefined ? [] : [{ mount: room.disk, free: room.free_bytes, needed: sumNeeds(room.needs, copies) }],
    );
    return { ...empty, targets: listFindings(tests, copies), disks };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    const finding = { about: 'address', outcome: 'fail', words: describeError(thrown) } as const;
    return { ...empty, targets: [{ title: systemName(system), findings: [finding] }] };
  }
}

async function checkBackups(
  { runs }: DataFolder,
  { system, locator: id, params }: PlannedSystem,
  listings: RestorePointListings,
): Promise<BackupProblems> {
  const prepared = await runs.prepare({ id, mode: 'live', params }, listings).catch((thrown: unknown) => {
    // The check of the system reports why it cannot be prepared.
    if (thrown instanceof EngineError) return null;
    throw thrown;
  });
  return (prepared?.copies ?? []).flatMap(({ title, found, problem, chosen }): BackupProblems => {
    if (found === 'missing' || found === 'unknown') {
      const text = `Backup “${title}”: ${problem ?? 'The selected restore point does not exist.'}`;
      return [{ system, outcome: found === 'missing' ? 'fail' : 'unknown', text }];
    }
    const findings = chosen === null ? [] : findingsOfPoint(chosen);
    if (findings.length === 0) return [];
    return [{ system, outcome: 'warn', text: `Backup “${title}” has ${countFindings(findings)}.` }];
  });
}

function asTenant({ planned: { system, site, target, runbook, params }, snapshot, disks, rebuild }: Checked): Tenant[] {
  const cluster = parseClusterAddress(target ?? '');
  const where = cluster === null ? (target === null ? site : siteOfHost(target)) : `kubernetes://${cluster.context}`;
  const namespace = namespaceOfRun(runbook, params) ?? null;
  const addresses = rebuild?.addresses ?? {};
  return where === null ? [] : [{ system, site, target: where, snapshot, namespace, disks, addresses }];
}

/** Each system has its own ports, so a site is only silent if it is silent for all of them. */
function mergeOldSites(checked: readonly Checked[]): OldSiteCheck[] {
  const probes = checked.flatMap(({ planned, rebuild }) =>
    rebuild?.old_site === undefined ? [] : { ...rebuild.old_site, site: siteKeyOf(planned) },
  );
  return [...Map.groupBy(probes, ({ site }) => site)].map(([site, own]) => {
    const state = WORST_FIRST.find((worst) => own.some((one) => one.state === worst)) ?? 'unknown';
    const texts = own.filter((one) => one.state === state).map(({ text }) => text);
    return { site, state, text: [...new Set(texts)].join(' ') };
  });
}
