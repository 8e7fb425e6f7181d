/** Plans the targets and the two runbooks of a system with snapshots: the rebuild, and the restore in place. */
import { WORKS } from '../../../contract/application.ts';
import type { RebuildVerb } from '../../../contract/rebuild.ts';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import type { Place } from '../../../contract/system.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { contains, holdsDatabaseFiles, isOn } from '../definition/rebuild/data-of-place.ts';
import { RebuildPlaces } from './rebuild-places.ts';
import type { PlannedStep } from './system-plan.ts';

export interface RebuildRequest {
  deployment: Deployment;
  /** The name of the host target, as in `snapshot.on`. */
  host: string;
  /** Which backup covers which data item. `only` selects a path inside the backup. */
  restores: readonly { backup: string; item: string; only?: string | undefined }[];
  hasHealthCheck: boolean;
  /** The targets that the system file already has. Identical ones are reused. */
  existing?: Readonly<Record<string, Place>> | undefined;
}

export interface PlannedStage {
  title: string;
  steps: PlannedStep[];
}

export interface RebuildPlan {
  /** The targets to add to the system file. */
  places: Record<string, Place>;
  /** The target of each restored data item, keyed by the item's id. */
  placeOfItem: Record<string, string>;
  /** The runbook SYSTEM-rebuild. */
  stages: PlannedStage[];
  /** The runbook SYSTEM-restore. */
  inPlace: PlannedStep[];
}

type Restore = Extract<PlannedStep, { kind: 'restore' }>;

interface RestoreOrder {
  databases: Restore[];
  files: Restore[];
  /** A restored folder contains files of a database server, so the server must not run during that restore. */
  isFilesFirst: boolean;
}

const LIVE = 'is_live';
const CONFIRM_DATA = 'I logged in and opened data that existed before the incident.';

const rebuild = (title: string, verb: RebuildVerb, more: { needs?: string[]; when?: string } = {}): PlannedStep => ({
  ...{ title, id: verb, kind: 'rebuild', do: verb },
  ...more,
});

const manual = (title: string, id: string, confirm: string, when: string) =>
  ({ title, id, kind: 'manual', confirm, when, budget: '5m' }) as const;

export function planRebuild(request: RebuildRequest): RebuildPlan {
  const { deployment, host, existing } = request;
  const places = new RebuildPlaces(deployment, host, existing);
  const planned = request.restores.flatMap(({ backup, item: id, only }) => {
    const item = deployment.data.find((one) => one.id === id);
    if (item === undefined) return [];
    const on = places.ofItem(item);
    const step: Restore = { title: titleOf(item), id: `restore-${on}`, kind: 'restore', backup, on, only };
    return [{ item, step }];
  });
  // A restore replaces the folders inside its own, so those are restored after it.
  const depthOf = ({ path }: DataItem): number =>
    planned.filter(({ item }) => item.path !== path && contains(item, path)).length;
  const restores = planned.toSorted((a, b) => depthOf(a.item) - depthOf(b.item));
  const stepsOf = (isDatabase: boolean): Restore[] =>
    restores.filter(({ item }) => (item.kind === 'database') === isDatabase).map(({ step }) => step);
  const [databases, files] = [stepsOf(true), stepsOf(false)];
  const isFilesFirst = databases.length > 0 && restores.some(({ item }) => holdsDatabaseFiles(deployment, item));
  const order = { databases, files, isFilesFirst };
  const inPlace = planInPlace(request, places.application, restores, order);
  return {
    places: places.added,
    placeOfItem: Object.fromEntries(restores.map(({ item, step }) => [item.id, step.on])),
    stages: [checkStage(), ...buildStages(deployment, order), startStage(request), handOverStage()],
    inPlace,
  };
}

function titleOf({ kind, name }: DataItem): string {
  return `Restore the ${kind} ${name.replace(/[^\w ./@-]/gu, '_').slice(0, 100)}`;
}

function checkStage(): PlannedStage {
  const overwrite = 'The target already holds this system. Stop it, and replace its configuration and data.';
  return {
    title: 'Check target',
    steps: [
      rebuild('Check the snapshot and the target', 'check-target'),
      manual('Review changes', 'review', 'I expect these changes: {{snapshot_changes}}', 'snapshot_changed'),
      manual('Stop or fence the old site', 'fence', 'The old site is stopped or fenced.', LIVE),
      rebuild('Verify that the old site is down', 'check-old-site', { when: LIVE }),
      manual('Confirm the overwrite', 'overwrite', overwrite, 'target_occupied'),
    ],
  };
}

