/**
 * Merges a runbook with its system file during parsing. Compiles steps and checks to commands, and adds the derived
 * checks.
 */
import { HEALTH_CHECK } from '../../../contract/application.ts';
import { listDirectChecks } from '../../../contract/health-checks.ts';
import type { CheckBlock } from '../../../contract/check.ts';
import type { LintFinding, Runbook, Step, InheritedSystem } from '../../../contract/runbook.ts';
import { isRebuild, type StepBlock } from '../../../contract/step.ts';
import type { WrittenCheck, WrittenStep } from '../../../contract/written-step.ts';
import { errorAt } from '../../base/files/lint-finding.ts';
import type { FieldLocator } from '../format/draft.ts';
import type { Target, SystemFile } from '../../../contract/system.ts';
import { databaseOf } from '../../databases/registry.ts';
import { deriveChecks } from './derived-checks.ts';
import { TargetError } from './targets/target-behaviour.ts';
import type { System } from './system.ts';
import { namesPlace, rehearseStep } from './rehearsed-steps.ts';
import { ResolvedTargets } from './resolved-targets.ts';
import { compileCheck, compileStep } from './compile.ts';
import { digestProcedure } from './procedure-digest.ts';
import { defaultsOf } from './health-check-address.ts';
import { expectsContent, isHealthCheckStep, withOwnPage } from './health-check.ts';
import { ownPathOf } from './rebuild/data-of-target.ts';

export class SystemJoiner {
  readonly #system: System | null;
  readonly #findings: LintFinding[];
  readonly #live: ResolvedTargets;
  readonly #steps = new Map<StepBlock, { written: WrittenStep; locate: FieldLocator }>();
  readonly #checks: WrittenCheck[] = [];

  /** @param findings Receives compilation errors. */
  constructor(system: System | null, findings: LintFinding[]) {
    this.#system = system;
    this.#findings = findings;
    this.#live = new ResolvedTargets(system?.definition ?? null, 'live');
  }

  /** Returns null if the step is invalid. */
  step(written: WrittenStep, locate: FieldLocator): StepBlock | null {
    const block = this.#trying(locate, () => compileStep(written, this.#live));
    if (block !== null) this.#steps.set(block, { written, locate });
    return block;
  }

