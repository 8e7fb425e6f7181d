/** Runs stages that have an SSH target through the system's OpenSSH. All other stages pass through unchanged. */
import { homedir } from 'node:os';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { HostKey } from '../../../../contract/host-key.ts';
import { findProgram } from '../find-program.ts';
import type { RunTool, ToolOutcome, ToolRequest } from '../tool.ts';
import { answerTimeoutSignal } from '../../platform/answer-timeout.ts';
import { Slots } from '../../platform/slots.ts';
import { loginVariables } from './client-config.ts';
import { Connection, type ConnectionSetting } from './connection.ts';
import type { CommandInput } from './host-scripts.ts';
import { RemoteStage, type StageProblem } from './remote-stage.ts';
import { hasSshTarget, readSshStage, type SshStage } from './ssh-stage.ts';
import type { ConnectFailure } from './connect-failure.ts';

export interface SshDeps {
  runTool: RunTool;
  processEnv: Readonly<Record<string, string | undefined>>;
  /** Returns the most recently accepted key of each host. */
  acceptedKeys: () => readonly HostKey[];
}

const SSH_FAILED = 255;
/** sshd allows a connection ten sessions. The control shell has one, and the rest is left for transfers. */
const MAX_SESSIONS = 6;
const RETRY_MS = 1_000;
const LONGEST_RETRY_MS = 10_000;
/** Inline input must fit into a pipe's buffer. Otherwise the host would block if the program does not read it. */
const MAX_INLINE_BYTES = 32 * 1024;

/** Remote resources that a tool holds while it runs. */
interface Held {
  connections: Connection[];
  stages: Map<number, RemoteStage>;
}
type Refusal = Partial<StageProblem> & { reason: string; isTransient?: boolean };
/** The result is null if only the connection is tested. */
type Upload = (connection: Connection) => Promise<RemoteStage | StageProblem | null>;
interface Reached {
  connection: Connection;
  uploaded: ReturnType<Upload>;
}

/** Longer than OpenSSH's own timeouts, which do not cover a hung login shell or a blocked agent. */
const CONNECT_MS = 90_000;
/** Timeout for the liveness check. A rebooted or rebuilt host leaves a stale connection that still looks open. */
const LIVENESS_TIMEOUT_MS = 3_000;

/** Connection pool with one connection per host, reused as long as it responds. */
class Connections {
  readonly #open = new Map<string, Connection>();

  /**
   * Returns a connection that has just responded. The caller must release it.
   * The upload shares a round trip with the liveness check. That is safe, because an upload starts nothing.
   */
  async reach(
    setting: ConnectionSetting,
    upload: Upload,
    signal: AbortSignal,
    isNewLogin = false,
  ): Promise<Reached | ConnectFailure> {
    const name = JSON.stringify([setting.program, setting.target.destination, setting.target.options]);
    const known = this.#open.get(name);
    if (isNewLogin) known?.retire();
    const connection = known?.isUsable === true ? known : new Connection(setting);
    this.#open.set(name, connection);
    const wasUp = connection.hasAnswered;
    connection.hold();
    const answered = wasUp ? connection.ping(LIVENESS_TIMEOUT_MS, signal) : connection.greet(CONNECT_MS, signal);
    const early = wasUp ? upload(connection) : null;
    const stage = early?.catch(() => null);
    if (await answered) return { connection, uploaded: early ?? upload(connection) };
    void stage?.then((unused) => (unused instanceof RemoteStage ? unused.stop() : null));
    if (!signal.aborted) connection.retire();
    connection.release();
    return wasUp && !signal.aborted ? this.reach(setting, upload, signal) : connection.failure();
  }

