/** Compares two states of production. No side effects. */
import { NO_LINKS, type Links, type Need } from '../../../contract/links.ts';
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import { type DatabaseServer, imagesOf, NO_HINT, type SnapshotChange, hasLayers } from '../../../contract/snapshot.ts';
import type { ProductionState } from './describe-reading.ts';
import { isClusterWideFile, releasePaths } from './kubernetes-files.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { describeJob } from '../../../contract/host-jobs.ts';
import { rankServerChanges } from './server-changes.ts';
import { listDoubtfulPrograms } from './unencrypted-data.ts';

/** `shown` is what people see of it. A difference in `hidden` alone is reported as "changed". */
type Fact = { name: string; shown: string; hidden?: unknown };
interface Aspect {
  what: SnapshotChange['what'];
  prerequisite: Prerequisite;
  factsOf: (state: ProductionState, other: ProductionState) => Fact[];
}

const listed = (texts: readonly string[]): string => texts.toSorted().join(', ') || 'none';
const ofWorkloads =
  (show: (workload: ProductionState['workloads'][number]) => Omit<Fact, 'name'>): Aspect['factsOf'] =>
  ({ workloads }) =>
    workloads.map((workload) => ({ name: workload.name, ...show(workload) }));

const hasSettingsOf = ({ database_settings: all = [] }: ProductionState, id: string): boolean =>
  all.some(({ server }) => server === id);

/** An earlier release, or its installed script, reads less. That is no change in production. */
function comparablePart(server: DatabaseServer, other: ProductionState): DatabaseServer {
  const counterpart = other.database_servers.find(({ id }) => id === server.id);
  if (counterpart?.databases[0]?.is_empty !== undefined) return server;
  const databases = server.databases.map((database) => ({ ...database, locale: undefined, is_empty: undefined }));
  return { ...server, databases, has_jobs: undefined };
}

const countEmpty = ({ database_servers: servers }: ProductionState): number =>
  servers.flatMap(({ databases }) => databases).filter((database) => database.is_empty === true).length;

/** Connections open and close, so one that is missing from the reading is no news. Neither is an address without data. */
function hasOtherLinks(
  { links: now = NO_LINKS }: ProductionState,
  { links: old = NO_LINKS }: ProductionState,
): boolean {
  const connected = old.needs.flatMap(({ name, found_by: foundBy }) => (foundBy === 'connection' ? name : []));
  const isSteady = ({ name, found_by: foundBy }: Need): boolean =>
    !connected.includes(name) || !['connection', 'network'].includes(foundBy);
  const stateOf = (links: Links): string =>
    JSON.stringify({ ...links, addresses: undefined, needs: links.needs.filter(isSteady) });
  return stateOf(now) !== stateOf(old);
}

/** Earlier releases did not read these fields of a runtime. */
const LATER_FIELDS = [
  'create_options',
  'time_zone',
  'cluster_wide',
  'capabilities',
  'own_units',
  'modified_programs',
  'workload_identities',
];
const lackedFields = ({ runtime }: ProductionState): string[] =>
  LATER_FIELDS.filter((field) => !JSON.stringify(runtime).includes(`"${field}":`));

const historyOf = ({ runtime }: ProductionState): string | undefined =>
  runtime.kind === 'kubernetes' ? JSON.stringify([runtime.history, runtime.git_revisions]) : undefined;

/** Without a change, a reading still replaces a snapshot if it adds settings, has other gaps, or cannot confirm an empty database. */
export function supersedes(reading: ProductionState, snapshot: ProductionState): boolean {
  if (hasOtherLinks(reading, snapshot) || historyOf(reading) !== historyOf(snapshot)) return true;
  // The small state of a server changes daily.
  if (reading.images.some((image, index) => hasLayers(image) && image.id !== snapshot.images[index]?.id)) return true;
  // Only a new snapshot records that these really are programs.
  if (listDoubtfulPrograms(snapshot).length > 0) return true;
  const addsSettings = reading.database_settings?.some(({ server }) => !hasSettingsOf(snapshot, server)) === true;
  const hasOtherGaps = JSON.stringify(reading.gaps) !== JSON.stringify(snapshot.gaps);
  const addsFields = lackedFields(reading).length < lackedFields(snapshot).length;
  return addsFields || addsSettings || hasOtherGaps || countEmpty(reading) < countEmpty(snapshot);
}

function listServices(state: ProductionState): ProductionState['workloads'] {
  const { jobs = [] } = runtimeFacts(state);
  return state.workloads.filter(({ name }) => !jobs.some((job) => job.name === name));
}

