/** Lists the settings of a system, with the values that each can take. */
import { CheckKind, NO_CHECK } from '../../../contract/check-settings.ts';
import { listHealthChecks, mainCheckOf } from '../../../contract/health-checks.ts';
import { OtherSource } from '../../../contract/check.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import type { SystemSettings } from '../../../contract/system-settings.ts';
import { type Backup, isOnCluster, type SystemFile } from '../../../contract/system.ts';
import { databaseOf } from '../../databases/registry.ts';
import { pausedServices } from '../../rebuild/paused-workloads.ts';
import { providerSnapshotsOf } from '../../runbooks/system-file/cluster/provider-snapshots.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { serverOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { isExcluded } from '../../snapshots/checks/judge-coverage.ts';
import { listExclusions } from '../../snapshots/links/link-systems.ts';
import { listData, typeOf } from '../add-system/propose-system.ts';
import { listSettledRestores, restoredFrom } from '../system-plan/plan-added.ts';
import { sandboxOf } from '../system-plan/sandbox-target.ts';
import type { StoredScan, StoredSystem } from './stored-system.ts';
import { listBuckets } from '../add-system/bucket-copy.ts';
import { listUncovered } from '../../health/uncovered.ts';
import { listChecks } from '../health-checks/list-checks.ts';

export function viewSettings(stored: StoredSystem): SystemSettings {
  const { definition, runbooks, scan, health } = stored;
  const { snapshot } = definition;
  return {
    backups: Object.entries(definition.backups ?? {}).map(([name, backup]) => ({ name, ...locationsOf(backup) })),
    ...(scan === null ? { data: [], services: [], paused: [], secrets: [] } : viewScan(scan)),
    ...(snapshot !== undefined &&
      ('systemd' in snapshot || 'server' in snapshot) && { data_folders: snapshot.data ?? [] }),
    exclusions: viewExclusions(stored),
    master_key: definition.master_key ?? null,
    ...viewCheck(definition),
    scripts: definition.scripts,
    checks: listChecks(definition, health),
    uncovered: scan === null ? [] : listUncovered(scan.snapshot, listHealthChecks(definition)),
    checked_at: health?.at ?? null,
    parameters: Object.keys(definition.values ?? {}).flatMap((name) => {
      const param = runbooks[0]?.front.params?.[name];
      return param === undefined ? [] : { name, label: param.prompt ?? name, value: String(param.default ?? '') };
    }),
    cluster: viewCluster(definition),
    site: definition.snapshot?.on ?? null,
    has_baseline: scan?.measured != null,
    has_read_only_key: definition.snapshot?.identity !== undefined,
    has_credentials: runbooks.flatMap(credentialsOf).some((name) => name !== SNAPSHOT_CREDENTIAL),
  };
}

export function credentialsOf({ front, system }: Runbook): string[] {
  return [front.secrets, system?.definition.secrets]
    .flatMap((secrets) => Object.values(secrets ?? {}))
    .flatMap(({ sources }) => sources)
    .flatMap((source) => (source !== 'prompt' && 'keychain' in source ? source.keychain : []));
}

export function locationsOf(backup: Backup): Omit<SystemSettings['backups'][number], 'name'> {
  const { or_at: other = null } = backup;
  return { at: OtherSource.strip().parse(backup), or_at: typeof other === 'string' ? { at: other } : other };
}

function viewScan(scan: StoredScan) {
  const { deployment } = scan.reading;
  const { settings } = scan.source;
  const restores = listSettledRestores(scan, deployment);
  const managed = { ...providerSnapshotsOf(settings) };
  const buckets = listBuckets(deployment).map(({ id, name }) => {
    const named = settings.copies?.[id];
    return {
      id,
      name: `s3://${name}`,
      type: 'Bucket',
      restored_from: named === undefined ? null : (named.copy?.at ?? 'of this system'),
      is_excluded: settings.exclude?.[id] !== undefined,
    };
  });
  const { alwaysPaused = [] } = runtimeFacts(deployment);
  return {
    data: [
      ...listData(deployment).map((item) => ({
        id: item.id,
        name: item.name,
        type: typeOf(deployment, item),
        restored_from:
          restoredFrom(restores, deployment, item) ?? managed[serverOf(deployment, item)?.id ?? ''] ?? null,
        is_excluded: isExcluded(deployment, Object.keys(settings.exclude ?? {}), item),
      })),
      ...buckets,
    ],
    services: deployment.workloads.map(({ name }) => name).filter((name) => !alwaysPaused.includes(name)),
    paused: pausedServices(deployment, settings),
    secrets: scan.snapshot.secrets.map(({ name }) => name),
  };
}

/** A snapshot no longer lists a service that is excluded. */
function viewExclusions({ scan, definition }: StoredSystem): SystemSettings['exclusions'] {
  const reasons = new Map(Object.entries(definition.snapshot?.exclude ?? {}));
  const titles = new Map([...reasons.keys()].map((id) => [id, id]));
  if (scan !== null) {
    const { deployment } = scan.reading;
    for (const item of deployment.data) titles.set(item.id, `${typeOf(deployment, item)} ${item.name}`);
    for (const { name } of deployment.workloads) titles.set(name, `Service ${name}`);
    for (const id of listExclusions(deployment)) titles.set(id, titles.get(id) ?? id);
  }
  return [...titles].map(([id, title]) => ({ id, title, reason: reasons.get(id) ?? '' }));
}

function viewCheck(system: SystemFile) {
  const { places = {}, snapshot } = system;
  const works = mainCheckOf(system);
  const check = listChecks(system, null).find(({ position }) => position === 'direct')?.settings ?? NO_CHECK;
  const sql_databases = Object.entries(places).flatMap(([id, place]) => {
    const database = databaseOf(place);
    // A new server need not have a client for a database file.
    const isUsable = database?.engine.sql !== undefined && (database.by !== 'path' || id === check.query_database);
    return isUsable ? { id, name: database.address } : [];
  });
  const isPossible = { none: true, page: true, query: sql_databases.length > 0, command: !isOnCluster(snapshot) };
  return {
    check,
    is_check_unverified: works !== undefined && 'http' in works && works.unverified === true,
    check_kinds: CheckKind.options.filter((kind) => isPossible[kind] || kind === check.check),
    sql_databases,
  };
}

function viewCluster(definition: SystemFile): SystemSettings['cluster'] {
  const { snapshot, places, rehearsal } = definition;
  const place = isOnCluster(snapshot) ? places?.[snapshot.on] : undefined;
  if (typeof place !== 'object' || !('kubernetes' in place)) return null;
  const sandbox = sandboxOf(definition)?.kubernetes ?? '';
  const registry = sandbox && String(rehearsal?.values?.['registry'] ?? '');
  return { context: place.kubernetes, kubeconfig: place.kubeconfig ?? '', sandbox, registry };
}
