/**
 * A multiplexed SSH connection, shared by all commands on a host. It keeps a control shell open for short queries. That
 * shell reads from this process, so once this process has exited, the connection closes after its last command.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { HostKey } from '../../../../contract/host-key.ts';
import { attempt } from '../../platform/attempt.ts';
import { writeClientConfig } from './client-config.ts';
import { type ConnectFailure, explainFailure } from './connect-failure.ts';
import { HOST_SCRIPT, openingScript } from './host-scripts.ts';
import type { SshStage } from './ssh-stage.ts';
import { setAnswerTimeout } from '../../platform/answer-timeout.ts';

export interface ConnectionSetting {
  /** Path of the `ssh` executable. */
  program: string;
  target: Pick<SshStage, 'destination' | 'options'>;
  home: string;
  cwd: string;
  env: Readonly<Record<string, string>>;
  accepted: readonly HostKey[];
}

const IDLE_MS = 30_000;
const KEPT_CHARACTERS = 64 * 1024;
/** Time to wait for a late error message from the `ssh` for a jump host. */
const STDERR_GRACE_MS = 500;
/** A line that takes this long to answer is far away, or has a queue because a transfer fills it. */
const SLOW_LINE_MS = 20;
/** A busy processor also delays an answer, but rarely several in a row. */
const KEPT_LATENCIES = 3;
const PING_PAUSE_MS = 250;
const PING_TIMEOUT_MS = 30_000;

interface HostFolders {
  secretsIn: string;
  stateIn: string;
}

export const randomId = (): string => randomBytes(12).toString('hex');

export class Connection {
  readonly id = randomId();
  readonly #setting: ConnectionSetting;
  readonly #folder: string;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #asked = new Map<string, (answer: string | null) => void>();
  #stderr = '';
  #hasAnswered = false;
  #hasEnded = false;
  #isRetired = false;
  #users = 0;
  #idle: NodeJS.Timeout | undefined;
  #folders: HostFolders | null = null;
  #hasGzip = false;
  #latencies: number[] = [];
  #nextPingAt = 0;

