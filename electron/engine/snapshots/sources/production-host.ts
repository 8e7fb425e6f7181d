/** Sends read-only requests to a production host. One login serves any number of them. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { formatBytes, formatDuration } from '../../../contract/wording.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { setAnswerTimeout } from '../../base/platform/answer-timeout.ts';
import { isLoopback } from '../../runbooks/system-file/site-of.ts';
import {
  addressOf,
  type HostAccess,
  type HostRequest,
  logIn,
  type Login,
  SHELL_READY,
  type ShellAccess,
} from './host-access.ts';
import {
  capabilitiesOf,
  encodeRequest,
  GREETING,
  type HostAnswer,
  PROTOCOL,
  readScript,
  REFUSED,
  type Subject,
  subjectDigest,
} from './script/read-script.ts';

export interface RequestLimits {
  maxBytes?: number;
  /** The longest time that the host may stay silent. */
  timeoutMs?: number;
}

interface AnswerOptions extends RequestLimits {
  /** Receives the output as it arrives. It is then neither kept nor limited by the size of the session. */
  onOutput?: (chunk: Buffer) => void;
}

const ANSWER = { maxBytes: 16 * 1024 ** 2, timeoutMs: 120_000 };
/** Docker unpacks all images before it sends the first byte. */
const STREAM = { maxBytes: SNAPSHOT_LIMITS.imageBytes, timeoutMs: 1_800_000 };
/** Limits the sum of all answers, because they are held in memory. */
const SESSION_BYTES = 512 * 1024 ** 2;
const LOGIN_LINES = 1_000;

/** `ufw limit` refuses the sixth SSH connection within 30 seconds. Refused ones count too, so only silence ends it. */
const LIMIT_PERIOD_MS = 31_000;

/** When a login to each address last began or ended. */
const lastLogins = new Map<string, number>();

function recordLogin(address: string): void {
  lastLogins.set(address, performance.now());
}

/** A host that has just served a login is unlikely to be down. */
function isRateLimited(address: string, stderr: string): boolean {
  const host = /connect to host (\S+) port \d+: Connection refused/u.exec(stderr)?.[1];
  const isRecent = performance.now() - (lastLogins.get(address) ?? -Infinity) < LIMIT_PERIOD_MS;
  return host !== undefined && !isLoopback(host) && isRecent;
}

export class ProductionHost {
  readonly address: string;
  readonly #login: Login;
  readonly #onRequest: HostAccess['onRequest'];
  readonly #onTime: HostAccess['onTime'];
  readonly #reinstallHint: string;
  readonly #signal: AbortSignal;
  readonly #mark = randomBytes(16).toString('hex');
  #unread: Buffer = Buffer.alloc(0);
  #received = 0;
  #queue: Promise<unknown> = Promise.resolve();
  #capabilities: ReadonlySet<string> = new Set();
  #isStarted = false;
  #hasTimedOut = false;

