/** Wraps a step's commands for their targets, and collects the local environment variables that they need. */
import type { Assertion, OutputAssertion, WaitUntil } from '../../../contract/assertion.ts';
import type { EnvValue } from '../../../contract/step.ts';
import type { Expected, WrittenAssertion, WrittenStage, WrittenWait } from '../../../contract/written-step.ts';
import { type PlacedCommand, toArgv } from '../../base/shell/placed-command.ts';
import { destructiveEffectOfLine } from '../format/commands.ts';
import { kindOf } from './targets/behaviour-of.ts';
import { TargetError, type ResolvedTarget } from './targets/target-behaviour.ts';
import { machineOf, wrapForTarget, type ResolvedTargets, THIS_LAPTOP } from './resolved-targets.ts';

type Settings = Partial<Omit<PlacedCommand, 'argv'>>;

export class StepPlacer {
  readonly resolver: ResolvedTargets;
  /** Environment for the processes started on this laptop. */
  readonly env: Record<string, EnvValue> = {};
  /** Whether every command that can modify something is confined to a target. */
  isConfined = true;
  readonly #on: string | undefined;
  readonly #hasEnv: boolean;

  /** @param hasEnv Whether the step supports environment variables. If not, they are embedded in the commands. */
  constructor(resolver: ResolvedTargets, on: string | undefined, hasEnv: boolean) {
    this.resolver = resolver;
    this.#on = on;
    this.#hasEnv = hasEnv;
  }

  /** Defaults to the step's own target. */
  place(on = this.#on): ResolvedTarget {
    return this.resolver.place(on ?? THIS_LAPTOP);
  }

  /** Wraps any program to run on exactly this target. */
  at(place: ResolvedTarget | null, argv: readonly string[], settings: Settings = {}): string[] {
    const reached = wrapForTarget(place, { env: {}, ...settings, argv });
    if (!confines(place, argv)) this.isConfined = false;
    const fits = Object.entries(reached.env).every(
      ([name, value]) => JSON.stringify(this.env[name] ?? value) === JSON.stringify(value),
    );
    if (!this.#hasEnv || !fits) return toArgv(reached);
    Object.assign(this.env, reached.env);
    return toArgv({ ...reached, env: {} });
  }

  /** Wraps a program for its target, behind the script `{{row.script}}` on a host around that. It reads the script's output. */
  behindScript(place: ResolvedTarget, host: ResolvedTarget, argv: readonly string[]): string[] | undefined {
    const inner = wrapForTarget(place, { argv, env: {}, readsInput: true }, host);
    return this.#looking(() => this.at(host, ['sh', '-c', '{{row.script}}', 'sh', ...inner.argv], inner));
  }

  /** Wraps a program that only modifies this folder or file, which does not have to exist. */
  onMachineOf(place: ResolvedTarget, argv: readonly string[], readsInput = false): string[] {
    return this.#looking(() => this.at(machineOf(place), argv, { readsInput }));
  }

  /**
   * Wraps a secondary program. It runs locally if it does not apply to the step's target, such as `jq` for a cluster.
   */
  beside(argv: readonly string[], on: string | undefined, settings: Settings = {}): string[] {
    if (on === undefined && this.#on === undefined) return this.#here(argv);
    const place = this.place(on);
    return on !== undefined || place.behaviour.takes(argv) ? this.at(place, argv, settings) : this.#here(argv);
  }

  #here(argv: readonly string[]): string[] {
    if (destructiveEffectOfLine(argv) !== null) this.isConfined = false;
    return [...argv];
  }

  pipe(stages: readonly WrittenStage[], hasInput: boolean, on = this.#on, settings: Settings = {}): string[][] {
    return stages.map((stage, index) => {
      const own = { ...settings, readsInput: hasInput || index > 0 };
      if (!Array.isArray(stage)) return this.beside(stage.run, stage.on, own);
      return on !== undefined && this.place(on).behaviour.takes(stage)
        ? this.beside(stage, on, own)
        : this.#here(stage);
    });
  }

  /** @throws TargetError if the target is not a database. */
  sql(statements: string | readonly string[], on?: string): string[] {
    const place = this.place(on);
    const argv = place.behaviour.ask?.([statements].flat());
    if (argv === undefined)
      throw new TargetError(`Target ${place.name} is not a database.`, 'Specify a postgres, mysql or sqlite target.');
    return this.at(place, argv);
  }

  assertion(written: WrittenAssertion, settings: Settings = {}): Assertion {
    if ('sql' in written) {
      const { sql, on, expect, ...rest } = written;
      return { ...rest, run: this.sql(sql, on), ...(expect === undefined ? {} : { expect: expectations(expect) }) };
    }
    if (!('run' in written)) return written;
    const { on, ...rest } = { on: undefined, ...written };
    return { ...rest, run: this.#looking(() => this.beside(written.run, on, settings)) };
  }

  wait(written: WrittenWait, settings: Settings = {}): WaitUntil {
    if ('sql' in written) {
      const { sql, on, expect, ...rest } = written;
      return { ...rest, run: this.sql(sql, on), ...(expect === undefined ? {} : { expect: expectations(expect) }) };
    }
    const { on, ...rest } = written;
    return { ...rest, run: this.#looking(() => this.beside(written.run, on, settings)) };
  }

  /** Read-only commands do not affect `isConfined`, regardless of where they run. */
  #looking(place: () => string[]): string[] {
    const before = this.isConfined;
    const argv = place();
    this.isConfined = before;
    return argv;
  }
}

/** Locally, only database, cluster and cloud clients are confined to their target. */
function confines(place: ResolvedTarget | null, argv: readonly string[]): boolean {
  if (place === null) return false;
  const machine = machineOf(place);
  if (machine !== null && machine.definition !== 'laptop') return true;
  return !['laptop', 'folder'].includes(kindOf(place.definition)) && place.behaviour.takes(argv);
}

/** Expands the `expect` shorthand to assertions. */
export function expectations({ min, max, equals, ...text }: Expected): OutputAssertion[] {
  const number = { min, max, equals: typeof equals === 'number' ? equals : undefined };
  const stdout = { ...text, equals: typeof equals === 'string' ? equals : undefined };
  const given = <T extends object>(test: T): boolean => Object.values(test).some((value) => value !== undefined);
  return [...(given(number) ? [{ number }] : []), ...(given(stdout) ? [{ stdout }] : [])];
}
