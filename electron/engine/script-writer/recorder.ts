/**
 * Turns the actions of a rebuild into shell scripts. Their tasks run as they do in a rebuild, but nothing is executed:
 * the input that a task gives its command is written into the script. So both ways install the same things.
 */
import type { Snapshot } from '../../contract/snapshot.ts';
import type { StepAction } from '../../contract/step.ts';
import type { SnapshotSettings, SystemFile } from '../../contract/system.ts';
import { fillArgs } from '../databases/load-commands.ts';
import { systemClock } from '../base/platform/clock.ts';
import type { TaskContext } from '../rebuild/task.ts';
import type { OpenSnapshot, Procedure } from './procedure.ts';
import { quoteAll } from './shell-syntax.ts';
import { NoPrintedCommand } from './printed-step.ts';
import type { WithTask } from '../runbooks/system-file/rebuild/declared-tasks.ts';

/** A runbook with the snapshot that the kit's files are made from. */
export interface Rebuild {
  procedure: Procedure;
  system: SystemFile;
  settings: SnapshotSettings;
  snapshot: Snapshot;
}

/** @throws NoPrintedCommand */
export function requireSnapshot(procedure: Procedure): Rebuild {
  const { system } = procedure;
  const { snapshot } = procedure.facts;
  if (system?.snapshot !== undefined && snapshot !== null)
    return { procedure, system, settings: system.snapshot, snapshot };
  throw new NoPrintedCommand(
    'This step needs a snapshot, and the system had none when this kit was packed. Run blackstart system refresh, then make a new kit and a new plan.',
  );
}

const withoutKey: OpenSnapshot = () => Promise.reject(new Error('the printed steps must not decrypt the snapshot'));

/** Its commands succeed without running. */
export function offlineContext(
  { procedure, system, settings, snapshot }: Rebuild,
  more: Partial<TaskContext>,
): TaskContext {
  return {
    system,
    settings,
    store: procedure.facts.store,
    snapshot: () => snapshot,
    open: withoutKey,
    args: {},
    values: {},
    defaults: {},
    isLive: true,
    hosts: null,
    records: null,
    env: {},
    runDir: '',
    clock: systemClock(),
    signal: new AbortController().signal,
    print: () => undefined,
    run: async () => SUCCESS,
    findRestorePoint: async () => null,
    ...more,
  };
}

const SUCCESS = { ok: true, isStarted: true, hostKey: undefined, stdout: '', stderr: '', error: '' };

function printInput(text: string): string {
  if (!text.includes('\0')) return quoteAll(['printf', '%s', text]);
  return String.raw`printf '%s\0' ${quoteAll(text.split('\0').slice(0, -1))}`;
}

export class Recorder {
  readonly #rebuild: Rebuild;
  readonly #open: OpenSnapshot;
  readonly #values: Record<string, string> = {};

  constructor(rebuild: Rebuild, open: OpenSnapshot) {
    this.#rebuild = rebuild;
    this.#open = open;
  }

  /** Returns the input for each time that the task runs its command. Null if it gives none. */
  async inputsOf({ task: { name, args } }: WithTask): Promise<(Buffer | null)[]> {
    const inputs: (Buffer | null)[] = [];
    const run: TaskContext['run'] = async (input) => {
      if (input !== undefined && !('bytes' in input)) throw new Error(`the input of task ${name} cannot be recorded`);
      inputs.push(input === undefined ? null : Buffer.from(input.bytes));
      return SUCCESS;
    };
    const context = offlineContext(this.#rebuild, { run, open: this.#open, values: this.#values });
    const filled = Object.entries(args).map(([key, text]) => [key, this.fill([text])[0] ?? ''] as const);
    // A problem only says that the task has missed the output of its command.
    const { captures } = await this.#rebuild.procedure.facts.runTask(name, {
      ...context,
      args: Object.fromEntries(filled),
    });
    Object.assign(this.#values, captures);
    return inputs;
  }

  fill(argv: readonly string[]): string[] {
    return fillArgs(argv, this.#values);
  }

  /** Each input must be a list of words, or lines of text. */
  async linesOf(actions: readonly StepAction[]): Promise<string[]> {
    const lines: string[] = [];
    for (const { title, task, run = [] } of actions) {
      const inputs = task === undefined ? [null] : await this.inputsOf({ task });
      for (const text of inputs.map((input) => input?.toString())) {
        if (text === '') continue;
        const input = text === undefined ? '' : `${printInput(text)} | `;
        lines.push(`\n# ${title}`, `${input}${quoteAll(this.fill(run))}`);
      }
    }
    return lines;
  }
}