  private constructor(access: HostAccess | ShellAccess, { launcher }: Subject, signal: AbortSignal) {
    signal.throwIfAborted();
    this.address = addressOf(access);
    this.#signal = signal;
    this.#onRequest = access.onRequest;
    this.#onTime = access.onTime;
    this.#reinstallHint = `To install the current script, run: blackstart system access ${access.system ?? 'NAME'} --install`;
    this.#login = logIn(access, launcher);
    signal.addEventListener('abort', this.#stop);
  }

  /**
   * @throws EngineError with the reason `host-key` (a `HostKeyError`), `login-refused`, `unreachable` or
   * `outdated-script`
   */
  static async use<T>(
    access: HostAccess | ShellAccess,
    subject: Subject,
    signal: AbortSignal,
    work: (host: ProductionHost) => Promise<T>,
  ): Promise<T> {
    const host = await ProductionHost.#open(access, subject, signal);
    try {
      return await work(host);
    } finally {
      await host.#close();
    }
  }

  /**
   * Streams the output of one request with backpressure. Each chunk overwrites the previous one. It throws after the
   * last chunk if the request failed. The verb can read `input` on descriptor 4.
   */
  static async *stream(
    access: HostAccess,
    subject: Subject,
    signal: AbortSignal,
    { verb, args, input, ...limits }: HostRequest & RequestLimits & { input?: Uint8Array },
  ): AsyncGenerator<Uint8Array> {
    const { maxBytes, timeoutMs } = { ...STREAM, ...limits };
    const host = await ProductionHost.#open(access, subject, signal);
    try {
      host.#login.write(encodeRequest('-', verb, args));
      if (input !== undefined) host.#login.write(input);
      let size = 0;
      for (let chunk = await host.#next(timeoutMs); chunk !== null; chunk = await host.#next(timeoutMs)) {
        size += chunk.length;
        if (size > maxBytes) throw host.#tooLarge(maxBytes);
        yield chunk;
      }
      const { exitCode, stderr } = await host.#login.ended;
      if (exitCode !== 0)
        throw new EngineError('bad', `Copying from ${host.address} failed (${lastWords(stderr)}).`, {
          hint:
            exitCode === REFUSED
              ? host.#reinstallHint
              : 'Check the connection and the free space there, then try again.',
        });
    } finally {
      await host.#close();
    }
  }

  static async #open(access: HostAccess | ShellAccess, subject: Subject, signal: AbortSignal): Promise<ProductionHost> {
    for (let isRetry = false; ; isRetry = true) {
      const host = new ProductionHost(access, subject, signal);
      try {
        await host.#start(subject);
        recordLogin(host.address);
        return host;
      } catch (thrown) {
        await host.#close();
        if (isRetry || !isRateLimited(host.address, (await host.#login.ended).stderr)) throw thrown;
      }
      // The next attempt throws the signal's own reason.
      await sleep(LIMIT_PERIOD_MS, undefined, { signal }).catch(() => {});
    }
  }

  /** Requests are sent at once and answered in order, so all that are awaited together cost one round trip. */
  ask(verb: string, args: readonly string[] = [], options: AnswerOptions = {}): Promise<HostAnswer> {
    // An unknown verb would end the script, and with it all later requests.
    if (!this.#capabilities.has(verb))
      return Promise.resolve({ status: REFUSED, stdout: Buffer.of(), stderr: `not allowed: ${verb}`, isRefused: true });
    this.#onRequest?.({ verb, args });
    this.#login.write(encodeRequest(this.#mark, verb, args));
    const answer = this.#queue.then(async () => {
      const stdout = await this.#readUntil(`\n${this.#mark} `, { ...ANSWER, ...options });
      const [status = '', ...words] = (await this.#readUntil(`\n${this.#mark} `, ANSWER)).toString().split(' ');
      const code = /^\d+$/u.test(status) ? Number(status) : 1;
      return { status: code, stdout, stderr: words.join(' '), isRefused: code === REFUSED };
    });
    this.#queue = answer;
    answer.catch(() => {}); // After a failure, the caller may never await the later requests.
    return answer;
  }

  /** Skips whatever the login shell prints first. */
  async #start(subject: Subject): Promise<void> {
    for (let count = 0; count < LOGIN_LINES; count += 1) {
      const line = await this.#readUntil('\n', ANSWER);
      const [first, protocol = '', time = '', digest, ...capabilities] = line.toString().split(' ');
      // The braces make the shell parse the entire script before it reads a request.
      if (first === SHELL_READY) this.#login.write(`{\n${readScript(subject, null)}\nexit\n}\n`);
      if (first !== GREETING) continue;
      if (/^\d{1,11}$/u.test(time)) this.#onTime?.(this.address, Number(time) * 1000);
      this.#isStarted = true;
      this.#capabilities = new Set(capabilities);
      const isCurrent = protocol === PROTOCOL;
      if (isCurrent && digest !== subjectDigest(subject)) throw this.#wrongScript('belongs to another system');
      if (isCurrent && capabilitiesOf(subject).every((one) => this.#capabilities.has(one))) return;
      throw this.#wrongScript('is too old for this version of Blackstart');
    }
    this.#stop();
    throw await this.#login.failure();
  }

  #wrongScript(fault: string): EngineError {
    return new EngineError('refused', `The read-only key on ${this.address} ${fault}.`, {
      reason: 'outdated-script',
      hint: this.#reinstallHint,
    });
  }

  async #readUntil(
    end: string,
    { maxBytes, timeoutMs, onOutput }: AnswerOptions & Required<RequestLimits>,
  ): Promise<Buffer> {
    const parts: Buffer[] = [];
    let size = 0;
    for (;;) {
      const at = this.#unread.indexOf(end);
      const taken = at === -1 ? Math.max(0, this.#unread.length - end.length) : at;
      const part = this.#unread.subarray(0, taken);
      if (onOutput === undefined) parts.push(part);
      else onOutput(part);
      size += taken;
      if (size > maxBytes) throw this.#tooLarge(maxBytes);
      this.#unread = this.#unread.subarray(at === -1 ? taken : at + end.length);
      if (at !== -1) return Buffer.concat(parts);
      const chunk = await this.#next(timeoutMs);
      if (chunk === null) throw await (this.#isStarted ? this.#lost() : this.#login.failure());
      if (onOutput === undefined) this.#received += chunk.length;
      if (this.#received > SESSION_BYTES) throw this.#tooLarge(SESSION_BYTES);
      this.#unread = Buffer.concat([this.#unread, chunk]);
    }
  }

  async #next(timeoutMs: number): Promise<Uint8Array | null> {
    const timer = setAnswerTimeout(() => {
      this.#hasTimedOut = true;
      this.#stop();
    }, timeoutMs);
    const read = await this.#login.output.next().catch(() => null);
    clearTimeout(timer);
    this.#signal.throwIfAborted();
    if (this.#hasTimedOut)
      throw new EngineError('bad', `Reading ${this.address} timed out after ${formatDuration(timeoutMs / 1000)}.`, {
        reason: 'unreachable',
        hint: 'Check whether the host or one of its disks is stuck, then try again.',
      });
    return read === null || read.done === true ? null : read.value;
  }

  async #lost(): Promise<EngineError> {
    const { stderr } = await this.#login.ended;
    return new EngineError('bad', `The connection to ${this.address} was lost (${lastWords(stderr)}).`, {
      reason: 'unreachable',
      hint: 'Check the network, then try again.',
    });
  }

  #tooLarge(limit: number): EngineError {
    return new EngineError('refused', `The answer from ${this.address} is larger than ${formatBytes(limit)}.`, {
      hint: 'Leave large services or folders out of the snapshot.',
    });
  }

  readonly #stop = (): void => this.#login.stop();

  async #close(): Promise<void> {
    this.#signal.removeEventListener('abort', this.#stop);
    if (this.#isStarted) recordLogin(this.address);
    this.#stop();
    await this.#login.ended;
  }
}
