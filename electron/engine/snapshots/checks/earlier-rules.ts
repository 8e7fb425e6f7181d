/** Corrects the recorded results of earlier releases, which passed some systems that today's checks do not. */
import type { ProbeOf } from '../../../contract/check.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { SnapshotStore } from '../store/store.ts';
import { guardRoot } from './comparison/guard-root.ts';
import { failed, type Statement, summarize } from './statement.ts';
import { judgeUnencrypted } from './judge-unencrypted.ts';
import { judgeUnknownData } from './judge-unknown-data.ts';

/** Recorded with each result. Those of earlier releases have none. */
export const CHECK_RULES = 2;

/** The start page asks on every refresh, and baselines are slow to load. */
const FINDINGS = new Map<string, Statement[]>();

function findOverlooked(store: SnapshotStore, probe: ProbeOf<'snapshot'>): Statement[] {
  const { system, prerequisite, restores = [] } = probe;
  if (prerequisite === 'images') return judgeUnencrypted(store, system);
  if (prerequisite !== 'backups') return [];
  const snapshot = restores.length === 0 ? store.latest(system) : null;
  if (snapshot !== null) return judgeUnknownData(snapshot, probe);
  const refusals = restores.flatMap(
    ({ into, backup }) => guardRoot(store.dataDir, system, into, backup)?.findProblem([]) ?? [],
  );
  return refusals.map((text) => failed(text));
}

export function withCurrentRules(store: SnapshotStore, probe: ProbeOf<'snapshot'>, result: ProbeResult): ProbeResult {
  const { outcome, summary, evidence } = result;
  if ('rules' in evidence) return result;
  const key = JSON.stringify([store.dataDir, store.ids(probe.system), probe]);
  const findings = FINDINGS.get(key) ?? findOverlooked(store, probe);
  FINDINGS.set(key, findings);
  return findings.length === 0 ? result : summarize([...findings, { outcome, text: summary }]);
}
