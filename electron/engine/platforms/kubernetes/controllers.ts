/** Decides which controllers a sandbox cluster can run. */
import type { Snapshot } from '../../../contract/snapshot.ts';

export const controllersOf = ({ runtime }: Pick<Snapshot, 'runtime'>): string[] =>
  runtime.kind === 'kubernetes' ? (runtime.cluster_wide?.controllers ?? []) : [];

/** Returns why no sandbox cluster can run the system, or null. */
export function findUnconfinable(snapshot: Pick<Snapshot, 'runtime'> | null): string | null {
  const found = snapshot?.runtime.kind === 'kubernetes' ? snapshot.runtime.cluster_wide : undefined;
  const other = found?.controllers.find((id) => found.confinable?.includes(id) !== true);
  return other === undefined
    ? null
    : `The controller ${other} needs access to the whole cluster, which a sandbox does not give.`;
}
