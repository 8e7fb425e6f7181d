/**
 * Verifies the rules for deviations from a runbook: who can run ad-hoc commands, and which changes require a new
 * approval.
 */
import type { Problems } from './problems.ts';
import { isRecord } from './strict-json.ts';

interface Entry {
  seq: number;
  run: string | null;
  type: string;
  actor: string;
  data: Record<string, unknown>;
}

interface RunSoFar {
  isLive: boolean;
  isTakenOver: boolean;
  operator: unknown;
  /** Output digest by command number. The value is null while the command is running. */
  outputs: Map<unknown, unknown>;
  /** Maps each step to the step whose approval must be renewed. */
  awaiting: Map<unknown, unknown>;
  approved: Set<unknown>;
}

const idOf = (person: unknown): unknown => (isRecord(person) ? person['id'] : undefined);

/** Checks the entries of one audit log, which must be passed in order. */
export class DeviationReader {
  readonly #runs = new Map<string | null, RunSoFar>();
  readonly #problems: Problems;

  constructor(problems: Problems) {
    this.#problems = problems;
  }

  take(entry: Entry): void {
    const { run: id, type, data } = entry;
    if (type === 'run.created' && !this.#runs.has(id)) {
      const about = {
        isLive: data['mode'] === 'live',
        isTakenOver: 'taken_over' in data,
        operator: idOf(data['operator']),
      };
      this.#runs.set(id, { ...about, outputs: new Map(), awaiting: new Map(), approved: new Set() });
    }
    const run = this.#runs.get(id);
    if (run === undefined) return;
    if (type === 'run.resumed') run.operator = idOf(data['operator']) ?? run.operator;
    if (type === 'run.handed-over') run.operator = idOf(data['to']);
    if (type.startsWith('command.')) this.#takeCommand(run, entry);
    if (type.startsWith('step.')) this.#takeStep(run, entry);
  }

  #takeCommand({ isLive, isTakenOver, operator, outputs }: RunSoFar, { seq, type, actor, data }: Entry): void {
    const { number, output } = data;
    const complain = (what: string): void => this.#problems.add('command.unfounded', seq, `Entry ${seq} ${what}.`);
    if (type === 'command.started') {
      if (!isLive || actor !== `person/${String(operator)}`)
        complain('starts an ad-hoc command, but the actor is not the operator of a live recovery');
      if ('terminal' in data && (data['text'] !== '' || data['with_password'] !== false))
        complain('opens a terminal with command text or a password, which is not valid for a terminal');
      outputs.set(number, null);
    } else if (type === 'command.ended') {
      if (outputs.get(number) !== null) complain('ends an ad-hoc command that is not running');
      outputs.set(number, data['output_sha256']);
    } else if (
      !isRecord(output) ||
      (output['sha256'] !== outputs.get(number) && !(isTakenOver && !outputs.has(number)))
    )
      complain('saves output that does not belong to its command');
  }

  #takeStep({ awaiting, approved }: RunSoFar, { seq, type, data }: Entry): void {
    const { step, approval_of: earlier, purpose } = data;
    if (type === 'step.reconsidered' && (earlier !== null || approved.has(step))) awaiting.set(step, earlier ?? step);
    if (type === 'step.approved') {
      const origin = awaiting.get(step);
      approved.add(step);
      for (const [other, of] of awaiting) if (of === origin) awaiting.delete(other);
    }
    if (type === 'step.intent' && purpose === 'work' && awaiting.has(step))
      this.#problems.add(
        'approval.outdated',
        seq,
        `Entry ${seq} starts step ${String(step)} with a changed parameter and without a new approval.`,
      );
  }
}
