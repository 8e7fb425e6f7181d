/** Runs one pipeline stage on a remote host: uploads it, executes it and queries its outcome. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { SshProblem, ToolInput, ToolRequest } from '../tool.ts';
import { scriptFile } from '../../shell/script-file.ts';
import { type Connection, randomId } from './connection.ts';
import { endScript, type HostCommand, printBytes, stopScript, uploadScript } from './host-scripts.ts';
import { toSegments } from './segments.ts';
import type { SshStage } from './ssh-stage.ts';
import { withCopiedSecrets } from '../copy-secrets.ts';

export interface StageProblem {
  problem: SshProblem;
  reason: string;
  isAway?: boolean;
}

type Preparation = Pick<ToolRequest, 'exclusive' | 'alsoExclusive' | 'owner' | 'endsLeftovers'> & {
  input: HostCommand['input'];
  signal: AbortSignal;
};

const digestOf = (text: string, length: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, length);

const ANSWER_MS = 30_000;
const BUSY = /\bbusy ([\d ]+)/u;

const SSH_WRAPPER = scriptFile(new URL('./ssh-wrapper.sh', import.meta.url));

export class RemoteStage {
  readonly #stage: SshStage;
  readonly #connection: Connection;
  readonly #command: HostCommand;

  private constructor(stage: SshStage, connection: Connection, command: HostCommand) {
    this.#stage = stage;
    this.#connection = connection;
    this.#command = command;
  }

  /** Uploads the command without starting it. */
  static async prepare(
    stage: SshStage,
    connection: Connection,
    { input, exclusive, alsoExclusive = [], owner, endsLeftovers = false, signal }: Preparation,
  ): Promise<RemoteStage | StageProblem> {
    const ofOwner = digestOf(owner?.name ?? randomId(), 8);
    const id = owner?.isTransfer === true ? `${ofOwner}${randomId().slice(ofOwner.length)}` : randomId();
    const key = digestOf(exclusive ?? id, 16);
    const otherKeys = alsoExclusive.map((name) => digestOf(name, 16));
    const { folders } = connection;
    if (folders === null) {
      connection.retire();
      return notStarted(stage, 'The host has no writable temporary folder.');
    }
    const { secretsIn, stateIn } = folders;
    const file = `${secretsIn}/blackstart-${connection.id}-${id}`;
    const command = {
      id,
      file,
      key,
      otherKeys,
      input,
      stateIn,
      endsLeftovers,
      ...withCopiedSecrets(stage.line, `${secretsIn}/blackstart-${id}`, (path) => printBytes(readFileSync(path))),
    };
    // The first upload stops nothing. On a stale connection it may arrive late, when the transfer has started again.
    let answer = await connection.ask(uploadScript(command), ANSWER_MS);
    if (BUSY.test(answer ?? '') && owner !== undefined && connection.isUsable && !signal.aborted)
      answer = await connection.ask(uploadScript(command, ofOwner), ANSWER_MS);
    const [, pids] = BUSY.exec(answer ?? '') ?? [];
    if (pids !== undefined) return stillRuns(stage, pids.trim());
    return /(?:^| )left $/u.test(answer ?? '')
      ? new RemoteStage(stage, connection, command)
      : notStarted(stage, answer);
  }

  /**
   * Returns what this process writes to `ssh` in place of the request's input. It marks the end itself, because the
   * wrapper would also do that after this process was killed.
   */
  encodeInput(stdin: ToolInput | undefined): ToolInput | undefined {
    const { input } = this.#command;
    if (input.kind === 'inline') return undefined;
    if (input.kind !== 'segments') return stdin;
    return { stream: toSegments(input.chunks, () => this.#connection.shouldCompress()) };
  }

  /** @param environment variables that are passed only to `ssh` */
  argv(environment: readonly string[]): string[] {
    const { id, file, input } = this.#command;
    const ssh = this.#connection.command(input.kind === 'terminal' ? '-tt' : '-T', `exec sh ${file}`);
    const withEnvironment = ['/usr/bin/env', ...environment, ...ssh];
    const fed = input.kind === 'marked' ? 'marked' : 'direct';
    return input.kind === 'terminal' ? withEnvironment : ['/bin/sh', '-c', SSH_WRAPPER, id, fed, ...withEnvironment];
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
