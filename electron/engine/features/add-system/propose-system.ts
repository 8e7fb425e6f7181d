/** Builds the proposal from the scan and the tested backups. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  type AddSettings,
  SOURCE_LABELS,
  type SystemProposal,
  type TlsSurvey,
  type ProposedData,
} from '../../../contract/add-system.ts';
import { type DataItem, type Deployment, isFromRegistry, type SnapshotImage } from '../../../contract/snapshot.ts';
import { proposeAnswers } from '../../../contract/system-answers.ts';
import { type SnapshotSettings, sourceKindOf, isOnCluster } from '../../../contract/system.ts';
import { capitalize, systemName } from '../../../contract/wording.ts';
import { SERVER_PRODUCTS } from '../../../contract/databases.ts';
import { findUncovered } from '../../snapshots/checks/judge-coverage.ts';
import { proposeMasterKey } from '../../snapshots/checks/master-key/propose-master-key.ts';
import { serverOf, holdersOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { seriesOf } from '../../snapshots/checks/data/judge-servers.ts';
import { engineOf } from '../../databases/registry.ts';
import { describeCertificates } from '../../snapshots/sources/site/site-address.ts';
import type { TestedBackup } from '../system-plan/backup-contents.ts';
import { type OfferedBackup, proposeCovers, titleOfBackup } from '../system-plan/offer-backups.ts';
import { RebuildTargets } from '../system-plan/rebuild-targets.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { proposeLogins } from '../system-plan/propose-login.ts';
import { listSettledRestores, optionalJobs, restoredFrom } from '../system-plan/plan-added.ts';
import { sandboxOf } from '../system-plan/sandbox-target.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import type { Scan } from './scan-production.ts';
import { proposeExclusions } from '../../snapshots/inventory/disposable.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { offerWithImports } from '../system-plan/offer-imports.ts';
import { awaitsRehearsal, isSound } from './usable-contents.ts';
import { type CheckSettings, isSameCheck, pickCheck } from '../../../contract/check-settings.ts';
import { NO_TLS_ON_SERVER } from '../../../contract/prerequisites.ts';
import { listSqlDatabases } from '../system-plan/health-check/plan-health-check.ts';
import { listCheckKinds } from './health-check.ts';
import { HOST_JOBS } from '../../runbooks/system-file/platforms/jobs-model.ts';
import { warnOfCertificates } from '../../snapshots/checks/certificate-holders.ts';
import { findUnconfinable } from '../../platforms/kubernetes/controllers.ts';

/** Keyed by the id of the data item. */
export type Offers = ReadonlyMap<string, readonly OfferedBackup[]>;

const PLACEMENTS = { outside: 'External', operator: 'Operator-managed' };

/** Dumps replace the files of a database server, so those are not listed. */
export const listData = (deployment: Deployment): DataItem[] =>
  findUncovered(deployment, [], []).toSorted((a, b) => Number(b.kind === 'database') - Number(a.kind === 'database'));

export function chosenOffers(offers: Offers, covers: AddSettings['covers']): { item: string; offer: OfferedBackup }[] {
  return [...offers].flatMap(([item, all]) =>
    all.filter(({ id }) => id === covers[item]).map((offer) => ({ item, offer })),
  );
}

export function typeOf(deployment: Deployment, item: DataItem): string {
  const server = serverOf(deployment, item);
  if (item.file !== undefined) return `${engineOf(item.file.engine).family} database`;
  if (server === undefined) return capitalize(item.kind);
  const series = server.version === null ? [] : [seriesOf(server.version, server.engine).join('.')];
  const placement = server.placement === undefined ? [] : [PLACEMENTS[server.placement]];
  return [...placement, SERVER_PRODUCTS[server.engine].title, ...series, 'database'].join(' ');
}

function originOf({ kind, repo_digests: [digest] }: SnapshotImage, name: string): string {
  if (kind === 'program') return 'Installed on the server';
  if (digest === undefined) return 'Only on the server';
  return /^(?!docker\.io\/)([^/]*[.:][^/]*)\//u.exec(name)?.[1] ?? 'Docker Hub';
}

/** An image in a registry is only measured when it is copied. */
const sizeOf = (image: SnapshotImage): number | null => (isFromRegistry(image) ? null : image.size);

