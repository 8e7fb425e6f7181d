/** Reads what the verdict of a system needs to know about the others. */

import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { SystemLinks } from '../../snapshots/links/link-systems.ts';
import { linkStoredSystems } from '../../snapshots/links/stored-links.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';

export interface LinkedFacts {
  /** Those of all systems, also if only one is shown. */
  runbooks: readonly Runbook[];
  links: ReadonlyMap<string, SystemLinks>;
  /** The systems that have an invalid runbook. */
  invalid: readonly string[];
  readinessOf(runbook: Runbook): ReadinessReport;
}

export function readLinkedFacts(
  dataDir: string,
  shown: readonly Runbook[],
  all: readonly Runbook[],
  others: Pick<LinkedFacts, 'invalid' | 'readinessOf'>,
): LinkedFacts {
  const systems = new Set(shown.map(({ front }) => front.system));
  const runbooks = [...shown, ...all.filter(({ front }) => !systems.has(front.system))];
  return { runbooks, links: linkStoredSystems(new SnapshotCatalog(dataDir), runbooks), ...others };
}
