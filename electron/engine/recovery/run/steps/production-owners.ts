/** Finds the owners that the files of a restore step's target have in production. */
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { FileOwners } from '../../../backups/core/restored-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { treesOf } from '../../../baselines/files/measured.ts';
import { dataItemOfTarget } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import { comparisonOfRun } from './run-comparison.ts';
import type { RunContext } from './run-context.ts';
import { writerOfTarget } from '../../../rebuild/folder-writer.ts';

const IDS_IN_REHEARSAL = 65_536;

/** Returns null if the rebuild has no baseline of the target, or cannot use its ids. Never throws. */
export function findProductionOwners(context: RunContext, step: StepState): FileOwners | null {
  return attempt(() => {
    const { system } = runbookOf(context.runState.plan, step.plan.scope);
    const baseline = comparisonOfRun(context, step)?.baseline()?.baseline;
    if (system === undefined || baseline === undefined) return null;
    const deployment = new SnapshotCatalog(context.dataDir).get(baseline.system, baseline.snapshot);
    const item = dataItemOfTarget(system.definition, step.plan.block.at?.name ?? '', deployment);
    if (item === null || mayBeRootless(deployment, item)) return null;
    const [tree] = treesOf([baseline.measurement.files], item.id);
    const limit = context.runState.mode === 'live' ? Infinity : IDS_IN_REHEARSAL;
    const entries = tree?.named.filter(({ uid, gid }) => uid < limit && gid < limit) ?? [];
    // The mode of a link must not reach a file that the backup has in its place.
    return new Map(
      entries.map(({ path, type, uid, gid, mode }) => [path, { uid, gid, mode: type === 'link' ? 0o755 : mode }]),
    );
  });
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
function mayBeRootless({ runtime }: Deployment, { kind, path }: DataItem): boolean {
  const isPodman = runtime.kind === 'compose' && runtime.engine === 'podman';
  return isPodman && kind === 'volume' && path?.startsWith('/var/lib/containers/') !== true;
}
