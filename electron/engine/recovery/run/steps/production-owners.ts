/** Finds the owners that the files of a restore step's target have in production. */
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { type TreeEntry, treesOf } from '../../../baselines/files/measured.ts';
import { dataItemOfTarget } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import { comparisonOfRun } from './run-comparison.ts';
import type { RunContext } from './run-context.ts';
import { writerOfTarget } from '../../../rebuild/folder-writer.ts';

const IDS_IN_REHEARSAL = 65_536;

interface ProductionListing {
  deployment: Deployment;
  item: DataItem;
  /** The volume or folder that was listed. For a database file, it is the one that holds the file. */
  holder: DataItem;
  entries: TreeEntry[];
}

/** Returns null if the rebuild has no baseline of the target. Never throws. */
function findListing(context: RunContext, step: StepState): ProductionListing | null {
  return attempt(() => {
    const { system } = runbookOf(context.runState.plan, step.plan.scope);
    const baseline = comparisonOfRun(context, step)?.baseline()?.baseline;
    if (system === undefined || baseline === undefined) return null;
    const deployment = new SnapshotCatalog(context.dataDir).get(baseline.system, baseline.snapshot);
    const item = dataItemOfTarget(system.definition, step.plan.block.at?.name ?? '', deployment);
    if (item === null) return null;
    const holder = deployment.data.find(({ id }) => id === item.file?.holder) ?? item;
    const [tree] = treesOf([baseline.measurement.files], holder.id);
    return { deployment, item, holder, entries: tree?.named ?? [] };
  });
}

const hasUsableIds = ({ runState }: RunContext, { uid, gid }: TreeEntry): boolean =>
  runState.mode === 'live' || Math.max(uid, gid) < IDS_IN_REHEARSAL;

/** Returns null if the rebuild has no baseline of the target, or cannot use its ids. */
export function findProductionOwners(context: RunContext, step: StepState): FileOwners | null {
  const listing = findListing(context, step);
  if (listing === null || mayBeRootless(listing)) return null;
  const entries = listing.entries.filter((entry) => hasUsableIds(context, entry));
  // The mode of a link must not reach a file that the backup has in its place.
  return new Map(
    entries.map(({ path, type, uid, gid, mode }) => [path, { uid, gid, mode: type === 'link' ? 0o755 : mode }]),
  );
}

/** Returns MODE/UID:GID or MODE for a database file, or an empty string. Outside containers, accounts may get new ids. */
export function findProductionAccess(context: RunContext, step: StepState): string {
  const listing = findListing(context, step);
  const entry = listing?.entries.find(({ path, type }) => type === 'file' && path === listing.item.file?.path);
  if (listing === null || entry === undefined) return '';
  const mode = (entry.mode & 0o777).toString(8);
  const keepsIds = listing.deployment.runtime.kind === 'compose' && !mayBeRootless(listing);
  return keepsIds && hasUsableIds(context, entry) ? `${mode}/${entry.uid}:${entry.gid}` : mode;
}

/** See `writerOfTarget`. Never throws. */
export function findProductionWriter(context: RunContext, { plan }: StepState): string {
  const system = runbookOf(context.runState.plan, plan.scope).system?.definition;
  if (system === undefined) return '';
  const id = context.templateVariables(plan.scope).values['snapshot_id'] ?? '';
  const snapshot = attempt(() => new SnapshotCatalog(context.dataDir).get(system.system, id));
  return snapshot === null ? '' : writerOfTarget(system, plan.block.at?.name ?? '', snapshot);
}

/** A baseline has the host's ids, but a volume of rootless Podman is restored inside its user namespace. */
function mayBeRootless({ deployment: { runtime }, holder: { kind, path } }: ProductionListing): boolean {
  const isPodman = runtime.kind === 'compose' && runtime.engine === 'podman';
  return isPodman && kind === 'volume' && path?.startsWith('/var/lib/containers/') !== true;
}
