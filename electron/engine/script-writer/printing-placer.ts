import { StepPlacer } from '../runbooks/system-file/step-placer.ts';
import { unprintable } from './printed-step.ts';
import type { Procedure } from './procedure.ts';

/** Lets the compilers of a run write `on TARGET COMMAND`, instead of repeating the target's wrappers in each action. */
export class PrintingPlacer extends StepPlacer {
  readonly #procedure: Procedure;

  constructor(procedure: Procedure, on: string) {
    super(procedure.resolver, on, false);
    this.#procedure = procedure;
  }

  override at(...[target, argv, settings = {}]: Parameters<StepPlacer['at']>): string[] {
    const { env = {}, cwd } = settings;
    if (cwd !== undefined || Object.keys(env).length > 0)
      throw unprintable('a command with its own environment on a target');
    return this.#procedure.targets.on(target, argv);
  }

  /** The script sends every dump itself. */
  override behindScript(): undefined {
    return undefined;
  }
}
