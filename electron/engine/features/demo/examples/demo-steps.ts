/**
 * Decides which steps of an example really run. A step is simulated unless a rule here confines it to the sample data,
 * so a step that is added to an example can never reach a real system.
 */
import type { Prerequisite } from '../../../../contract/prerequisites.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { capturesOf, type StepBlock, type StepOf } from '../../../../contract/step.ts';
import type { Backup, SystemFile } from '../../../../contract/system.ts';
import type { WrittenAssertion, WrittenStep } from '../../../../contract/written-step.ts';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { neededPrograms } from '../../../runbooks/format/needed-programs.ts';
import { valuesFilledInto } from '../../../runbooks/format/template.ts';
import { compileStep } from '../../../runbooks/system-file/compile.ts';
import { isLeftOut } from '../../../runbooks/system-file/rehearsed-steps.ts';
import { ResolvedTargets, THIS_LAPTOP } from '../../../runbooks/system-file/resolved-targets.ts';
import { prerequisiteOf } from '../../status/system-checks.ts';
import type { DemoFile } from './demo-file.ts';
import { flowOf, simulateStep } from './simulate-step.ts';

export interface DemoLaptop {
  /** False if the sample backup needs a database server that is not installed. */
  canRestore: boolean;
  hasProgram(name: string): boolean;
}

export interface DemoSteps {
  steps: Step[];
  /** The temporary database, if a step uses it. */
  scratch: ResolvedTargets['scratch'];
  /** The programs whose absence causes a step to be simulated. */
  missing: string[];
}

const NEEDS_SYSTEM = 'The real system, with its cluster, cloud account and people. A demo never uses them.';
const ON_SAMPLE = 'In the demo, this step runs on this laptop, on the sample data.';
const ADDED_RESTORE = { id: 'restore-sample', title: 'Restore the sample backup on this laptop' };

export function planDemoSteps(source: Runbook, demo: DemoFile, backup: Backup, laptop: DemoLaptop): DemoSteps {
  const planner = new StepPlanner(source, demo, backup, laptop);
  const steps: Step[] = [];
  /** Maps a step to those that its dependents wait for instead. */
  const successors = new Map<string, string[]>();
  for (const step of source.steps) {
    const needs = [...new Set(step.needs.flatMap((id) => successors.get(id) ?? id))];
    const planned = isPartOfRecovery(step.block) ? planner.plan({ ...step, needs }) : [];
    steps.push(...planned);
    successors.set(step.id, planned.length === 0 ? needs : planned.slice(-1).map(({ id }) => id));
  }
  return { steps, scratch: planner.isRestored ? planner.resolver.scratch : {}, missing: [...planner.missing] };
}

/** The demo follows the live procedure, without the steps that set up or remove a rehearsal's sandbox. */
function isPartOfRecovery({ modes, teardown }: StepBlock): boolean {
  return (modes?.live ?? (teardown === true ? 'skip' : 'run')) !== 'skip';
}

class StepPlanner {
  /** Knows only the sample backup and one target, which a temporary database replaces. */
  readonly resolver: ResolvedTargets;
  readonly missing = new Set<string>();
  isRestored = false;
  readonly #source: Runbook;
  readonly #demo: DemoFile;
  readonly #laptop: DemoLaptop;
  /** Names that only a simulated step would have captured. */
  readonly #uncaptured = new Set<string>();
  /** Set once a step that later local steps may depend on is simulated. */
  #hasGap = false;

  constructor(source: Runbook, demo: DemoFile, backup: Backup, laptop: DemoLaptop) {
    this.#source = source;
    this.#demo = demo;
    this.#laptop = laptop;
    const { format, database } = demo.backup;
    const system: SystemFile = {
      blackstart: 1,
      system: source.front.system,
      title: source.front.title,
      backups: { sample: backup },
      places: { [demo.restore.target]: format === 'sqlite' ? { sqlite: database } : { postgres: database } },
    };
    this.resolver = new ResolvedTargets(system, 'rehearsal');
  }

