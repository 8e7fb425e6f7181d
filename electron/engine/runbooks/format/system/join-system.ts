/** Joins a runbook to its system while it is read: steps and checks get their commands, and the checks that follow are added. */
import { WORKS } from '../../../../contract/application.ts';
import type { CheckBlock } from '../../../../contract/check.ts';
import type { LintFinding, Runbook, Step } from '../../../../contract/runbook.ts';
import type { StepBlock } from '../../../../contract/step.ts';
import type { WrittenCheck, WrittenStep } from '../../../../contract/written-step.ts';
import { errorAt } from '../../../base/files/lint-finding.ts';
import type { FieldLocator } from '../draft.ts';
import { deriveChecks } from './derived-checks.ts';
import { PlaceMistake } from './places/place-kind.ts';
import type { System } from './system.ts';
import { namesPlace, rehearseStep } from './rehearsed-steps.ts';
import { Scene } from './scene.ts';
import { spellOutCheck, spellOutStep } from './spell-out.ts';
import { listPlaceFiles } from './place-files.ts';
import { asksWorks } from './works.ts';

export class SystemJoiner {
  readonly #system: System | null;
  readonly #findings: LintFinding[];
  readonly #live: Scene;
  readonly #steps = new Map<StepBlock, { written: WrittenStep; locate: FieldLocator }>();
  readonly #checks: WrittenCheck[] = [];

  /** @param findings gets what cannot be spelled out */
  constructor(system: System | null, findings: LintFinding[]) {
    this.#system = system;
    this.#findings = findings;
    this.#live = new Scene(system?.definition ?? null, 'live');
  }

  /** Null when it is wrong. */
  step(written: WrittenStep, locate: FieldLocator): StepBlock | null {
    const block = this.#trying(locate, () => spellOutStep(written, this.#live));
    if (block !== null) this.#steps.set(block, { written, locate });
    return block;
  }

  /** Null when it is wrong. */
  check(written: WrittenCheck, locate: FieldLocator): CheckBlock | null {
    this.#checks.push(written);
    if (written.id === WORKS && this.#live.system?.works !== undefined)
      this.#findings.push(
        errorAt(locate(['id']), 'system', 'The id works is taken by the system file.', 'Choose another id.'),
      );
    return this.#trying(locate, () => spellOutCheck(written, new Scene(this.#live.system, 'check')));
  }

  /** Once all blocks are read. Each step gets what a rehearsal does in its stead. @param named ids of checks that other blocks name */
  finish(
    runbook: Pick<Runbook, 'front' | 'steps' | 'checks'>,
    named: readonly string[],
  ): Pick<Runbook, 'checks' | 'system'> {
    const scene = new Scene(this.#live.system, 'rehearsal');
    const before: Step[] = [];
    for (const step of runbook.steps) {
      const read = this.#steps.get(step.block);
      // Without a system file, a step can only name this laptop.
      if (read !== undefined && (this.#system !== null || step.block.at !== undefined))
        this.#trying(read.locate, () =>
          rehearseStep(step, read.written, { scene, checks: this.#checks, before, system: this.#system }),
        );
      const hasAddress = (written: WrittenStep): boolean =>
        step.block.at !== undefined || namesPlace(written) || asksWorks(written, this.#live.system);
      if (read !== undefined && this.#system !== null && hasAddress(read.written)) step.written = read.written;
      before.push(step);
    }
    if (this.#system === null) return { checks: runbook.checks };
    const { file, definition, values } = this.#system;
    const formerly = Object.values(this.#system.former.runbooks?.[runbook.front.id]?.checks ?? {});
    const scratch = { ...scene.scratch };
    // In place: the linter finds the line of a check by the object.
    for (const check of runbook.checks) {
      const written = this.#checks.find((one) => one.id === check.id && namesPlace(one));
      if (written !== undefined) check.written = written;
    }
    const { blackstart, system, title, targets, secrets, backups, places, works } = definition;
    return {
      checks: [...runbook.checks, ...deriveChecks(runbook, definition, [...named, ...formerly])],
      system: {
        file,
        title,
        definition: { blackstart, system, title, targets, secrets, backups, places, works },
        values: Object.keys(values),
        own: [],
        unasked: {},
        renamed: {},
        files: listPlaceFiles(definition),
        pins: this.#live.pins(),
        nightly: definition.application?.nightly,
        rehearsal: { pins: scene.pins(), scratch },
      },
    };
  }

  #trying<T>(locate: FieldLocator, spell: () => T): T | null {
    try {
      return spell();
    } catch (thrown) {
      if (!(thrown instanceof PlaceMistake)) throw thrown;
      this.#findings.push(errorAt(locate(thrown.path), 'place', thrown.message, thrown.fix));
      return null;
    }
  }
}
