/** Decides whether the recorded result of a `snapshot` check still describes its system. */
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import type { ReviseResult } from '../../checks/readiness/build-readiness-report.ts';
import type { SnapshotCatalog } from '../store/catalog.ts';
import { driftOf } from './judge-freshness.ts';
import { SnapshotStore } from '../store/store.ts';
import { needsRefresh, summarize } from './finding.ts';
import { findKnownCorruption } from './known-corruption.ts';

/** Returns the evidence that says which state a result is about. */
export function stateOfSnapshots(
  catalog: SnapshotCatalog,
  system: string,
  prerequisite: Prerequisite,
): { snapshot: string | null; drift: string | null; confirmed_at: string | null } {
  const { last, confirmed } = catalog.history(system);
  const snapshot = catalog.ids(system).at(-1) ?? null;
  const changes = driftOf(last, prerequisite);
  const drift = changes.map(({ what, name, after }) => `${what} ${name} ${after ?? 'removed'}`).join('; ');
  return {
    snapshot,
    drift: drift === '' ? null : drift.slice(0, 300),
    confirmed_at: confirmed[snapshot ?? ''] ?? null,
  };
}

export function currentResultsIn(dataDir: string): ReviseResult {
  const store = new SnapshotStore(dataDir);
  return ({ system, prerequisite }, result, now) => {
    const { evidence } = result;
    // A check that could not start has examined no snapshot.
    if (!('snapshot' in evidence)) return result;
    const { snapshot, drift, confirmed_at: confirmedAt } = stateOfSnapshots(store, system, prerequisite);
    const until = evidence['holds_until'];
    const hasLapsed = typeof until === 'string' && Date.parse(until) <= now;
    const mayBeFixed = evidence['is_fixed_by_refresh'] === true && evidence['confirmed_at'] !== confirmedAt;
    const isCurrent = !hasLapsed && !mayBeFixed && evidence['snapshot'] === snapshot && evidence['drift'] === drift;
    if (isCurrent && result.outcome === 'fail') return result;
    const corruption = snapshot === null ? [] : findKnownCorruption(store, system, snapshot, prerequisite);
    if (corruption.length > 0) return summarize(corruption.map((text) => needsRefresh('fail', text)));
    return isCurrent ? result : null;
  };
}
