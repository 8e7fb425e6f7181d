/** Decides whether the recorded result of a `snapshot` check still describes its system. */
import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import type { ReviseResult } from '../../checks/readiness/build-readiness-report.ts';
import type { SnapshotCatalog } from '../store/catalog.ts';
import { driftOf } from './judge-freshness.ts';
import { SnapshotStore } from '../store/store.ts';
import { needsRefresh, summarize } from './statement.ts';
import { ComparedEvidence, withComparison } from '../../../contract/backup-comparison.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { readAcceptances, withAcceptances } from '../../findings/acceptances.ts';
import { readFullEvidence } from '../../checks/readiness/full-evidence.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { MANIFEST_FILE, SEALED_FILES } from '../store/paths.ts';

/** Recorded with each result. Increment it when a check becomes stricter, so that earlier passes expire. */
export const CHECK_RULES = 2;

/** Returns the evidence that says which state a result is about. */
export function stateOfSnapshots(
  catalog: SnapshotCatalog,
  system: string,
  prerequisite: Prerequisite,
): { snapshot: string | null; drift: string | null; confirmed_at: string | null } {
  const { last, confirmed } = catalog.history(system);
  const snapshot = catalog.latestId(system) ?? null;
  const changes = driftOf(last, prerequisite);
  const drift = changes.map(({ what, name, after }) => `${what} ${name} ${after ?? 'removed'}`).join('; ');
  return {
    snapshot,
    drift: drift === '' ? null : drift.slice(0, 300),
    confirmed_at: confirmed[snapshot ?? ''] ?? null,
  };
}

/** Returns the evidence for a finding that adding or refreshing another system may resolve. */
export function stateOfOthers(catalog: SnapshotCatalog): { other_snapshots: string } {
  const ids = catalog.systems().map((system) => catalog.latestId(system));
  return { other_snapshots: hash('sha256', ids.join()).slice(0, 16) };
}

/** Applies today's acceptances to the recorded comparison, so that accepting a difference needs no restore. */
function withCurrentAcceptances(result: ProbeResult, journal: JournalReader, system: string): ProbeResult {
  const compared = ComparedEvidence.safeParse(result.evidence).data;
  if (compared === undefined) return result;
  const comparison = withAcceptances(compared.production_comparison, readAcceptances(journal, system));
  return withComparison({ ...result, ...compared.without_differences }, comparison);
}

export function currentResultsIn(dataDir: string, journal: JournalReader): ReviseResult {
  const store = new SnapshotStore(dataDir);
  return (probe, recorded, now) => {
    const { system, prerequisite } = probe;
    const evidence = readFullEvidence(journal, recorded.evidence);
    if (evidence === null) return null;
    const result = withCurrentAcceptances({ ...recorded, evidence }, journal, system);
    // A check that could not start has examined no snapshot.
    if (!('snapshot' in evidence)) return result;
    const { snapshot, drift, confirmed_at: confirmedAt } = stateOfSnapshots(store, system, prerequisite);
    const until = evidence['holds_until'];
    const hasLapsed = typeof until === 'string' && Date.parse(until) <= now;
    const mayBeFixed = evidence['is_fixed_by_refresh'] === true && evidence['confirmed_at'] !== confirmedAt;
    const mayBeProvided =
      'other_snapshots' in evidence && evidence['other_snapshots'] !== stateOfOthers(store).other_snapshots;
    const mayBeRemoved = 'snapshot_count' in evidence && evidence['snapshot_count'] !== store.ids(system).length;
    const isCurrent =
      !hasLapsed &&
      !mayBeFixed &&
      !mayBeProvided &&
      !mayBeRemoved &&
      evidence['snapshot'] === snapshot &&
      evidence['drift'] === drift;
    if (isCurrent && result.outcome === 'fail') return result;
    const corruption = snapshot === null ? [] : findKnownCorruption(store, system, snapshot, prerequisite);
    if (corruption.length > 0) return summarize(corruption.map((text) => needsRefresh('fail', text)));
    return isCurrent && evidence['rules'] === CHECK_RULES ? result : null;
  };
}

interface Inspection {
  stamp: string;
  snapshot: Snapshot | null;
  sealedProblems: string[];
}

/** Keyed by data folder and system. The start page asks on every refresh, so unchanged files are not read again. */
const INSPECTIONS = new Map<string, Inspection>();

function inspect(store: SnapshotStore, system: string, id: string): Inspection {
  const folder = store.folderOf({ system, id });
  const times = [MANIFEST_FILE, ...Object.values(SEALED_FILES)].map((name) =>
    attempt(() => statSync(join(folder, name)).ctimeMs),
  );
  const stamp = [id, ...times].join();
  const key = join(store.dataDir, system);
  const known = INSPECTIONS.get(key);
  if (known?.stamp === stamp) return known;
  const snapshot = store.find(system, id);
  const inspection = { stamp, snapshot, sealedProblems: snapshot === null ? [] : store.verifySealed(snapshot) };
  INSPECTIONS.set(key, inspection);
  return inspection;
}

/**
 * Finds the corruption of a system's latest snapshot that can be told without hashing its images. Returns full
 * sentences.
 */
function findKnownCorruption(store: SnapshotStore, system: string, id: string, prerequisite: Prerequisite): string[] {
  if (prerequisite !== 'images' && prerequisite !== 'config') return [];
  const { snapshot, sealedProblems } = inspect(store, system, id);
  if (prerequisite === 'config') return snapshot === null ? [`Snapshot ${id} is corrupt.`] : sealedProblems;
  return snapshot === null
    ? []
    : store.images.findKnownProblems(snapshot).flatMap(({ text, isEncrypted }) => (isEncrypted ? [] : text));
}