/** Most important first. */
const ASPECTS: readonly Aspect[] = [
  {
    what: 'workload',
    prerequisite: 'config',
    factsOf: (state) =>
      listServices(state).map(({ name, role, image, privileges }) => ({
        name,
        shown: [image?.name ?? role, ...privileges].join(', '),
      })),
  },
  {
    what: 'job',
    prerequisite: 'config',
    factsOf: (state) => (runtimeFacts(state).jobs ?? []).map((job) => ({ name: job.name, shown: describeJob(job) })),
  },
  {
    what: 'image',
    prerequisite: 'images',
    factsOf: ({ workloads, images }) => [
      ...workloads.map(({ name, image }) => ({ name, shown: image?.name ?? 'no image', hidden: image?.id })),
      ...workloads.flatMap(({ name, other_images: others = [] }) =>
        others.map((image) => ({ name: `${image.container} in ${name}`, shown: image.name, hidden: image.id })),
      ),
      ...images
        .filter((image) => !hasLayers(image))
        .filter(({ id }) => !workloads.flatMap(imagesOf).some((image) => image.id === id))
        .map(({ id, names }) => ({ name: names[0] ?? id, shown: names[0] ?? id, hidden: id })),
    ],
  },
  {
    what: 'package',
    prerequisite: 'images',
    factsOf(state) {
      const { packages = [], storedPackages = [] } = runtimeFacts(state);
      return [...packages, ...storedPackages].map(({ name, version }) => ({ name, shown: version }));
    },
  },
  {
    what: 'release',
    prerequisite: 'config',
    factsOf: (state) =>
      (runtimeFacts(state).releases ?? []).map(({ name, chart, version, revision }) => ({
        name,
        shown: `${chart} ${version} (revision ${revision})`,
      })),
  },
  {
    what: 'privileges',
    prerequisite: 'config',
    factsOf: ofWorkloads(({ privileges, user }) => ({
      shown: listed([...privileges, ...(user === '' ? [] : [`user ${user}`])]),
    })),
  },
  {
    what: 'command',
    prerequisite: 'config',
    factsOf: ({ commands }) => commands.map(({ workload, hint }) => ({ name: workload, shown: '', hidden: hint })),
  },
  {
    what: 'mounts',
    prerequisite: 'config',
    factsOf: ofWorkloads(({ mounts }) => ({
      shown: listed(
        mounts.map(({ source, target, is_read_only }) => `${source}:${target}${is_read_only ? ':ro' : ''}`),
      ),
    })),
  },
  {
    what: 'ports',
    prerequisite: 'config',
    factsOf: ofWorkloads(({ ports }) => ({
      shown: listed(
        ports.map(({ address, port, protocol }) => `${address === '' ? '' : `${address}:`}${port}/${protocol}`),
      ),
    })),
  },
  {
    what: 'secret',
    prerequisite: 'keys',
    factsOf: ({ secrets }) => secrets.map(({ name, hint }) => ({ name, shown: '', hidden: hint })),
  },
  {
    what: 'certificate',
    prerequisite: 'tls',
    factsOf: ({ certificates }) => certificates.map(({ path, ...hidden }) => ({ name: path, shown: '', hidden })),
  },
  {
    what: 'data',
    prerequisite: 'backups',
    factsOf: ({ data }) => data.map(({ id, size: _, ...hidden }) => ({ name: id, shown: '', hidden })),
  },
  {
    what: 'database',
    prerequisite: 'images',
    factsOf: ({ database_servers: servers }, other) =>
      servers
        .map((server) => comparablePart(server, other))
        .map(({ id, ...hidden }) => ({
          name: id,
          shown: `${hidden.engine} ${hidden.version ?? ''}`.trim(),
          hidden,
        })),
  },
  {
    what: 'settings',
    prerequisite: 'config',
    factsOf: ({ database_settings: all = [] }, other) =>
      all
        .filter(({ server }) => hasSettingsOf(other, server))
        .map(({ server, digest }) => ({
          name: `The configuration of the database server ${server}`,
          shown: '',
          hidden: digest,
        })),
  },
  {
    what: 'file',
    prerequisite: 'config',
    factsOf({ files }, other) {
      // A file can lose its hint only because other files were added.
      const hinted = new Set(other.files.filter(({ hint }) => hint !== NO_HINT).map(({ path }) => path));
      return files.map(({ path, hint, ...file }) => ({
        name: path,
        shown: '',
        hidden: [file, hinted.has(path) ? hint : NO_HINT],
      }));
    },
  },
  {
    what: 'settings',
    prerequisite: 'config',
    factsOf: (state) => [...(runtimeFacts(state).siteSettings ?? [])],
  },
];

/** These facts belong to a workload. If it was added or removed, that one change covers them. */
const OF_WORKLOAD = new Set<SnapshotChange['what']>(['image', 'privileges', 'command', 'mounts', 'ports']);
const MAX_TEXT_LENGTH = 4_000;

function compareAspect(
  { what, prerequisite, factsOf }: Aspect,
  a: ProductionState,
  b: ProductionState,
): SnapshotChange[] {
  const [before, after] = [factsOf(a, b), factsOf(b, a)].map(
    (facts) => new Map(facts.map((fact) => [fact.name, fact])),
  );
  const names = new Set([...(before?.keys() ?? []), ...(after?.keys() ?? [])]);
  return [...names].flatMap((name) => {
    const old = before?.get(name);
    const now = after?.get(name);
    const isInBoth = old !== undefined && now !== undefined;
    if (JSON.stringify(old) === JSON.stringify(now) || (what === 'workload' && isInBoth)) return [];
    // A moved tag keeps its name, so only the id tells the two images apart.
    const withId = what === 'image' && old?.shown === now?.shown;
    const show = (fact?: Fact): string | null =>
      fact === undefined
        ? null
        : `${fact.shown}${withId ? ` (${String(fact.hidden).slice(7, 19)})` : ''}`.slice(0, MAX_TEXT_LENGTH);
    return [{ prerequisite, what, name, before: show(old), after: show(now) }];
  });
}