  latencyMs(host: string): number | null {
    const own = [...this.#open.values()].filter(({ destination }) => destination.split('@').at(-1) === host);
    return own.findLast(({ latencyMs }) => latencyMs !== null)?.latencyMs ?? null;
  }

  close(): void {
    for (const connection of this.#open.values()) connection.retire();
    this.#open.clear();
  }
}

export class SshTransport {
  readonly #deps: SshDeps;
  readonly #connections = new Connections();
  /** The hosts that have answered, by `hostOnOccasion`. */
  readonly #answered = new Set<string>();
  readonly #login: Record<string, string>;
  /** The sessions of each connection. */
  readonly #sessions = new Map<string, Slots>();

  constructor(deps: SshDeps) {
    this.#deps = deps;
    this.#login = loginVariables(deps.processEnv);
  }

  readonly runTool: RunTool = (request) =>
    request.stages.some(hasSshTarget) ? this.#run(request) : this.#deps.runTool(request);

  latencyMs(host: string): number | null {
    return this.#connections.latencyMs(host);
  }

  close(): void {
    this.#connections.close();
  }

  /** A transfer or a command without a time limit can depend on another command, so neither waits for a session. */
  async #takeSession({ stages, stdin, timeoutMs, signal }: ToolRequest): Promise<(() => void) | null> {
    if (stages.length > 1 || timeoutMs === undefined || (stdin !== undefined && 'stream' in stdin)) return null;
    const host = JSON.stringify(stages[0]?.slice(2, -1));
    const sessions = this.#sessions.get(host) ?? new Slots(MAX_SESSIONS);
    this.#sessions.set(host, sessions);
    return sessions.take(signal ?? new AbortController().signal);
  }

  async #run(request: ToolRequest): Promise<ToolOutcome> {
    const releaseSession = await this.#takeSession(request);
    const begun = performance.now();
    const held: Held = { connections: [], stages: new Map() };
    try {
      const refusal = await this.#prepare(request, held);
      if (refusal !== null) await Promise.all([...held.stages.values()].map((stage) => stage.stop()));
      const outcome =
        refusal === null && held.stages.size > 0
          ? await this.#runPrepared(request, held.stages)
          : await withoutStart(request, refusal);
      const sshSocket = outcome.ok ? held.connections.at(-1)?.socket : undefined;
      return {
        ...outcome,
        ...(sshSocket !== undefined && { sshSocket }),
        durationMs: Math.round(performance.now() - begun),
      };
    } finally {
      for (const connection of held.connections) connection.release();
      releaseSession?.();
    }
  }

  /** Connects to all hosts before any stage of the pipeline starts. */
  async #prepare(request: ToolRequest, held: Held): Promise<Refusal | null> {
    for (const index of request.stages.keys()) {
      const refusal = await this.#prepareWhenReachable(request, index, held);
      if (refusal !== null) return refusal;
    }
    return null;
  }

  async #prepareWhenReachable(request: ToolRequest, index: number, held: Held): Promise<Refusal | null> {
    const { hostWait, signal } = request;
    const host = hostOnOccasion(request, index);
    const begun = performance.now();
    let refusal = await this.#prepareWhenFree(request, index, held);
    if (refusal?.isAway !== true || hostWait === undefined || signal?.aborted === true) return refusal;
    if (!hostWait.hasAnswered && !this.#answered.has(host)) return refusal;
    hostWait.onAway();
    for (let waits = 1; refusal?.isAway === true; waits += 1) {
      const leftMs = begun + hostWait.withinMs - performance.now();
      if (leftMs <= 0) {
        // The commands that follow must not each wait again.
        this.#answered.delete(host);
        return refusal;
      }
      // A firewall may block a client that connects too often.
      const pause = Math.min(waits * RETRY_MS, LONGEST_RETRY_MS, leftMs);
      if (await delay(pause, false, { signal }).catch(() => true)) return refusal;
      refusal = await this.#prepareWhenFree(request, index, held);
    }
    hostWait.onBack();
    return refusal;
  }

  async #prepareWhenFree(request: ToolRequest, index: number, held: Held): Promise<Refusal | null> {
    const { signal: stop, timeoutMs } = request;
    const limit = timeoutMs === undefined ? [] : [answerTimeoutSignal(timeoutMs)];
    const signal = AbortSignal.any([...(stop === undefined ? [] : [stop]), ...limit]);
    const end = performance.now() + (request.startWithinMs ?? 0);
    for (;;) {
      const refusal = await this.#prepareStage(request, index, held, signal);
      if (refusal?.isTransient !== true || performance.now() >= end) return refusal;
      if (await delay(RETRY_MS, false, { signal }).catch(() => true)) return refusal;
    }
  }

  async #prepareStage(request: ToolRequest, index: number, held: Held, signal: AbortSignal): Promise<Refusal | null> {
    const argv = request.stages[index] ?? [];
    if (!hasSshTarget(argv)) return null;
    const stage = readSshStage(argv);
    if ('problem' in stage) return { reason: stage.problem };
    const reached = await this.#reach(stage, request, inputOf(request, index), signal);
    if (!('connection' in reached)) return reached;
    const { connection } = reached;
    held.connections.push(connection);
    this.#answered.add(hostOnOccasion(request, index));
    const prepared = await reached.uploaded;
    if (prepared === null) return null;
    if (!(prepared instanceof RemoteStage))
      return { ...prepared, isTransient: prepared.problem.kind === 'busy' || !connection.isUsable };
    held.stages.set(index, prepared);
    return null;
  }

  async #reach(
    target: SshStage,
    request: ToolRequest,
    input: CommandInput,
    signal: AbortSignal,
  ): Promise<Reached | Refusal> {
    const { env, cwd, isNewLogin } = request;
    if (process.platform === 'win32')
      return { reason: 'SSH targets are not supported on Windows. Run the command manually, or use WSL.' };
    const found = findProgram('ssh', env, cwd);
    if ('problem' in found) return { reason: found.problem };
    const home = this.#deps.processEnv['HOME'] ?? homedir();
    const accepted = this.#deps.acceptedKeys();
    const setting = { program: found.path, target, home, cwd, env: { ...this.#login, ...env }, accepted };
    const upload: Upload = async (connection) =>
      target.line === '' ? null : RemoteStage.prepare(target, connection, { ...request, input, signal });
    return this.#connections.reach(setting, upload, signal, isNewLogin);
  }

  async #runPrepared(request: ToolRequest, remote: ReadonlyMap<number, RemoteStage>): Promise<ToolOutcome> {
    const login = Object.entries(this.#login).flatMap(([name, value]) =>
      name in request.env ? [] : `${name}=${value}`,
    );
    const { stdin: given, ...withoutInput } = request;
    const first = remote.get(0);
    const stdin = first === undefined ? given : first.encodeInput(given);
    const stages = request.stages.map((argv, index) => remote.get(index)?.argv(login) ?? argv);
    const names = request.stages.map((argv, index) =>
      remote.has(index) ? `ssh ${argv.at(-2) ?? ''}` : basename(argv[0] ?? ''),
    );
    const outcome = await this.#deps
      .runTool({ ...withoutInput, ...(stdin !== undefined && { stdin }), stages, names })
      .catch(async (thrown: unknown) => {
        await Promise.all([...remote.values()].map((stage) => stage.stop()));
        throw thrown;
      });
    if (request.letGo?.aborted === true) return outcome;
    const asked = [...remote].map(async ([index, stage]) => {
      if (outcome.how !== 'exited') return stage.stop();
      const { exitCode, signal } = outcome.stages[index] ?? {};
      return exitCode === SSH_FAILED || signal !== null ? stage.explainEnd() : null;
    });
    const problems = (await Promise.all(asked)).filter((one) => one !== null);
    const worst = problems.find(({ problem }) => problem.kind === 'lost') ?? problems[0];
    const ran = outcome.stages.map((stage, index) => (remote.has(index) ? { ...stage, program: 'ssh' } : stage));
    if (worst === undefined) return { ...outcome, stages: ran };
    const reason = outcome.how === 'exited' ? worst.reason : `${outcome.reason ?? ''} ${worst.reason}`;
    return { ...outcome, stages: ran, ok: false, ssh: worst.problem, reason: request.redactor.text(reason) };
  }
}

