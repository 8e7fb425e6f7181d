/** A connection to a temporary server. Statements are sent as raw bytes, in whichever encoding the dump has set. */
import { Socket } from 'node:net';
import pg from 'pg';
import type { Connection, DatabaseError, Submittable } from 'pg';
import { errorMessage } from '../../../../contract/error-message.ts';

/** Maximum size of a result that is buffered in memory. */
const MAX_BYTES = 16 * 1024 * 1024;

export interface SqlSessionOptions {
  host: string;
  port: number;
  user: string;
  database: string;
  /** Session settings as `name=value`. */
  settings?: readonly string[];
}

export interface SqlResult {
  /** The error returned by the server, or null. */
  fault: DatabaseError | null;
  /** LF-separated rows with TAB-separated columns and `\N` for NULL. */
  text: string;
}

/** Thrown if the server exits or the connection closes during an operation. */
export class ConnectionLost extends Error {
  override readonly name = 'ConnectionLost';
}

interface RowMessage {
  fields: (string | null)[];
}

interface Outcome {
  /** Called when the server is ready for COPY data. If unset, the COPY is aborted. */
  takeRows?: () => void;
  answer(answer: SqlResult): void;
  fail(error: Error): void;
}

/** One request to the server, with handlers for the responses that pg forwards. */
class Exchange implements Submittable {
  readonly #messages: readonly Buffer[];
  readonly #outcome: Outcome;
  readonly #rows: string[] = [];
  #bytes = 0;

  constructor(messages: readonly Buffer[], outcome: Outcome) {
    this.#messages = messages;
    this.#outcome = outcome;
  }

