/**
 * Decides which steps of an example really run. A step is simulated unless the demo file lists it, so a step that is
 * added to an example can never reach a real system. Nothing runs under the title of a step that it only replaces.
 */
import { posix } from 'node:path';
import { SAME_CHECKS } from '../../../../contract/application.ts';
import { type Prerequisite, prerequisiteOf } from '../../../../contract/prerequisites.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { capturesOf, type StepBlock, type StepOf } from '../../../../contract/step.ts';
import type { Backup, SystemFile } from '../../../../contract/system.ts';
import { WrittenStep } from '../../../../contract/written-step.ts';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { neededPrograms } from '../../../runbooks/format/needed-programs.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { compileStep } from '../../../runbooks/system-file/compile.ts';
import { ResolvedTargets } from '../../../runbooks/system-file/resolved-targets.ts';
import { evaluateExpression, valueTypes } from '../../../runbooks/format/expression.ts';
import type { DemoFile } from './demo-file.ts';
import { flowOf, simulateStep } from './simulate-step.ts';

export interface DemoLaptop {
  /** False if the sample backup needs a database server that is not installed. */
  canRestore: boolean;
  hasProgram(name: string): boolean;
  /** Returns the path of the temporary server's own client. The one on the PATH may be too old for it. */
  findClient(name: string): string | null;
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
const VERSIONED_CLIENTS: ReadonlySet<string> = new Set(['pg_dump', 'pg_restore']);
/** These fields concern the real system and its people. */
const WITHOUT_LIVE_FIELDS = {
  modes: undefined,
  approve: undefined,
  alternate: undefined,
  needs_alive: undefined,
  undo: undefined,
  on_fail: undefined,
  point_of_no_return: undefined,
};

export function planDemoSteps(source: Runbook, demo: DemoFile, backup: Backup, laptop: DemoLaptop): DemoSteps {
  const planner = new StepPlanner(source, demo, backup, laptop);
  const branch = selectBranch(source, demo);
  const steps: Step[] = [];
  /** Maps a step to those that its dependents wait for instead. */
  const successors = new Map<string, string[]>();
  for (const step of source.steps) {
    const needs = [...new Set(step.needs.flatMap((id) => successors.get(id) ?? id))];
    const taken = branch.find(({ id }) => id === step.id);
    const planned = taken === undefined ? [] : planner.plan({ ...taken, needs });
    steps.push(...planned);
    successors.set(step.id, planned.length === 0 ? needs : planned.slice(-1).map(({ id }) => id));
  }
  const text = JSON.stringify(steps);
  const scratch: DemoSteps['scratch'] = {};
  // An example's own commands expect the database to exist.
  for (const [name, spec] of Object.entries(planner.resolver.scratch))
    if (text.includes(`{{scratch.${name}.`))
      scratch[name] = spec.kind === 'postgres' ? { ...spec, database: demo.backup.database } : spec;
  return { steps, scratch, missing: [...planner.missing] };
}

class StepPlanner {
  /** Knows only the sample backup and one target, which a temporary database replaces. It throws for any other. */
  readonly resolver: ResolvedTargets;
  readonly missing = new Set<string>();
  readonly #source: Runbook;
  readonly #demo: DemoFile;
  readonly #backup: Backup;
  readonly #laptop: DemoLaptop;
  /** Names that only a simulated step would have captured. */
  readonly #uncaptured = new Set<string>();
  /** Set while local steps may lack their input: a backup in the example's format, or an earlier step's result. */
  #hasGap: boolean;

  constructor(source: Runbook, demo: DemoFile, backup: Backup, laptop: DemoLaptop) {
    this.#source = source;
    this.#demo = demo;
    this.#backup = backup;
    this.#laptop = laptop;
    const { format, database } = demo.backup;
    const system: SystemFile = {
      blackstart: 1,
      system: source.front.system,
      title: source.front.title,
      backups: { sample: backup },
      stored_data: source.system?.definition.stored_data,
      works: source.system?.definition.works,
      rehearsal: { works: SAME_CHECKS },
      places: { [demo.restore.target]: format === 'sqlite' ? { sqlite: database } : { postgres: database } },
    };
    this.resolver = new ResolvedTargets(system, 'rehearsal');
    this.#hasGap = !laptop.canRestore || backup.engine !== format;
    if (!laptop.canRestore) this.missing.add('PostgreSQL');
  }

