/** What a restore test learns from the baselines of the system for which it runs. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import type { RestoreScope } from './restore-scope.ts';

/** A volume, a folder or a database. Its counts are by subfolder or by table, and the empty name has the total. */
export interface CountedItem {
  id: string;
  kind: 'files' | 'repositories' | 'database';
  unit: readonly [one: string, many: string];
  /** Returns a title such as "Folder data/scans". */
  titleOf(name: string): string;
  backup: ReadonlyMap<string, number>;
  bytes?: number;
  /** Undefined unless production was measured after the backup. */
  production: ReadonlyMap<string, number> | undefined;
  /** Whether the comparison with production finds data missing. */
  differs(): boolean;
}

export interface CountedData {
  items: CountedItem[];
  /** The paths of the dumps and database files that the items are in. */
  parts: string[];
}

export interface ProductionWitness {
  scope: RestoreScope | undefined;
  /** Names the system and its check. */
  key: string;
  /** True if the caller reports the differences from production itself. */
  reportsDifferences: boolean;
  /** Call it once the backup has been read. Returns null if some of the system's data was not measured. */
  count(): CountedData | null;
  /** Receives the changes since the previous backup that need no action. */
  notes: ComparisonRow[];
}
