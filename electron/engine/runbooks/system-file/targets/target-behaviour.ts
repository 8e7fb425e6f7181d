/** A target within its system. All strings are templates, which are expanded when a run starts. */
import type { Target } from '../../../../contract/system.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';
import type { TargetBehaviour } from '../../../base/shell/target-behaviour.ts';

/** A target with its chain of parents. */
export interface ResolvedTarget {
  name: string;
  definition: Target;
  behaviour: TargetBehaviour;
  /** Null for this laptop. */
  parent: ResolvedTarget | null;
  isTemporary: boolean;
  isRootless?: boolean;
}

export interface TargetSetting {
  name: string;
  parent: ResolvedTarget | null;
  /** Clusters are pinned in a run, but not in a check. */
  isPinned: boolean;
  /** Set for the host of a rootless Docker project. */
  isRootless?: boolean;
}

/** Thrown when a step or check cannot be compiled. */
export class TargetError extends Error {
  override readonly name = 'PlaceMistake';
  readonly fix: string;
  readonly path: FieldPath;

  constructor(message: string, fix: string, path: FieldPath = ['on']) {
    super(message);
    this.fix = fix;
    this.path = path;
  }
}