  plan(step: Step): Step[] {
    if (step.block.kind === 'decide') return [this.#scripted(step, step.block)];
    const local = this.#demo.local_steps.includes(step.id) ? this.#localBlock(step) : null;
    const planned = this.#asStep(step, local);
    if (local !== null || step.id !== this.#demo.restore.step || !this.#laptop.canRestore) return [planned];
    return [planned, this.#addedRestore(step)];
  }

  #asStep(step: Step, local: StepBlock | null): Step {
    const { id, title, phase, line, sha256, needs } = step;
    for (const name of Object.keys(capturesOf(step.block)))
      if (local !== null || name in this.#demo.params) this.#uncaptured.delete(name);
      else this.#uncaptured.add(name);
    const block = local ?? simulateStep(this.#source, step, NEEDS_SYSTEM);
    const prose = local === null ? step.prose : `${step.prose}\n\n${ON_SAMPLE}`.trim();
    return { id, title, phase, line, sha256, needs, prose, block };
  }

  #scripted(step: Step, block: StepOf<'decide'>): Step {
    const answer = block.options[scriptedAnswer(block, this.#demo)]?.label ?? '';
    const prose = `${step.prose}\n\n${block.question} The demo assumes the answer “${answer}”.`.trim();
    return { ...this.#asStep(step, null), title: `${step.title} (scripted answer: ${answer})`, prose };
  }

  /** Returns null if the step must be simulated. */
  #localBlock({ block, written }: Step): StepBlock | null {
    if (block.kind === 'check' && typeof block.check === 'string') {
      const check = this.#source.checks.find(({ id }) => id === block.check);
      const prerequisite = check && prerequisiteOf(check.block);
      return prerequisite === undefined ? null : this.#sampleCheck(block, prerequisite);
    }
    if (this.#hasGap) return null;
    const compiled = written === undefined ? block : this.#compileForSample(written);
    const local = this.#ifRunnable({ ...compiled, ...flowOf(block), ...WITHOUT_LIVE_FIELDS });
    this.#hasGap = local === null;
    return local;
  }

  #sampleCheck(block: StepBlock, check: Prerequisite): StepBlock | null {
    return check === 'backups' && !this.#laptop.canRestore ? null : { kind: 'check', ...flowOf(block), check };
  }

  /** Changes where a step runs and where it finds the backup, but not what it does. */
  #compileForSample(written: WrittenStep): StepBlock {
    const { target, client } = this.#demo.restore;
    if (written.kind === 'restore') {
      const { kind, id, on, verify } = written;
      return compileStep({ kind, id, on, verify, backup: 'sample' }, this.resolver);
    }
    // Like the target that they leave, the clients get their login from the environment.
    const env = {
      PGHOST: `{{place.${target}.host}}`,
      PGPORT: `{{place.${target}.port}}`,
      PGUSER: `{{place.${target}.user}}`,
    };
    const isClient = client !== undefined && written.kind === 'run' && written.on === client.target;
    const moved = isClient ? { ...written, on: undefined, env } : written;
    const text = JSON.stringify(moved, (_key, value: unknown) => {
      if (typeof value !== 'string') return value;
      if (VERSIONED_CLIENTS.has(value)) return this.#laptop.findClient(value) ?? value;
      return client === undefined ? value : value.replaceAll(client.folder, posix.dirname(this.#backup.at));
    });
    return compileStep(WrittenStep.parse(JSON.parse(text)), this.resolver);
  }

  /** Follows a simulated restore, and uses as much of that step as can run here. */
  #addedRestore(step: Step): Step {
    const { written } = step;
    const flow = { id: ADDED_RESTORE.id, budget: '1m' };
    const on = this.#demo.restore.target;
    const isOnTarget = written !== undefined && 'on' in written && written.on === on;
    const common = { ...flow, on, verify: isOnTarget ? written.verify : undefined };
    const candidates: WrittenStep[] = [{ ...common, kind: 'restore', backup: 'sample' }];
    // The sample file takes the place of the download that feeds the example's own command.
    const load = written?.kind === 'run' ? written.pipe?.at(-1) : undefined;
    if (Array.isArray(load) && !this.#hasGap)
      candidates.unshift({ ...common, kind: 'run', run: load, stdin: { file: this.#backup.at } });
    let restore: StepBlock | null = null;
    for (const candidate of candidates) restore ??= this.#ifRunnable({ ...this.#compileForSample(candidate), ...flow });
    this.#hasGap = restore === null;
    // Without the database's own clients, a restore test still restores the backup.
    const block: StepBlock = restore ?? { kind: 'check', ...flow, check: 'backups' };
    const prose = 'The previous step is simulated, so the demo restores the sample backup into a temporary database.';
    const { phase, line } = step;
    return { ...ADDED_RESTORE, phase, line, sha256: ADDED_RESTORE.id, needs: [step.id], prose, block };
  }

  #ifRunnable(block: StepBlock): StepBlock | null {
    const programs = commandLinesOf(block).flatMap(({ argv }) => neededPrograms(argv));
    const absent = programs.filter((name) => !name.includes('{{') && !this.#laptop.hasProgram(name));
    for (const name of absent) this.missing.add(name);
    const lacksValue = valuesFilledInto(block).some((name) => this.#uncaptured.has(name));
    return absent.length > 0 || lacksValue ? null : block;
  }
}

// Selects the steps on the one branch that a demo takes. All of its decisions are scripted.

/** A step keeps its condition only if that depends on what an earlier step captures. */
function selectBranch(source: Runbook, demo: DemoFile): Step[] {
  const types = valueTypes(source);
  const values = { ...defaultsOf(source), ...demo.params };
  const steps: Step[] = [];
  let destination: string | undefined;
  for (const step of source.steps) {
    const { block } = step;
    if ((destination ?? step.id) !== step.id || !isPartOfRecovery(block)) continue;
    // As in a run, the destination of a jump ignores its condition.
    const when = destination === undefined ? block.when : undefined;
    const condition = when === undefined ? null : evaluateExpression(when, types, values);
    destination = undefined;
    if (condition?.kind === 'value' && !condition.value) continue;
    if (block.kind === 'decide') {
      const answer = scriptedAnswer(block, demo);
      values[block.as] = answer;
      destination = block.options[answer]?.goto;
    }
    steps.push({ ...step, block: { ...block, when: condition?.kind === 'value' ? undefined : when } });
  }
  return steps;
}

function scriptedAnswer({ as, options }: StepOf<'decide'>, { decisions }: DemoFile): string {
  return decisions[as] ?? Object.keys(options)[0] ?? '';
}

function defaultsOf({ front }: Runbook): Record<string, string> {
  const defaults: Record<string, string> = {};
  for (const [name, param] of Object.entries(front.params ?? {}))
    if (param.default !== undefined) defaults[name] = param.default.toString();
  return defaults;
}

/** The demo follows the live procedure, without the steps that set up or remove a rehearsal's sandbox. */
function isPartOfRecovery({ modes, teardown }: StepBlock): boolean {
  return (modes?.live ?? (teardown === true ? 'skip' : 'run')) !== 'skip';
}
