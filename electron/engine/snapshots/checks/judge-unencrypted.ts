/** Warns while any snapshot of a system holds data in clear. */
import type { SnapshotCatalog } from '../store/catalog.ts';
import { describeUnencryptedData, findUnencryptedData } from '../store/unencrypted-data.ts';
import { type Statement, needsRefresh, warned } from './statement.ts';

export function judgeUnencrypted(catalog: SnapshotCatalog, system: string): Statement[] {
  const found = findUnencryptedData(catalog, system);
  if (found === null) return [];
  const text = describeUnencryptedData(system, found);
  return [found.isInLatest ? needsRefresh('warn', text) : warned(text, { snapshot_count: catalog.ids(system).length })];
}
