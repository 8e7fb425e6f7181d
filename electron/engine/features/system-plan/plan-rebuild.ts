/** Plans the targets and the two runbooks of a system with snapshots: the rebuild, and the restore in place. */
import { RDS_SCHEME } from '../../../contract/rds.ts';
import { HEALTH_CHECK } from '../../../contract/application.ts';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import type { ListedStep, StandardStep } from '../../../contract/listed-step.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { MAX_PARALLEL_RESTORES } from '../../../contract/stage-request.ts';
import type { SystemFile, Target } from '../../../contract/system.ts';
import { asTitle } from '../../runbooks/authoring/runbook-text.ts';
import { contains, holdsDatabaseFiles, isOn, serverOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { CONFIRM_DATA } from '../../runbooks/system-file/rebuild/listed-steps.ts';
import { listSqlDatabases } from './health-check/plan-health-check.ts';
import type { OutsideSettings } from '../../../contract/outside-server.ts';
import { RebuildTargets } from './rebuild-targets.ts';
import { arrangeInLanes, type GroupedStep, type Lanes, unlessImplied } from './restore-lanes.ts';
import type { PlannedStep } from './system-plan.ts';
import { platformOf } from '../../platforms/registry.ts';
import { planImports, type PlannedRestore } from './plan-imports.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

export interface RebuildRequest {
  deployment: Deployment;
  /** The name of the host or cluster target, as in `snapshot.on`. */
  host: string;
  restores: readonly PlannedRestore[];
  hasHealthCheck: boolean;
  outside?: OutsideSettings | undefined;
  /** The ids of the data items that need no backup. */
  excluded?: readonly string[] | undefined;
  /** The targets that the system file already has. Identical ones are reused. */
  existing?: Readonly<Record<string, Target>> | undefined;
}

export interface PlannedStage {
  title: string;
  steps: ListedStep[];
}

export interface RebuildPlan {
  /** The targets to add to the system file. */
  places: Record<string, Target>;
  /** The secrets that those targets name. */
  secrets: Record<string, SecretSpec>;
  /** The target of each restored data item, keyed by the item's id. */
  placeOfItem: Record<string, string>;
  /** The runbook SYSTEM-rebuild. */
  stages: PlannedStage[];
  /** The same steps in the orders of earlier releases, by which their unedited runbooks are recognised. */
  earlierStages: PlannedStage[][];
  imports: SystemFile['imports'];
  /** The runbook SYSTEM-restore. */
  inPlace: PlannedStep[];
}

/** The last step of a restore in place, with and without a health check. */
export const HEALTH_STEPS = {
  automated: { title: 'Run the health check', fields: { kind: 'check', check: HEALTH_CHECK } },
  manual: {
    title: 'Confirm that the data is back',
    fields: { kind: 'manual', confirm: CONFIRM_DATA, budget: '5m', modes: { rehearsal: 'simulate' } },
  },
} as const;

type Restore = Extract<PlannedStep, { kind: 'restore' }>;

interface RestoreOrder {
  databases: Restore[];
  files: Restore[];
  /** A restored folder contains files of a database server, so the server must not run during that restore. */
  isFilesFirst: boolean;
  /** Keyed by the id of the step. */
  groups: ReadonlyMap<string, GroupedStep['group']>;
  lanes: number;
}

export function planRebuild(request: RebuildRequest): RebuildPlan {
  const { deployment, host, existing, outside, excluded = [] } = request;
  const places = new RebuildTargets(deployment, host, existing, outside);
  const { imports, stages: importStages } = planImports(request.restores, deployment, places);
  const direct = request.restores.filter((restore) => restore.import === undefined);
  const planned = direct.flatMap(({ backup, item: id, on: known, only, database }) => {
    const item = deployment.data.find((one) => one.id === id);
    if (item === undefined) return [];
    const on = known ?? places.ofItem(item);
    const step: Restore = { title: titleOf(item), id: `restore-${on}`, kind: 'restore', backup, on, only, database };
    return [{ item, step }];
  });
  // An operator's database needs a target even without a restore, because the rebuild verifies that it has data.
  for (const item of deployment.data) if (serverOf(deployment, item)?.placement === 'operator') places.ofItem(item);
  const managed = Object.keys(outside?.provider_snapshots ?? {});
  const isOnRds = Object.values(outside?.provider_snapshots ?? {}).map((name) => name.startsWith(RDS_SCHEME));
  for (const item of deployment.data)
    if (managed.some((id) => isOn(item, id)) && !excluded.includes(item.id)) places.ofItem(item);
  // A restore replaces the folders and database files inside its own, so those are restored after it.
  const depthOf = ({ path, file }: DataItem): number =>
    file !== undefined
      ? planned.length
      : planned.filter(({ item }) => item.path !== path && contains(item, path)).length;
  const restores = planned.toSorted((a, b) => depthOf(a.item) - depthOf(b.item));
  const stepsOf = (isDatabase: boolean): Restore[] =>
    restores
      .filter(({ item }) => (item.kind === 'database' && item.file === undefined) === isDatabase)
      .map(({ step }) => step);
  const databases = stepsOf(true);
  const files = stepsOf(false);
  // An SQL server whose files are restored is started first too, so that it gets the accounts and is examined.
  const copied = restores.flatMap(({ item }) => item.files_of ?? []);
  // So is one that has to be unsealed before its clients start.
  const sealed = deployment.data.filter((item) => serverOf(deployment, item)?.seal !== undefined);
  const examined = [...listSqlDatabases(deployment), ...sealed].filter(
    (item) => copied.some((id) => isOn(item, id)) && !excluded.includes(item.id),
  );
  for (const item of examined) places.ofItem(item);
  const items = restores.map(({ item }) => item);
  // Any other server starts with the application, from its restored files.
  const servers = deployment.database_servers.filter(({ id }) =>
    [...items, ...examined].some((item) => isOn(item, id)),
  );
  const loaded = { ...deployment, database_servers: servers };
  const isFilesFirst = servers.length > 0 && restores.some(({ item }) => holdsDatabaseFiles(loaded, item));
  const groups = new Map(restores.map(({ item, step }) => [step.id, groupOf(item, items, deployment)]));
  const order = { databases, files, isFilesFirst, groups, lanes: MAX_PARALLEL_RESTORES };
  const inPlace = withParallelRestores(planInPlace(request, places.application, restores, order), order);
  const stagesWith = (lanes: number, fileLanes = lanes): PlannedStage[] => [
    { title: 'Check target', steps: ['check-target', 'review', 'fence', 'check-old-site', 'overwrite'] },
    ...(isOnRds.includes(true) ? [{ title: 'Restore on RDS', steps: ['restore-rds' as const] }] : []),
    ...buildStages(loaded, { ...order, lanes }, fileLanes, isOnRds.includes(false) ? ['provider-snapshot'] : []),
    ...(places.needsUnsealing ? [{ title: 'Unseal', steps: ['unseal' as const] }] : []),
    ...importStages,
    { title: 'Start and health check', steps: ['start', ...listChecks(request)] },
    { title: 'Hand over', steps: [...listHandover(deployment), 'update-system-file'] },
  ];
  return {
    places: places.added,
    secrets: places.secrets,
    placeOfItem: Object.fromEntries(restores.map(({ item, step }) => [item.id, step.on])),
    // All folders start at once, so that they share their commands. The run limits how many are read at a time.
    stages: stagesWith(MAX_PARALLEL_RESTORES, Infinity),
    earlierStages: [stagesWith(MAX_PARALLEL_RESTORES), stagesWith(1)],
    imports,
    inPlace,
  };
}

/**
 * The databases of a server share its roles, and a folder replaces those inside it. A database file can be in any folder.
 * Each claim needs a temporary pod, and only one is known to fit the cluster's quota.
 * @param items Outer folders come first.
 */
function groupOf(item: DataItem, items: readonly DataItem[], deployment: Deployment): GroupedStep['group'] {
  if (item.file !== undefined) return null;
  if (item.kind === 'database') return serverOf(deployment, item)?.id ?? null;
  if (modelOf(deployment).site !== 'server') return null;
  return (items.find((outer) => contains(outer, item.path)) ?? item).id;
}

function arrange({ groups, lanes }: RestoreOrder, steps: readonly Restore[], start: string[]): Lanes {
  const grouped = steps.map(({ id }) => ({ id, group: groups.get(id) ?? null }));
  return arrangeInLanes(grouped, start, lanes);
}

function listChecks({ hasHealthCheck }: RebuildRequest): ListedStep[] {
  return [hasHealthCheck ? 'health-check' : 'confirm-data', 'compare'];
}

function listHandover(deployment: Deployment): ListedStep[] {
  return modelOf(deployment).hasOnlyJobs ? ['hand-over-jobs'] : ['hand-over', 'cutover'];
}

function titleOf({ kind, name }: DataItem): string {
  return `Restore the ${kind} ${asTitle(name)}`;
}

/** @param manual The steps in which a person restores a database server. */
function buildStages(
  deployment: Deployment,
  order: RestoreOrder,
  fileLaneCount: number,
  manual: readonly StandardStep[],
): PlannedStage[] {
  const { databases, files, isFilesFirst } = order;
  const hasDatabase = databases.length > 0 || isFilesFirst;
  const preparation = platformOf(deployment).planning.prepare(deployment, hasDatabase);
  const { title, steps: loads, install, beforeDatabase, beforeVerifying } = preparation;
  const fileLanes = arrange({ ...order, lanes: fileLaneCount }, files, ['install']);
  const databaseLanes = arrange(order, databases, ['start-database']);
  const start: ListedStep[] = hasDatabase
    ? [
        {
          do: preparation.start,
          needs: [...(isFilesFirst ? fileLanes.ends : ['install']), ...beforeDatabase, ...manual],
        },
      ]
    : [];
  const listed = (steps: Restore[], { needs }: Lanes, before?: string): ListedStep[] =>
    steps.map(({ id, title, backup, on, only, database }, index) => ({
      title,
      backup,
      on,
      only,
      database,
      needs: unlessImplied(needs.get(id), steps[index - 1]?.id ?? before),
    }));
  const ends = hasDatabase && databases.length === 0 ? ['start-database'] : [...databaseLanes.ends, ...fileLanes.ends];
  const ofDatabases = [...start, ...listed(databases, databaseLanes, 'start-database')];
  const ofFiles = listed(files, fileLanes);
  const verify: ListedStep = {
    do: 'verify-data',
    needs: [...(ends.length === 0 ? ['install'] : ends), ...beforeVerifying, ...manual],
  };
  const stages: PlannedStage[] = [
    { title, steps: order.lanes === 1 ? loads : loads.map(startedAtOnce) },
    {
      title: 'Install config and secrets',
      steps: [...install, ...manual.map((name) => ({ do: name, needs: ['install'] }))],
    },
    {
      title: 'Restore data',
      steps: [...(isFilesFirst ? [...ofFiles, ...ofDatabases] : [...ofDatabases, ...ofFiles]), verify],
    },
  ];
  return stages.filter(({ steps }) => steps.length > 0);
}

/** The application's images are usually the longest transfer, so they do not wait for the database's. */
const startedAtOnce = (step: ListedStep, index: number): ListedStep =>
  step === 'load-images' && index > 0 ? { do: step, needs: ['overwrite'] } : step;

/** Lets each series of restore steps run in parallel, and the step after it wait for all of them. */
function withParallelRestores(steps: readonly PlannedStep[], order: RestoreOrder): PlannedStep[] {
  const needs = new Map<string, string[]>();
  let start: string[] = [];
  let series: string[] = [];
  for (const { id, kind } of steps) {
    if (kind === 'restore') {
      series.push(id);
      continue;
    }
    const all = [order.databases, order.files].map((restores) =>
      arrange(
        order,
        restores.filter((one) => series.includes(one.id)),
        start,
      ),
    );
    for (const [restore, waitsFor] of all.flatMap((lanes) => [...lanes.needs])) needs.set(restore, waitsFor);
    if (series.length > 0)
      needs.set(
        id,
        all.flatMap(({ ends }) => ends),
      );
    start = [id];
    series = [];
  }
  return steps.map((step, index) => ({ ...step, needs: unlessImplied(needs.get(step.id), steps[index - 1]?.id) }));
}

/** A database server keeps running if a dump is loaded into it, unless its files are replaced too. */
function planInPlace(
  { deployment, hasHealthCheck }: RebuildRequest,
  on: string,
  restores: readonly { item: DataItem; step: Restore }[],
  { databases, files, isFilesFirst }: RestoreOrder,
): PlannedStep[] {
  const needed = deployment.database_servers.filter(
    ({ id, placement }) => placement === undefined && restores.some(({ item }) => isOn(item, id)),
  );
  const { canStop } = platformOf(deployment).planning;
  const what = deployment.workloads
    .filter(({ name }) => canStop(name))
    .filter(({ name, is_running }) => is_running && !needed.some(({ id }) => id === name))
    .map(({ name }) => escapeTemplate(name));
  const around = (kind: 'stop' | 'start', title: string): PlannedStep[] =>
    what.length === 0 ? [] : [{ title, id: kind, kind, what, on }];
  const ofServers = (kind: 'stop' | 'start', title: string): PlannedStep => ({
    title,
    id: `${kind}-database`,
    kind,
    on,
    what: needed.map(({ id }) => escapeTemplate(id)),
  });
  const final = (steps: readonly Restore[]): PlannedStep[] =>
    steps.map((step) => ({ ...step, point_of_no_return: true }));
  const restore =
    isFilesFirst && needed.length > 0
      ? [
          ofServers('stop', 'Stop the database'),
          ...final(files),
          ofServers('start', 'Start the database'),
          ...final(databases),
        ]
      : final(restores.map(({ step }) => step));
  const { title, fields } = hasHealthCheck ? HEALTH_STEPS.automated : HEALTH_STEPS.manual;
  return [
    ...around('stop', 'Stop the application'),
    ...restore,
    ...around('start', 'Start the application'),
    { title, id: HEALTH_CHECK, restores_service: true, ...fields },
  ];
}