  submit = (connection: Connection): void => {
    connection.stream.cork();
    for (const bytes of this.#messages) connection.stream.write(bytes);
    connection.stream.uncork();
  };

  handleRowDescription(): void {}
  handleCommandComplete(): void {}
  handleEmptyQuery(): void {}
  handlePortalSuspended(): void {}
  handleCopyData(): void {}

  handleDataRow({ fields }: RowMessage): void {
    const row = fields.map((field) => field ?? '\\N').join('\t');
    this.#bytes += row.length;
    if (this.#bytes <= MAX_BYTES) this.#rows.push(row);
  }

  handleCopyInResponse(connection: Connection): void {
    if (this.#outcome.takeRows === undefined) connection.stream.write(message('f', Buffer.from('no COPY data\0')));
    else this.#outcome.takeRows();
  }

  handleReadyForQuery(): void {
    if (this.#bytes > MAX_BYTES) this.#outcome.fail(new RangeError('the query result is too large (over 16 MiB)'));
    else this.#outcome.answer({ fault: null, text: this.#rows.join('\n') });
  }

  /** The error is reported after ReadyForQuery, because only then is the transaction state known. */
  handleError(error: Error, connection: Connection): void {
    const lost = (): void => {
      connection.off('readyForQuery', ready);
      this.#outcome.fail(new ConnectionLost(error.message, { cause: error }));
    };
    const ready = (): void => {
      connection.off('end', lost);
      this.#outcome.answer({ fault: error instanceof pg.DatabaseError ? error : null, text: '' });
    };
    if (!(error instanceof pg.DatabaseError) || connection.stream.destroyed) return lost();
    connection.once('readyForQuery', ready);
    connection.once('end', lost);
  }
}

export class SqlSession {
  readonly database: string;
  readonly #client: pg.Client;
  readonly #stream: Socket;
  /** Settles when the server has finished the current COPY. */
  #copied: Promise<SqlResult> | null = null;

  private constructor(client: pg.Client, stream: Socket, database: string) {
    this.#client = client;
    this.#stream = stream;
    this.database = database;
  }

  /** @param signal closes the connection immediately; pending operations fail with `ConnectionLost` */
  static async open(place: SqlSessionOptions, signal?: AbortSignal): Promise<SqlSession> {
    const { settings = [], ...where } = place;
    // Set every connection option explicitly, so that none is inherited from the environment.
    const options = ['TimeZone=UTC', 'DateStyle=ISO', ...settings]
      .map((setting) => `-c ${setting.replace(/[\\ ]/gu, '\\$&')}`)
      .join(' ');
    const stream = new Socket();
    const client = new pg.Client({
      ...where,
      stream: () => stream,
      options,
      ssl: false,
      client_encoding: 'UTF8',
      application_name: 'blackstart',
      connectionTimeoutMillis: 30_000,
    });
    client.on('error', () => {}); // Pending operations have already received the error.
    try {
      await client.connect();
    } catch (thrown) {
      if (thrown instanceof pg.DatabaseError) throw thrown;
      throw new ConnectionLost(errorMessage(thrown), { cause: thrown });
    }
    const end = (): void => {
      stream.destroy();
    };
    signal?.addEventListener('abort', end, { once: true });
    client.once('end', () => signal?.removeEventListener('abort', end));
    if (signal?.aborted === true) end();
    return new SqlSession(client, stream, place.database);
  }

  /** Multiple statements in one string run as a single transaction. */
  run(sql: Buffer | string): Promise<SqlResult> {
    const bytes = typeof sql === 'string' ? Buffer.from(sql) : sql;
    return this.#exchange([header('Q', bytes.length + 1), bytes, ZERO]);
  }

  /** Runs exactly one statement. The server rejects a string that contains more. */
  runSingle(sql: Buffer | string): Promise<SqlResult> {
    const parse = message('P', ZERO, Buffer.from(sql), ZERO, Buffer.alloc(2));
    return this.#exchange([
      parse,
      message('B', ZERO, ZERO, Buffer.alloc(6)),
      message('E', ZERO, Buffer.alloc(4)),
      message('S'),
    ]);
  }

  /** Returns null once the server is ready for rows. */
  async startCopy(sql: Buffer): Promise<DatabaseError | null> {
    let takeRows = (): void => {};
    const waiting = new Promise<null>((resolve) => {
      takeRows = () => resolve(null);
    });
    const copied = this.#exchange([message('Q', sql, ZERO)], takeRows);
    copied.catch(() => {}); // The result is awaited after the rows have been sent.
    this.#copied = copied;
    return Promise.race([waiting, copied.then(({ fault }) => fault)]);
  }

  /** Returns a promise only if there is backpressure. */
  sendRows(bytes: Buffer): Promise<void> | null {
    const stream = this.#stream;
    if (stream.destroyed) throw new ConnectionLost('the connection is closed');
    stream.cork();
    stream.write(header('d', bytes.length));
    const free = stream.write(bytes);
    stream.uncork();
    if (free) return null;
    return new Promise((resolve) => {
      const done = (): void => {
        stream.off('drain', done);
        stream.off('close', done);
        resolve();
      };
      stream.on('drain', done);
      stream.on('close', done);
    });
  }

  async endCopy(): Promise<DatabaseError | null> {
    this.#stream.write(message('c'));
    const answer = await this.#copied;
    this.#copied = null;
    return answer?.fault ?? null;
  }

  get isInTransaction(): boolean {
    return this.#client.getTransactionStatus() !== 'I';
  }

  async close(): Promise<void> {
    await this.#client.end().catch(() => {});
  }

  #exchange(messages: readonly Buffer[], takeRows?: () => void): Promise<SqlResult> {
    return new Promise((resolve, reject) => {
      this.#client.query(
        new Exchange(messages, { answer: resolve, fail: reject, ...(takeRows === undefined ? {} : { takeRows }) }),
      );
    });
  }
}

export function isDatabaseError(thrown: unknown): thrown is DatabaseError {
  return thrown instanceof pg.DatabaseError;
}

const ZERO = Buffer.alloc(1);

/** Builds a protocol 3 message header: one type byte, then a four-byte length that includes itself. */
function header(type: string, length: number): Buffer {
  const bytes = Buffer.alloc(5);
  bytes.write(type, 0, 'latin1');
  bytes.writeInt32BE(length + 4, 1);
  return bytes;
}

function message(type: string, ...parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([header(type, length), ...parts]);
}