const addsOrRemovesWorkload = ({ what, before, after }: SnapshotChange): boolean =>
  what === 'workload' || (what === 'job' && (before === null || after === null));

/** Objects that an earlier release or its role could not read are not new in production. */
function withoutUnread(state: ProductionState, { runtime }: ProductionState): ProductionState {
  if (runtime.kind !== 'kubernetes' || runtime.cluster_wide !== undefined) return state;
  return { ...state, files: state.files.filter((file) => !isClusterWideFile(file)), cluster_wide_digest: undefined };
}

/** Returns an empty list only if a rebuild from either state would give the same result. */
export function compareSnapshots(
  before: ProductionState,
  later: ProductionState,
  { withUnread = false } = {},
): SnapshotChange[] {
  const after = withUnread ? later : withoutUnread(later, before);
  const all = ASPECTS.flatMap((aspect) => compareAspect(aspect, before, after));
  const whole = new Set(all.filter(addsOrRemovesWorkload).map(({ name }) => name));
  // The line of a release that was added or removed covers its files.
  const covered = all.flatMap(({ what, name, before: old, after: now }) =>
    what === 'release' && (old === null || now === null) ? Object.values(releasePaths(name)) : [],
  );
  const distinct = all.filter(
    ({ what, name }) => !(OF_WORKLOAD.has(what) && whole.has(name)) && !covered.includes(name),
  );
  const changes = rankServerChanges(distinct, before, after);
  // A routine change needs no review, so it must not hide a change that has no name.
  return changes.every((change) => isRoutine(change, before))
    ? [...changes, ...findUnnamed(before, after, changes)]
    : changes;
}

/**
 * A service that was excluded in between takes its image, files and secrets along, which cannot be told from a change.
 * @param before Null if it has been pruned.
 */
export function hasProductionChanged(
  before: ProductionState | null,
  later: ProductionState | null,
  excluded: readonly string[],
): boolean {
  if (before === null || later === null) return true;
  const changes = compareSnapshots(before, later);
  return changes.length > 0 && !changes.some(({ name, after }) => after === null && excluded.includes(name));
}

const ROUTINE = new Set<SnapshotChange['what']>(['certificate', 'data', 'database']);

/** Renewed certificates and new data items do not change what runs on the host. */
export function isRoutine({ what, name }: SnapshotChange, { certificates }: ProductionState): boolean {
  return (
    ROUTINE.has(what) || (what === 'file' && certificates.some(({ path, key_path }) => [path, key_path].includes(name)))
  );
}

/** A new version of Blackstart may reword a gap or stop reporting it, while production stays the same. */
function hasMoreGaps(state: ProductionState, other: ProductionState): boolean {
  return state.gaps.some(({ prerequisite, severity }) => {
    const countIn = ({ gaps }: ProductionState): number =>
      gaps.filter((gap) => gap.prerequisite === prerequisite && gap.severity === severity).length;
    return countIn(state) > countIn(other);
  });
}

function findUnnamed(
  before: ProductionState,
  after: ProductionState,
  named: readonly SnapshotChange[],
): SnapshotChange[] {
  const unnamed = { before: '', after: '', what: 'settings' } as const;
  // Certificate files and database accounts are only part of the private digest.
  const isExplained = named.some(({ what }) => what === 'file' || what === 'database');
  if (
    before.settings_digest !== after.settings_digest ||
    (before.private_digest !== after.private_digest && !isExplained)
  )
    return [{ ...unnamed, prerequisite: 'keys', name: 'A secret, an environment variable or a file' }];
  if (before.cluster_wide_digest !== after.cluster_wide_digest)
    return [{ ...unnamed, prerequisite: 'config', name: 'A cluster-wide object' }];
  const ignored = ['history', 'git_revisions', ...[before, after].flatMap(lackedFields)];
  const stateOf = ({ runtime, host, images, workloads }: typeof before): string =>
    JSON.stringify([
      JSON.stringify(runtime, (field, value: unknown) => (ignored.includes(field) ? undefined : value)),
      host,
      images.filter((image) => !hasLayers(image)).map(({ size: _, ...image }) => image),
      // A role is inferred, so a new version of Blackstart may change it while production stays the same.
      workloads.map(({ role: _role, missing_image: _name, ...workload }) => workload),
    ]);
  const name = modelOf(after).texts.otherChange;
  // A gap often comes with a named change.
  const hasNewGap = named.length === 0 && hasMoreGaps(after, before);
  return stateOf(before) === stateOf(after) && !hasNewGap ? [] : [{ ...unnamed, prerequisite: 'config', name }];
}