  constructor(setting: ConnectionSetting) {
    this.#setting = setting;
    this.#folder = writeClientConfig(setting.home, setting.accepted);
    const script = 'trap : TERM; "$@"; command -p rm -rf "$0"';
    // In its own session, `ssh` has no terminal to prompt on. It also survives Ctrl-C, after which it is needed to stop
    // the remote program.
    this.#child = spawn('/bin/sh', ['-c', script, this.#folder, ...this.command('-M', 'exec sh')], {
      cwd: setting.cwd,
      env: { ...setting.env, SSH_ASKPASS_REQUIRE: 'never' },
      detached: true,
    });
    this.#listen();
    this.#child.stdin.write(openingScript(this.id));
  }

  #listen(): void {
    const { stdin, stdout, stderr } = this.#child;
    const end = (): void => {
      this.#hasEnded = true;
      this.#dropQuestions();
    };
    this.#child.on('error', end).on('close', end);
    this.#child.on('exit', () => setAnswerTimeout(end, STDERR_GRACE_MS).unref());
    stdin.on('error', () => {}); // The failure is reported when the process exits.
    stderr.on('data', (chunk) => {
      this.#stderr = `${this.#stderr}${String(chunk)}`.slice(-KEPT_CHARACTERS);
    });
    createInterface({ input: stdout }).on('line', (line) => {
      const [, id = '', answer = ''] = /([0-9a-f]{24}) (.*)$/u.exec(line) ?? [];
      this.#hasAnswered ||= this.#asked.has(id);
      this.#asked.get(id)?.(answer);
    });
    for (const stream of [stdin, stdout, stderr]) if (stream instanceof Socket) stream.unref();
    this.#child.unref();
  }

  #dropQuestions(): void {
    for (const answer of this.#asked.values()) answer(null);
  }

  /** Null before `greet`, and if the host has no writable temporary folder. */
  get folders(): HostFolders | null {
    return this.#folders;
  }

  get socket(): string {
    return join(this.#folder, 's');
  }

  get isUsable(): boolean {
    return !this.#hasEnded && !this.#isRetired;
  }

  /** True if the connection was ever established. */
  get hasAnswered(): boolean {
    return this.#hasAnswered;
  }

  /**
   * Returns the `ssh` argv that uses this connection.
   * @param remote the remote command, which must work in any login shell
   */
  command(flag: '-M' | '-T' | '-tt', remote: string): string[] {
    const { program, target } = this.#setting;
    const shared = ['-F', join(this.#folder, 'config'), '-S', this.socket];
    return [program, ...shared, flag, ...target.options, '--', target.destination, remote];
  }

  /** Waits for the login, and learns what the host offers. Returns whether it has answered. */
  async greet(withinMs: number, signal: AbortSignal): Promise<boolean> {
    const answer = await this.ask(HOST_SCRIPT, withinMs, signal);
    if (answer === null) return false;
    const [, secretsIn, stateIn, gzip] = /\bfolders (\/[a-z/]+) (\/[a-z/]+) (gzip)?/u.exec(answer) ?? [];
    this.#folders = secretsIn === undefined || stateIn === undefined ? null : { secretsIn, stateIn };
    this.#hasGzip = gzip !== undefined;
    void this.#measureLine();
    return true;
  }

  /** Returns whether the host has answered. It starts no process there, so its time is that of the line. */
  async ping(withinMs: number, signal?: AbortSignal): Promise<boolean> {
    const begun = performance.now();
    if ((await this.#send((id) => `echo ${id} alive\n`, withinMs, signal)) === null) return false;
    this.#latencies = [...this.#latencies, performance.now() - begun].slice(-KEPT_LATENCIES);
    return true;
  }

  /** The round-trip time of the line. It is null until the host has answered a ping. */
  get latencyMs(): number | null {
    return this.#latencies.length === 0 ? null : Math.min(...this.#latencies);
  }

  get destination(): string {
    return this.#setting.target.destination;
  }

  /** A transfer asks this repeatedly, which keeps the line measured while it is loaded. */
  shouldCompress(): boolean {
    if (performance.now() >= this.#nextPingAt) void this.#measureLine();
    return this.#hasGzip && (this.latencyMs ?? 0) >= SLOW_LINE_MS;
  }

  async #measureLine(): Promise<void> {
    this.#nextPingAt = Infinity;
    await this.ping(PING_TIMEOUT_MS);
    this.#nextPingAt = performance.now() + PING_PAUSE_MS;
  }

  /** Returns the script's output as one line, or null if the connection closes or the query times out. */
  ask(script: string, withinMs: number, signal?: AbortSignal): Promise<string | null> {
    const toText = (id: string): string => `question() {\n${script}\n}\nanswer ${id} </dev/null &\nunset -f question\n`;
    return this.#send(toText, withinMs, signal);
  }

  #send(toText: (id: string) => string, withinMs: number, signal?: AbortSignal): Promise<string | null> {
    if (this.#hasEnded || this.#child.stdin.writableEnded || signal?.aborted === true) return Promise.resolve(null);
    const id = randomId();
    return new Promise((resolve) => {
      const answer = (text: string | null): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', giveUp);
        this.#asked.delete(id);
        resolve(text);
      };
      const giveUp = (): void => answer(null);
      const timer = setAnswerTimeout(giveUp, withinMs);
      signal?.addEventListener('abort', giveUp);
      this.#asked.set(id, answer);
      this.#child.stdin.write(toText(id));
    });
  }

  failure(): ConnectFailure {
    const { target, accepted } = this.#setting;
    return explainFailure({ ...target, folder: this.#folder, stderr: this.#stderr, accepted });
  }

  /** Keeps the connection open until `release` is called. */
  hold(): void {
    this.#users += 1;
    clearTimeout(this.#idle);
  }

  release(): void {
    this.#users -= 1;
    if (this.#users > 0) return;
    if (this.#isRetired || !this.#hasAnswered) this.retire();
    else this.#idle = setTimeout(() => this.retire(), IDLE_MS).unref();
  }

  /** Stops accepting new commands and closes the connection after the current ones finish. */
  retire(): void {
    this.#isRetired = true;
    if (this.#users > 0) return;
    clearTimeout(this.#idle);
    this.#child.stdin.end();
    this.#dropQuestions();
    const { pid } = this.#child;
    if (!this.#hasAnswered && !this.#hasEnded && pid !== undefined) attempt(() => process.kill(-pid, 'SIGTERM'));
  }
}