/** A step without `needs` follows the step before it. */
function buildStages(
  { runtime, images }: Deployment,
  { databases, files, isFilesFirst }: RestoreOrder,
): PlannedStage[] {
  const isCompose = runtime.kind === 'compose';
  const hasDatabase = databases.length > 0;
  const first = isCompose && hasDatabase ? [rebuild('Load the database image', 'load-database-images')] : [];
  const ofCompose = images.length > 0 ? [rebuild('Load the images', 'load-images')] : [];
  const rest = isCompose ? ofCompose : [rebuild('Create the accounts and install the programs', 'load-images')];
  const ids = (steps: readonly PlannedStep[]): string[] => steps.map(({ id }) => id);
  const start = hasDatabase
    ? [
        rebuild('Start only the database', 'start-database', {
          needs: [...(isFilesFirst ? ids(files.slice(-1)) : ['install']), ...ids(first)],
        }),
      ]
    : [];
  const onNewHost = (steps: Restore[], needs: string[] | undefined): PlannedStep[] =>
    steps.map((step, index) => ({ ...step, new_host: true, needs: index === 0 ? needs : undefined }));
  const ends = ids([databases.at(-1), files.at(-1)].filter((step) => step !== undefined));
  const [ofDatabases, ofFiles] = [[...start, ...onNewHost(databases, undefined)], onNewHost(files, ['install'])];
  const restore = [
    ...(isFilesFirst ? [...ofFiles, ...ofDatabases] : [...ofDatabases, ...ofFiles]),
    rebuild('Verify the data against the software', 'verify-data', {
      needs: [...(ends.length === 0 ? ['install'] : ends), ...(isCompose ? ids(rest) : [])],
    }),
  ];
  return [
    { title: 'Load images', steps: [...first, ...rest] },
    {
      title: 'Install config and secrets',
      // The files of a systemd service belong to its accounts, so they cannot be installed before those exist.
      steps: [
        rebuild('Install the config, secrets and certificates', 'install', isCompose ? { needs: ['overwrite'] } : {}),
      ],
    },
    { title: 'Restore data', steps: restore },
  ].filter(({ steps }) => steps.length > 0);
}

function startStage({ hasHealthCheck }: RebuildRequest): PlannedStage {
  const title = 'Run the health check on the new host';
  return {
    title: 'Start and health check',
    steps: [
      rebuild('Start the application', 'start'),
      hasHealthCheck ? rebuild(title, 'health-check') : manual(title, 'health-check', CONFIRM_DATA, LIVE),
    ],
  };
}

function handOverStage(): PlannedStage {
  const cutover = manual('Switch users to the new site', 'cutover', 'Users reach the new site.', LIVE);
  return {
    title: 'Hand over',
    steps: [
      rebuild('List DNS changes and paused services', 'hand-over', { when: LIVE }),
      { ...cutover, budget: '15m', restores_service: true },
      rebuild('Point the system file at the new site', 'update-system-file', { when: LIVE }),
    ],
  };
}

/** A database server keeps running if a dump is loaded into it, unless its files are replaced too. */
function planInPlace(
  { deployment, hasHealthCheck }: RebuildRequest,
  on: string,
  restores: readonly { item: DataItem; step: Restore }[],
  { databases, files, isFilesFirst }: RestoreOrder,
): PlannedStep[] {
  const needed = deployment.database_servers.filter(({ id }) => restores.some(({ item }) => isOn(item, id)));
  const what = deployment.workloads
    .filter(({ name, is_running }) => is_running && !needed.some(({ id }) => id === name))
    .map(({ name }) => escapeTemplate(name));
  const around = (kind: 'stop' | 'start', title: string): PlannedStep[] =>
    what.length === 0 ? [] : [{ title, id: kind, kind, what, on }];
  const ofServers = (kind: 'stop' | 'start', title: string): PlannedStep => ({
    ...{ title, id: `${kind}-database`, kind, on },
    what: needed.map(({ id }) => escapeTemplate(id)),
  });
  const final = (steps: readonly Restore[]): PlannedStep[] =>
    steps.map((step) => ({ ...step, point_of_no_return: true }));
  const restore = isFilesFirst
    ? [
        ofServers('stop', 'Stop the database'),
        ...final(files),
        ofServers('start', 'Start the database'),
        ...final(databases),
      ]
    : final(restores.map(({ step }) => step));
  const check = { title: 'Run the health check', id: WORKS, restores_service: true };
  return [
    ...around('stop', 'Stop the application'),
    ...restore,
    ...around('start', 'Start the application'),
    hasHealthCheck
      ? { ...check, kind: 'check', check: WORKS }
      : { ...check, kind: 'manual', confirm: CONFIRM_DATA, budget: '5m', modes: { rehearsal: 'simulate' } },
  ];
}