  plan(step: Step): Step[] {
    if (step.id !== this.#demo.restore.step) return [this.#asStep(step, this.#localBlock(step))];
    const restore = { kind: 'restore', backup: 'sample', on: this.#demo.restore.target } as const;
    if (step.written?.kind === 'restore') {
      const verify = this.#confined(step.written.verify);
      const block = this.#restore({ ...restore, ...flowOf(step.block), verify });
      if (block !== null) return [this.#asStep(step, block)];
    }
    const flow = { id: ADDED_RESTORE.id, when: step.block.when, budget: '1m' };
    // Without the database's own clients, a restore test still restores the backup.
    const block = this.#restore({ ...restore, ...flow }) ?? this.#check(flow, 'backups');
    const added = { ...step, ...ADDED_RESTORE, sha256: ADDED_RESTORE.id, prose: '', needs: [step.id] };
    return [this.#asStep(step, null), ...(block === null ? [] : [this.#asStep(added, block)])];
  }

  #asStep(step: Step, local: StepBlock | null): Step {
    const { id, title, phase, line, sha256, needs } = step;
    const block = local ?? simulateStep(this.#source, step, NEEDS_SYSTEM);
    const isOpen = (block.when?.match(/\w+/gu) ?? []).some((name) => this.#uncaptured.has(name));
    for (const name of Object.keys(capturesOf(step.block)))
      if (name in capturesOf(block) || name in this.#demo.params) this.#uncaptured.delete(name);
      else this.#uncaptured.add(name);
    const prose = local === null || local.kind === 'decide' ? step.prose : `${step.prose}\n\n${ON_SAMPLE}`.trim();
    return { id, title, phase, line, sha256, needs, prose, block: isOpen ? { ...block, when: undefined } : block };
  }

  /** Returns null if the step must be simulated. */
  #localBlock({ id, block, written }: Step): StepBlock | null {
    if (block.kind === 'decide') return this.#decision(block);
    if (this.#demo.local_steps.includes(id)) {
      const local = this.#hasGap
        ? null
        : this.#asWritten(written === undefined ? block : this.#onSample(written, block));
      if (local !== null) return local;
      this.#hasGap = true;
    }
    if (block.kind === 'check') return this.#sampleCheck(block);
    if (written?.kind !== 'sql' || written.on !== this.#demo.restore.target || isLeftOut(block)) return null;
    if (!this.isRestored || written.for_each !== undefined) return null;
    const { on, query, expect, capture } = written;
    const verify = this.#confined(written.verify);
    const sql = { kind: 'sql', ...flowOf(block), on, query, expect, capture, verify } as const;
    return this.#ifRunnable(compileStep(sql, this.resolver));
  }

  #decision(block: StepOf<'decide'>): StepBlock {
    const { question, as } = block;
    const fitting = this.#demo.decisions[as] ?? Object.keys(block.options);
    const options = fitting.flatMap((id) => Object.entries(block.options).filter(([option]) => option === id));
    return { kind: 'decide', ...flowOf(block), question, as, options: Object.fromEntries(options) };
  }

  /** Compiles a step that names a target. The resolver knows only the temporary database, and throws for any other. */
  #onSample(written: WrittenStep, live: StepBlock): StepBlock {
    return { ...compileStep(written, this.resolver), ...flowOf(live) };
  }

  #asWritten(block: StepBlock): StepBlock | null {
    if ((block.at?.name ?? THIS_LAPTOP) !== THIS_LAPTOP || block.kind === 'call') return null;
    const unused = { modes: undefined, approve: undefined, alternate: undefined, needs_alive: undefined };
    return this.#ifRunnable({ ...block, ...unused, undo: undefined, on_fail: undefined });
  }

  #restore(written: WrittenStep): StepBlock | null {
    if (!this.#laptop.canRestore) this.missing.add('PostgreSQL');
    const block = this.#laptop.canRestore ? this.#ifRunnable(compileStep(written, this.resolver)) : null;
    this.isRestored = block !== null;
    this.#hasGap ||= block === null;
    return block;
  }

  #sampleCheck(block: StepOf<'check'>): StepBlock | null {
    const { check } = block;
    const named = typeof check === 'string' ? this.#source.checks.find(({ id }) => id === check)?.block : undefined;
    const probe = named ?? (typeof check === 'string' ? undefined : { ...check, id: '' });
    const prerequisite = probe === undefined ? undefined : prerequisiteOf(probe);
    return prerequisite === undefined ? null : this.#check(flowOf(block), prerequisite);
  }

  #check(flow: Pick<StepBlock, 'id' | 'when' | 'budget'>, prerequisite: Prerequisite): StepBlock | null {
    return prerequisite === 'backups' && !this.#laptop.canRestore
      ? null
      : { kind: 'check', ...flow, check: prerequisite };
  }

  /** Keeps the assertions that query the temporary database or read a file. */
  #confined(verify: readonly WrittenAssertion[] = []): WrittenAssertion[] | undefined {
    const { target } = this.#demo.restore;
    const kept = verify.filter((item) => ('sql' in item ? (item.on ?? target) === target : !('run' in item)));
    return kept.length === 0 ? undefined : kept;
  }

  #ifRunnable(block: StepBlock): StepBlock | null {
    const programs = commandLinesOf(block).flatMap(({ argv }) => neededPrograms(argv));
    const absent = programs.filter((name) => !name.includes('{{') && !this.#laptop.hasProgram(name));
    for (const name of absent) this.missing.add(name);
    const lacksValue = valuesFilledInto(block).some((name) => this.#uncaptured.has(name));
    return absent.length > 0 || lacksValue ? null : block;
  }
}
