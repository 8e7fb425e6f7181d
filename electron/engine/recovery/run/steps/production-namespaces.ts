/** Finds the user namespaces that a rootless system has had. A backup may be from an earlier server with other ids. */
import type { NamespaceIds } from '../../../../contract/snapshot.ts';
import { usesRootlessDocker } from '../../../../contract/system.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';
import { findValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/** That of a rebuild's snapshot comes first, then the latest. */
export function findNamespaces(context: RunContext, { plan }: StepState): NamespaceIds[] {
  const definition = runbookOf(context.runState.plan, plan.scope).system?.definition;
  if (definition === undefined || !usesRootlessDocker(definition.snapshot)) return [];
  const selected = findValue(context.templateVariables(plan.scope).values, 'snapshot_id');
  const snapshots = new SnapshotCatalog(context.dataDir).list(definition.system);
  const ordered = [...snapshots.filter(({ id }) => id === selected), ...snapshots.toReversed()];
  const namespaces = ordered.flatMap((snapshot) => runtimeFacts(snapshot).namespaceIds ?? []);
  return [...new Map(namespaces.map((ids) => [JSON.stringify(ids), ids])).values()];
}
