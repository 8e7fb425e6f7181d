/** The process that reads an untrusted SQLite file. A file that crashes the library only fails the current request. */
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../../../contract/errors.ts';
import type { Redactor } from '../../../base/secrets/redactor.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { findErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import { type SqliteRequest, SqliteResponse } from './sqlite-protocol.ts';

/** An integrity check reads the whole database. */
const REQUEST_MS = 30 * 60_000;
/** Resolves to the source file in a checkout and to a bundle in the packaged app. */
const CHILD = fileURLToPath(new URL('./sqlite-child.ts', import.meta.url));
const RESPONSE_BYTES = 40 * 1024 * 1024;
const LINE_FEED = 10;
/** A masked stream may hold back the end of a response, so each response is masked when it is complete. */
const UNMASKED: Redactor = { stream: () => ({ push: (bytes) => bytes, end: () => Buffer.of() }), text: String };

interface ReaderProcess {
  requests: PassThrough;
  timeout: AbortController;
  ended: Promise<ToolOutcome>;
}

/** Starting Node costs far more than a typical query, so one process answers all requests about a file, in order. */
export class SqliteReader {
  readonly #context: BackupContext;
  #process: ReaderProcess | null = null;
  #queue: Promise<unknown> = Promise.resolve();
  #onOutput: (bytes: Uint8Array) => void = () => {};

  constructor(context: BackupContext) {
    this.#context = context;
  }

  ask(request: SqliteRequest): Promise<SqliteResponse> {
    const response = this.#queue.then(() => this.#send(request));
    this.#queue = response.catch(() => {});
    return response;
  }

  async close(): Promise<void> {
    await this.#queue;
    const running = this.#process;
    this.#process = null;
    running?.requests.end();
    await running?.ended.catch(() => {});
  }

  async #send(request: SqliteRequest): Promise<SqliteResponse> {
    const { redactor, signal } = this.#context;
    signal.throwIfAborted();
    this.#process ??= this.#start();
    const { requests, timeout, ended } = this.#process;
    const timer = setTimeout(() => timeout.abort(noResponse('it timed out')), REQUEST_MS);
    requests.write(`${JSON.stringify(request)}\n`);
    const result = await Promise.race([this.#nextLine(), ended]).finally(() => clearTimeout(timer));
    if (typeof result === 'string') return SqliteResponse.parse(JSON.parse(redactor.text(result)));
    throw noResponse(findErrorLine(redactor.text(result.stderr.text)) ?? result.reason ?? 'no error message');
  }

  #nextLine(): Promise<string> {
    const chunks: Buffer[] = [];
    let size = 0;
    return new Promise((resolve) => {
      this.#onOutput = (bytes) => {
        size += bytes.length;
        if (size > RESPONSE_BYTES) throw noResponse('its output exceeded 40 MiB');
        chunks.push(Buffer.from(bytes));
        if (bytes.at(-1) === LINE_FEED) resolve(Buffer.concat(chunks).toString());
      };
    });
  }

  #start(): ReaderProcess {
    const { nodePath, scratchDir } = this.#context;
    const requests = new PassThrough();
    const timeout = new AbortController();
    const signal = AbortSignal.any([this.#context.signal, timeout.signal]);
    // Stopping another program of the same check kills every process with its marker.
    const marker = `${this.#context.marker}/sqlite`;
    const ended = runProgram(
      { ...this.#context, redactor: UNMASKED, signal, marker },
      {
        argv: [nodePath, '--disable-warning=ExperimentalWarning', CHILD],
        cwd: scratchDir,
        env: { SQLITE_TMPDIR: scratchDir },
        keepBytes: 16 * 1024,
        stdin: { stream: requests },
        onStdout: (bytes) => this.#onOutput(bytes),
      },
    );
    const forget = (): void => {
      requests.end();
      if (this.#process?.ended === ended) this.#process = null;
    };
    ended.then(forget, forget);
    return { requests, timeout, ended };
  }
}

function noResponse(cause: string): EngineError {
  return new EngineError('internal', `The SQLite reader process exited without a response: ${cause}.`);
}