const proposeName = ({ name }: Scan): string => (name === HOST_JOBS ? systemName(name) : capitalize(name));

export function proposeSettings(scan: Scan, offers: Offers, check: CheckSettings, tls: TlsSurvey): AddSettings {
  const { reading, existing, source } = scan;
  const { snapshot, targets, title, master_key: key, not_needed: notNeeded } = existing?.definition ?? {};
  const jobs = reading.deployment.workloads.flatMap(({ name, role }) => (role === 'job' ? name : []));
  const newJobs = optionalJobs(reading.deployment).filter((name) => snapshot?.not_paused?.includes(name) !== true);
  const exclude =
    snapshot === undefined
      ? { ...proposeExclusions(reading.deployment), ...source.settings.exclude }
      : { ...snapshot.exclude };
  const covers = Object.fromEntries(
    Object.entries(proposeCovers(offers)).filter(([id]) => snapshot !== undefined || !(id in exclude)),
  );
  const objectives = targets ?? scan.example?.main.front.targets;
  const usual = proposeAnswers(chosenOffers(offers, covers).map(({ offer }) => offer.tested.proof));
  const offered = new Set([...offers.values()].flat().flatMap(({ tested }) => tested.databases));
  const encrypted = [...offered].flatMap((database) => database.encrypted ?? []);
  return {
    name: title ?? proposeName(scan),
    into: scan.into,
    ...check,
    covers,
    exclude: Object.fromEntries(Object.entries(exclude).filter(([id]) => !(id in covers))),
    paused:
      snapshot === undefined
        ? (source.settings.paused ?? jobs)
        : [...new Set([...(snapshot.paused ?? []), ...newJobs])],
    master_key: key ?? proposeMasterKey(reading, encrypted, scan.example?.file.master_key),
    no_tls: notNeeded?.tls ?? (tls.ends === 'nowhere' ? NO_TLS_ON_SERVER : ''),
    accepts_unverified_text: false,
    rto: objectives?.rto ?? usual.rto,
    rpo: objectives?.rpo ?? usual.rpo,
    depends_on: existing?.definition.depends_on ?? [],
    ...savedClusterSettings(scan),
  };
}

function savedClusterSettings({
  existing,
}: Scan): Pick<AddSettings, 'provider_snapshots' | 'images' | 'sandbox' | 'sandbox_registry'> {
  const { snapshot, rehearsal } = existing?.definition ?? {};
  const sandbox = sandboxOf(existing?.definition);
  return {
    ...(isOnCluster(snapshot) ? { provider_snapshots: snapshot.provider_snapshots, images: snapshot.images } : {}),
    sandbox: sandbox?.kubernetes ?? '',
    sandbox_registry: sandbox === null ? '' : String(rehearsal?.values?.['registry'] ?? ''),
  };
}

/** Takes from a newer proposal whatever the person has not changed since the older one. */
export function withNewProposal(settings: AddSettings, before: AddSettings, after: AddSettings): AddSettings {
  const found = Object.entries(after.covers).filter(([id]) => !Object.hasOwn(settings.exclude, id));
  const chosen = Object.entries(settings.covers).filter(([id, choice]) => before.covers[id] !== choice);
  return {
    ...settings,
    ...(isSameCheck(settings, before) ? pickCheck(after) : {}),
    no_tls: settings.no_tls === before.no_tls ? after.no_tls : settings.no_tls,
    depends_on: isDeepStrictEqual(settings.depends_on, before.depends_on) ? after.depends_on : settings.depends_on,
    rpo: settings.rpo === before.rpo ? after.rpo : settings.rpo,
    master_key: isDeepStrictEqual(settings.master_key, before.master_key) ? after.master_key : settings.master_key,
    covers: Object.fromEntries([...found, ...chosen]),
  };
}

/** Also compares with the data that an existing system already restores, for which nothing is offered. */
export function listUnmatched(
  { reading: { deployment }, measured, existing }: Scan,
  verified: readonly TestedBackup[],
): SystemProposal['unmatched_backups'] {
  const own = Object.values(existing?.definition.backups ?? {}).map(({ at }) => posix.basename(at));
  const offers = [...offerWithImports(listData(deployment), { deployment, measured }, verified).values()].flat();
  return verified.flatMap((tested) => {
    const name = posix.basename(tested.proof.backup.pattern);
    const offered = offers.filter((offer) => offer.tested === tested);
    const isUsable = isSound(tested.proof) || tested.velero !== undefined;
    if (own.includes(name) || !isUsable || offered.some(({ is_match }) => is_match)) return [];
    return [{ title: titleOfBackup(tested, verified), choices: offered.map(({ id }) => id) }];
  });
}

