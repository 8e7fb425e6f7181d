/** What a comparison knows besides the two measurements. It explains the differences that are expected. */
import type { ProductionComparison } from '../../contract/production-comparison.ts';
import type { Deployment } from '../../contract/snapshot.ts';

/** An exclude pattern of a backup job. */
export interface ExcludeRule {
  /** Receives an absolute path on the server. */
  matches(path: string): boolean;
  /** For example "*.db in line 3 of /etc/restic/excludes". */
  place: string;
}

export interface Occasion {
  /** What is expected: production's baseline, or the backup from which a system was rebuilt. */
  reference: 'production' | 'backup';
  /** What is compared with it. */
  subject: ProductionComparison['subject'];
  /** The snapshot that names the services and the data items. */
  deployment: Deployment;
  /** The keys of `snapshot.exclude`. */
  excluded: readonly string[];
  /** The services that the rebuild has left off on purpose. */
  paused: readonly string[];
  /** The new address for each address of the old site. */
  addresses: ReadonlyMap<string, string>;
  /** The absolute paths that a rebuilt server had before its services started. */
  restoredFiles?: ReadonlySet<string>;
  excludeRules?: readonly ExcludeRule[] | undefined;
}

/** One part of the two measurements. */
export interface Compared<Part> {
  expected: Part;
  found: Part;
  /** The same part of production's neighbouring baselines, oldest first. They show what comes and goes by itself. */
  history: readonly Part[];
}

/** Unix milliseconds. A backup takes time, and often only its start or its end is recorded. */
export interface BackupPeriod {
  /** Null if nothing records the start. */
  startedMs: number | null;
  /** No content of the backup is newer than this. */
  endedMs: number;
}