  /** Returns null if the check is invalid. */
  check(written: WrittenCheck, locate: FieldLocator): CheckBlock | null {
    this.#checks.push(written);
    if (written.id === HEALTH_CHECK && listDirectChecks(this.#live.system).length > 0)
      this.#findings.push(
        errorAt(locate(['id']), 'system', 'The id "works" is reserved by the system file.', 'Choose another id.'),
      );
    return this.#trying(locate, () => compileCheck(written, new ResolvedTargets(this.#live.system, 'check')));
  }

  /**
   * Call after all blocks have been read. Adds the rehearsal variant of each step.
   * @param named Check ids that other blocks reference.
   */
  finish(
    runbook: Pick<Runbook, 'front' | 'steps' | 'checks'>,
    named: readonly string[],
  ): Pick<Runbook, 'checks' | 'system'> {
    const resolver = new ResolvedTargets(this.#live.system, 'rehearsal');
    const before: Step[] = [];
    for (const step of runbook.steps) {
      const read = this.#steps.get(step.block);
      // Without a system file, the only possible target is this laptop.
      if (this.#system !== null || step.block.at !== undefined) this.#rehearse(step, resolver, before);
      const hasAddress = (written: WrittenStep): boolean =>
        step.block.at !== undefined || namesPlace(written) || isHealthCheckStep(written, this.#live.system);
      if (read !== undefined && this.#system !== null && hasAddress(read.written)) step.written = read.written;
      const checksHealth = read !== undefined && isHealthCheckStep(read.written, this.#live.system);
      if (this.#system !== null && (checksHealth || step.block.at?.verb === 'health-check'))
        step.health_check = expectsContent(withOwnPage(this.#system.definition, step.written), step.written)
          ? 'content'
          : 'status';
      before.push(step);
    }
    if (this.#system === null) return { checks: runbook.checks };
    const { file, definition, values } = this.#system;
    const formerly = Object.values(this.#system.former.runbooks?.[runbook.front.id]?.checks ?? {});
    const hosted = this.#rehearseOnHost(runbook.steps);
    const scratch = { ...resolver.scratch, ...hosted?.scratch };
    // Mutate the check, because the linter looks up its line by object identity.
    for (const check of runbook.checks) {
      const written = this.#checks.find((one) => one.id === check.id && namesPlace(one));
      if (written !== undefined) check.written = written;
    }
    const { blackstart, system, title, targets, secrets, backups, places, works } = definition;
    const { snapshot, imports, master_key, not_needed, depends_on } = definition;
    const steps = runbook.steps.flatMap(({ block }) => this.#steps.get(block)?.written ?? []);
    const canPass = works !== undefined || isRebuild(runbook);
    return {
      checks: [...runbook.checks, ...deriveChecks(runbook, definition, [...named, ...formerly])],
      system: {
        file,
        title,
        definition: {
          blackstart,
          system,
          title,
          targets,
          secrets,
          backups,
          places,
          works,
          snapshot,
          imports,
          master_key,
          not_needed,
          depends_on,
          scripts: definition.scripts,
          stored_data: definition.stored_data,
          link_speed: definition.link_speed,
          rehearsal: definition.rehearsal,
        },
        values: Object.keys(values),
        own: [],
        unasked: {},
        renamed: {},
        files: listTargetFiles(definition),
        pins: this.#live.pins(),
        nightly: definition.application?.nightly,
        ...(canPass ? digestProcedure(definition, steps, defaultsOf(runbook.front)) : {}),
        rehearsal: { pins: (hosted ?? resolver).pins(), scratch },
      },
    };
  }

  /** Adds the `hosted` variant of each step, and returns the targets that these use. */
  #rehearseOnHost(steps: readonly Step[]): ResolvedTargets | null {
    const resolver = new ResolvedTargets(this.#live.system, 'hosted');
    if (!isRebuild({ steps }) || resolver.hosted === undefined) return null;
    const before: Step[] = [];
    for (const step of steps) {
      const copy: Step = { ...step, rehearsed: undefined };
      this.#rehearse(copy, resolver, before);
      if (JSON.stringify(copy.rehearsed) !== JSON.stringify(step.rehearsed)) step.hosted = copy.rehearsed ?? step.block;
      before.push(copy);
    }
    return resolver;
  }

  #rehearse(step: Step, resolver: ResolvedTargets, before: readonly Step[]): void {
    const read = this.#steps.get(step.block);
    if (read === undefined) return;
    const context = { resolver, checks: this.#checks, before, system: this.#system };
    this.#trying(read.locate, () => rehearseStep(step, read.written, context));
  }

  #trying<T>(locate: FieldLocator, spell: () => T): T | null {
    try {
      return spell();
    } catch (thrown) {
      if (!(thrown instanceof TargetError)) throw thrown;
      this.#findings.push(errorAt(locate(thrown.path), 'place', thrown.message, thrown.fix));
      return null;
    }
  }
}

type Places = Readonly<Record<string, Target | 'temporary' | 'none'>>;

/**
 * Lists the local files that a system's targets refer to.
 * Returns the paths as written, with templates unexpanded.
 */
function listTargetFiles({ places = {}, rehearsal }: SystemFile): InheritedSystem['files'] {
  const all = [places, { ...places, ...rehearsal?.places }].flatMap((named: Places) =>
    Object.values(named).flatMap((place) => (typeof place === 'object' && isOnLaptop(place, named) ? [place] : [])),
  );
  const distinct = (paths: (string | undefined)[]): string[] => [...new Set(paths.flatMap((path) => path ?? []))];
  return { keys: distinct(all.map(keyFileOf)), live: distinct(all.map(ownPathOf)) };
}

function isOnLaptop(place: Exclude<Target, 'laptop'>, places: Places): boolean {
  return !('on' in place) || place.on === undefined || (places[place.on] ?? place.on) === 'laptop';
}

function keyFileOf(place: Exclude<Target, 'laptop'>): string | undefined {
  if ('ssh' in place) return place.identity;
  if ('kubernetes' in place) return place.kubeconfig;
  if ('aws' in place) return place.credentials;
  return databaseOf(place)?.target.options;
}
