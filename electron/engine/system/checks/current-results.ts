/** Decides whether the recorded result of a `snapshot` check still describes its system. */
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import type { IsCurrent } from '../../proof/readiness/build-readiness-report.ts';
import { SnapshotCatalog } from '../snapshot/catalog.ts';

/** Returns the evidence that says which state a result is about. */
export function stateOfSnapshots(
  catalog: SnapshotCatalog,
  system: string,
  prerequisite: Prerequisite,
): { snapshot: string | null; drift: string | null } {
  const { last } = catalog.history(system);
  const changes = last?.outcome === 'drifted' ? last.changes.filter((one) => one.prerequisite === prerequisite) : [];
  const drift = changes.map(({ what, name, after }) => `${what} ${name} ${after ?? 'removed'}`).join('; ');
  return { snapshot: catalog.ids(system).at(-1) ?? null, drift: drift === '' ? null : drift.slice(0, 300) };
}

export function currentResultsIn(dataDir: string): IsCurrent {
  const catalog = new SnapshotCatalog(dataDir);
  return ({ system, prerequisite }, evidence, now) => {
    // A check that could not start has examined no snapshot.
    if (!('snapshot' in evidence)) return true;
    const { snapshot, drift } = stateOfSnapshots(catalog, system, prerequisite);
    const until = evidence['holds_until'];
    const hasLapsed = typeof until === 'string' && Date.parse(until) <= now;
    return !hasLapsed && evidence['snapshot'] === snapshot && evidence['drift'] === drift;
  };
}
