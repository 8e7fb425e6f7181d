/** The interface that every target type implements. All strings are templates, which are expanded when a run starts. */
import type { SandboxSpec } from '../../../contract/front-matter.ts';
import type { Target } from '../../../contract/system.ts';
import type { Assertion } from '../../../contract/assertion.ts';
import type { PlacedCommand } from './placed-command.ts';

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
  temporary?(scratch: string): { place: Target; spec: SandboxSpec };
}

export const MACHINE_ANSWERS = { run: ['echo', 'reached'], verify: [{ stdout: { contains: 'reached' } }] };
export const TEMPORARY_FOLDER = { kind: 'directory', temporary: true } as const;
