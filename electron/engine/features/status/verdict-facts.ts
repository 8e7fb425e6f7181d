/** What the findings and the verdict of a system are derived from. */
import type { SystemLinks } from '../../snapshots/links/link-systems.ts';
import type { Downtime } from './downtime.ts';
import type { JudgedDependency } from './judge-dependencies.ts';
import type { PrerequisiteFacts } from './judge-prerequisites.ts';
import type { SnapshotFacts } from './read-laptop-facts.ts';
import type { Attempt } from './rehearsals.ts';
import type { RequiredChecks } from './system-checks.ts';
import type { ComparisonReader } from './rebuild-comparison.ts';
import type { Shortages } from './judge-capacity.ts';
import type { Finding } from '../../../contract/findings.ts';
import type { PlanOnly } from '../../../contract/plan-only.ts';

export interface VerdictFacts extends PrerequisiteFacts {
  stored?: readonly Finding[];
  /** Set if a server system is judged for one of its clients. */
  isUnrelated?: (finding: Finding) => boolean;
  required: RequiredChecks;
  /** Undefined if the system has no snapshots. */
  snapshot: SnapshotFacts | undefined;
  /** Set if the system is only a plan. */
  plan?: PlanOnly | undefined;
  isFromLocalFile: boolean;
  hasHealthCheck: boolean;
  isInCluster?: boolean;
  /** It runs in a cluster and names no other one, so a rehearsal can only restore its data. */
  lacksSandbox: boolean;
  /** Why no sandbox cluster can run the system. */
  sandboxObstacle?: string | null;
  /** What else the sandbox cluster requires. */
  sandboxLack?: string | null;
  hasSandbox?: boolean;
  /** Its rehearsal runs production's database servers. */
  bootsOwnSoftware?: boolean;
  shortages?: Shortages | undefined;
  /** The systems of an imported kit that has not been opened yet. */
  lockedSystems?: readonly string[] | undefined;
  /** Latest first. */
  attempts: readonly Attempt[];
  /** On the laptop that packed the imported kit. */
  isRehearsedElsewhere?: boolean;
  comparisons: ComparisonReader;
  /** This laptop's clock may be wrong, and a check result depends on it. */
  dependsOnClock?: boolean;
  links?: Partial<SystemLinks> | undefined;
  rpoSeconds?: number | null;
  dependencies?: readonly JudgedDependency[];
  down: Downtime | null;
  now: number;
}
