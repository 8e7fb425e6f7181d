/** The interface that every target type implements. All strings are templates, which are expanded when a run starts. */
import type { Assertion } from '../../../../contract/assertion.ts';
import type { ScratchSpec } from '../../../../contract/front-matter.ts';
import type { EnvValue } from '../../../../contract/step.ts';
import type { Target } from '../../../../contract/system.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';

/** A command that is being wrapped, layer by layer, to run on its target from this laptop. */
export interface PlacedCommand {
  argv: readonly string[];
  env: Readonly<Record<string, EnvValue>>;
  cwd?: string | undefined;
  readsInput?: boolean | undefined;
  /** Whether the command is interactive. */
  hasTerminal?: boolean | undefined;
}

/** A target with its chain of parents. */
export interface ResolvedTarget {
  name: string;
  definition: Target;
  behaviour: TargetBehaviour;
  /** Null for this laptop. */
  parent: ResolvedTarget | null;
  isTemporary: boolean;
}

export interface TargetSetting {
  name: string;
  parent: ResolvedTarget | null;
  /** Clusters are pinned in a run, but not in a check. */
  isPinned: boolean;
}

export interface TargetBehaviour {
  /** Display name, such as "the database shop". */
  title: string;
  /** Values for `{{place.NAME.FIELD}}`. */
  fields: Readonly<Record<string, string | undefined>>;
  /** Returns true if the program only acts on this target. Always true for a host. */
  takes(argv: readonly string[]): boolean;
  /** Wraps the command for execution by the parent target. */
  enter(command: PlacedCommand): PlacedCommand;
  /** A read-only connectivity test. */
  test: { run: string[]; verify: Assertion[] };
  /** For databases, returns a command that runs the statements and prints the rows. */
  ask?(statements: readonly string[]): string[];
  /**
   * For database servers, returns a client command that reads statements from stdin, connected to the database or to
   * the server.
   */
  session?(where: 'database' | 'server'): string[];
  /**
   * Returns the temporary replacement for this target in a rehearsal.
   * @param scratch The variable prefix of the sandbox resource, such as `scratch.place_db`.
   */
  temporary?(scratch: string): { place: Target; spec: ScratchSpec };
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