function listConfigFolders({ deployment: { workloads, data }, files }: Reading): string[] {
  const stored = new Map(files.map((file) => [file.path, file]));
  const mounted = workloads.flatMap(({ mounts }) => mounts.filter(({ kind }) => kind === 'bind'));
  const paths = mounted.map(({ source }) => {
    const file = stored.get(source);
    return file?.kind === 'link' ? posix.resolve(source, '..', Buffer.from(file.content).toString()) : source;
  });
  // A data folder is also stored, without its content, if a config file is inside it.
  const isData = (path: string): boolean => data.some(({ kind, name }) => kind === 'folder' && isInside(path, name));
  return [...new Set(paths)].filter((path) => stored.get(path)?.kind === 'folder' && !isData(path)).sort();
}

function titleOf(settings: SnapshotSettings): string {
  const name = modelOf(settings).nameOf(settings);
  const label = SOURCE_LABELS[sourceKindOf(settings)];
  return name === HOST_JOBS || modelOf(settings).isWholeServer ? label : `${label} ${name}`;
}

function describeServer(
  { reading: { deployment }, existing, source }: Scan,
  item: DataItem,
): Pick<ProposedData, 'server'> {
  const server = serverOf(deployment, item);
  if (server?.placement !== 'outside') return {};
  const target = new RebuildTargets(deployment, source.settings.on, existing?.definition.places).findOutside(
    item,
    server,
  );
  return { server: { host: server.id, logins: target === undefined ? proposeLogins(server) : null } };
}

export function describeScan(scan: Scan, offers: Offers) {
  const {
    reading: { deployment, values, files },
    existing,
    source: { settings },
  } = scan;
  const restores = listSettledRestores(scan, deployment);
  return {
    change: existing === null ? 'new' : existing.definition.snapshot === undefined ? 'upgrade' : 'extend',
    source: sourceKindOf(settings),
    title: titleOf(settings),
    software: modelOf(deployment).software,
    packages: runtimeFacts(deployment).storedPackages?.length,
    host: runtimeFacts(deployment).cluster?.context ?? deployment.host?.address ?? null,
    services: deployment.workloads.map(({ name, role, image }) => {
      const stored = deployment.images.find(({ id }) => id === image?.id);
      return {
        name,
        role,
        image: image && stored ? { ...image, source: originOf(stored, image.name), size: sizeOf(stored) } : null,
      };
    }),
    other_images: deployment.images
      .filter(({ id }) => !deployment.workloads.some(({ image }) => image?.id === id))
      .map(sizeOf),
    data: listData(deployment).map((item) => ({
      id: item.id,
      name: item.name,
      type: typeOf(deployment, item),
      size: item.size,
      services: item.workloads,
      warning: warnOfCertificates(deployment, item),
      stored_in: holdersOf(deployment, item).map(({ id, name }) => ({ id, name })),
      ...describeServer(scan, item),
      restored_from: restoredFrom(restores, deployment, item) ?? null,
      choices: (offers.get(item.id) ?? []).map(({ id, backup, title, made_at, evidence, is_match, only, tested }) => ({
        id,
        backup,
        title,
        made_at,
        evidence,
        is_match,
        ...(isVeleroPath(only) || awaitsRehearsal(tested.proof) ? ({ is_unverified: true } as const) : {}),
      })),
    })),
    secrets: Object.entries(values.secrets).map(([name, { found_in }]) => ({ name, found_in })),
    certificates: describeCertificates(deployment),
    files: files.filter(({ kind }) => kind === 'file').length,
    config_folders: listConfigFolders(scan.reading),
    has_operator_database: deployment.database_servers.some(({ placement }) => placement === 'operator'),
    has_cluster_controller: findUnconfinable(deployment) !== null,
    check_kinds: listCheckKinds(scan),
    sql_databases: listSqlDatabases(deployment).map(({ id }) => id),
  } satisfies Partial<SystemProposal>;
}
