/** Runs one pipeline stage on a remote host: uploads it, executes it and queries its outcome. */
import { createHash } from 'node:crypto';
import type { SshProblem, ToolInput, ToolRequest } from '../tool.ts';
import { scriptFile } from '../../shell/script-file.ts';
import { type Connection, randomId } from './connection.ts';
import { endScript, type HostCommand, uploadScript, readyScript, stopScript } from './host-scripts.ts';
import { withHostSecrets } from './host-secrets.ts';
import type { SshStage } from './ssh-stage.ts';

export interface StageProblem {
  problem: SshProblem;
  reason: string;
  isAway?: boolean;
}

type Preparation = Pick<ToolRequest, 'exclusive' | 'owner'> & { input: HostCommand['input']; signal: AbortSignal };

const digestOf = (text: string, length: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, length);

const ANSWER_MS = 30_000;

const SSH_WRAPPER = scriptFile(new URL('./ssh-wrapper.sh', import.meta.url));

export class RemoteStage {
  readonly #stage: SshStage;
  readonly #connection: Connection;
  readonly #command: HostCommand;
  #isMarked = false;

  private constructor(stage: SshStage, connection: Connection, command: HostCommand) {
    this.#stage = stage;
    this.#connection = connection;
    this.#command = command;
  }

  /** Uploads the command without starting it. */
  static async prepare(
    stage: SshStage,
    connection: Connection,
    { input, exclusive, owner, signal }: Preparation,
  ): Promise<RemoteStage | StageProblem> {
    const ofOwner = digestOf(owner?.name ?? randomId(), 8);
    const id = owner?.isTransfer === true ? `${ofOwner}${randomId().slice(ofOwner.length)}` : randomId();
    const key = digestOf(exclusive ?? id, 16);
    const ready = await connection.ask(readyScript(key, ofOwner), ANSWER_MS, signal);
    const [, pids] = /\bbusy ([\d ]+)/u.exec(ready ?? '') ?? [];
    if (pids !== undefined) return stillRuns(stage, pids.trim());
    const [, secretsIn, stateIn] = /\bready (\/[a-z/]+) (\/[a-z/]+)/u.exec(ready ?? '') ?? [];
    if (secretsIn === undefined || stateIn === undefined)
      return notStarted(stage, ready === null ? null : 'The host has no writable temporary folder.');
    const file = `${secretsIn}/blackstart-${connection.id}-${id}`;
    const command = { id, file, key, input, stateIn, ...withHostSecrets(stage.line, `${secretsIn}/blackstart-${id}`) };
    const left = await connection.ask(uploadScript(command), ANSWER_MS);
    return left?.trim() === 'left' ? new RemoteStage(stage, connection, command) : notStarted(stage, left);
  }

  /**
   * Appends the end marker to input that this process writes. The wrapper would also append it after this process was
   * killed, because that looks like the end of the input.
   */
  markInput(stdin: ToolInput | undefined): ToolInput | undefined {
    const { id, input } = this.#command;
    if (input !== 'stream' || stdin === undefined || 'file' in stdin) return stdin;
    this.#isMarked = true;
    return { stream: withMarker('bytes' in stdin ? [stdin.bytes] : stdin.stream, id) };
  }

  /** @param environment variables that are passed only to `ssh` */
  argv(environment: readonly string[]): string[] {
    const { id, file, input } = this.#command;
    const ssh = this.#connection.command(input === 'terminal' ? '-tt' : '-T', `exec sh ${file}`);
    const withEnvironment = ['/usr/bin/env', ...environment, ...ssh];
    const fed = this.#isMarked || input === 'none' ? 'direct' : input;
    return input === 'terminal' ? withEnvironment : ['/bin/sh', '-c', SSH_WRAPPER, id, fed, ...withEnvironment];
  }

  /** Call this after `ssh` exits with 255 or on a signal. Returns null if 255 was the program's own exit code. */
  async explainEnd(): Promise<StageProblem | null> {
    const answer = (await this.#connection.ask(endScript(this.#command), ANSWER_MS))?.trim();
    if (answer === '255') return null;
    if (answer === 'not-begun') return notStarted(this.#stage, 'The SSH session could not be opened.');
    const event = `The connection to ${this.#stage.destination} was lost.`;
    return {
      problem: { kind: 'lost', event },
      reason: `${event} The outcome is unknown, and the program may still be running on the host.`,
    };
  }

  /** Kills the program and its children. Returns null if the host confirms this. */
  async stop(): Promise<StageProblem | null> {
    const answer = (await this.#connection.ask(stopScript(this.#command), ANSWER_MS))?.trim();
    if (answer === 'stopped') return null;
    const { destination } = this.#stage;
    const [, pids] = /\bleft ([\d ]+)/u.exec(answer ?? '') ?? [];
    const reason =
      pids === undefined
        ? `${destination} did not confirm that the program stopped. It may still be running.`
        : `Some processes on ${destination} could not be killed (PID ${pids}).`;
    return { problem: { kind: 'lost' }, reason };
  }
}

async function* withMarker(
  chunks: AsyncIterable<Uint8Array> | Uint8Array[],
  marker: string,
): AsyncGenerator<Uint8Array> {
  yield* chunks;
  yield Buffer.from(marker);
}

function stillRuns({ destination }: SshStage, pids: string): StageProblem {
  return {
    problem: { kind: 'busy' },
    reason: `An earlier attempt of this step is still running on ${destination} (PID ${pids}). Stop it or wait for it to finish, then try again.`,
  };
}

function notStarted({ destination }: SshStage, why: string | null): StageProblem {
  return {
    problem: { kind: 'unreachable' },
    isAway: why === null,
    reason: `Nothing was started on ${destination}. ${why?.trim().slice(0, 300) ?? 'The host stopped responding.'}`,
  };
}