/** Leaves out the target's name and the command, because several targets can be on one host. */
function hostOnOccasion({ occasion, stages }: ToolRequest, index: number): string {
  return JSON.stringify([occasion, stages[index]?.slice(2, -1)]);
}

function inputOf({ tty, stdin }: ToolRequest, index: number): CommandInput {
  if (tty !== undefined) return { kind: 'terminal' };
  if (index > 0) return { kind: 'marked' };
  if (stdin === undefined) return { kind: 'none' };
  if ('file' in stdin) return { kind: 'marked' };
  if ('stream' in stdin)
    return stdin.isSelfChecking === true ? { kind: 'direct' } : { kind: 'segments', chunks: stdin.stream };
  const { bytes } = stdin;
  return bytes.length <= MAX_INLINE_BYTES ? { kind: 'inline', bytes } : { kind: 'segments', chunks: [bytes] };
}

/** A null `refusal` means that the request was only a connection test. */
async function withoutStart(request: ToolRequest, refusal: Refusal | null): Promise<ToolOutcome> {
  const isStopped = request.signal?.aborted === true;
  const reason = isStopped ? 'The command was stopped before it started.' : (refusal?.reason ?? null);
  return {
    how: reason === null ? 'exited' : 'not-started',
    ok: reason === null,
    reason: reason === null ? null : request.redactor.text(reason),
    ...(refusal?.problem === undefined || isStopped ? {} : { ssh: refusal.problem }),
    stages: request.stages.map(() => ({ program: null, exitCode: null, signal: null })),
    durationMs: 0,
    stdout: { text: '', truncated: false },
    stderr: { text: '', truncated: false },
    output: await request.output.finish(),
    survivors: [],
  };
}
