/** One connection to a scratch server. Statements go as the dump's own bytes, in whatever encoding it has set. */
import { Socket } from 'node:net';
import pg from 'pg';
import type { Connection, DatabaseError, Submittable } from 'pg';
import { errorMessage } from '../../../base/platform/attempt.ts';

/** Of an answer that is kept in memory. */
const MOST_BYTES = 16 * 1024 * 1024;

export interface SqlSessionOptions {
  host: string;
  port: number;
  user: string;
  database: string;
  /** Settings of the session, as `name=value`. */
  settings?: readonly string[];
}

export interface SqlResult {
  /** What the server refused, or null. */
  fault: DatabaseError | null;
  /** Rows LF, columns TAB, NULL `\N`. */
  text: string;
}

/** The server or the connection ended in the middle of the work. */
export class ConnectionLost extends Error {
  override readonly name = 'ConnectionLost';
}

interface RowMessage {
  fields: (string | null)[];
}

interface Outcome {
  /** The server waits for the rows of a COPY; without this it is told that none come. */
  takeRows?: () => void;
  answer(answer: SqlResult): void;
  fail(error: Error): void;
}

/** A message to the server and what comes back, as pg hands it on. */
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
    if (this.#bytes <= MOST_BYTES) this.#rows.push(row);
  }

  handleCopyInResponse(connection: Connection): void {
    if (this.#outcome.takeRows === undefined) connection.stream.write(message('f', Buffer.from('no rows came\0')));
    else this.#outcome.takeRows();
  }

  handleReadyForQuery(): void {
    if (this.#bytes > MOST_BYTES)
      this.#outcome.fail(new RangeError('the answer to the query is too large (over 16 MiB)'));
    else this.#outcome.answer({ fault: null, text: this.#rows.join('\n') });
  }

  /** Told when the server is ready again, since only then it is known whether a transaction is open. */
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
  /** Settles when the rows of a COPY have been taken. */
  #copied: Promise<SqlResult> | null = null;

  private constructor(client: pg.Client, stream: Socket, database: string) {
    this.#client = client;
    this.#stream = stream;
    this.database = database;
  }

  /** @param signal ends the connection at once; what was under way then fails as `ConnectionLost` */
  static async open(place: SqlSessionOptions, signal?: AbortSignal): Promise<SqlSession> {
    const { settings = [], ...where } = place;
    // all that this process's own environment could say of a connection is said here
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
    client.on('error', () => {}); // what was under way has been told already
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

  /** Statements in one text are one transaction. */
  run(sql: Buffer | string): Promise<SqlResult> {
    const bytes = typeof sql === 'string' ? Buffer.from(sql) : sql;
    return this.#exchange([header('Q', bytes.length + 1), bytes, ZERO]);
  }

  /** Exactly one statement: the server refuses a second one in the same text. */
  runSingle(sql: Buffer | string): Promise<SqlResult> {
    const parse = message('P', ZERO, Buffer.from(sql), ZERO, Buffer.alloc(2));
    return this.#exchange([
      parse,
      message('B', ZERO, ZERO, Buffer.alloc(6)),
      message('E', ZERO, Buffer.alloc(4)),
      message('S'),
    ]);
  }

  /** @returns null when the server waits for rows */
  async startCopy(sql: Buffer): Promise<DatabaseError | null> {
    let takeRows = (): void => {};
    const waiting = new Promise<null>((resolve) => {
      takeRows = () => resolve(null);
    });
    const copied = this.#exchange([message('Q', sql, ZERO)], takeRows);
    copied.catch(() => {}); // it is looked at when the rows have been sent
    this.#copied = copied;
    return Promise.race([waiting, copied.then(({ fault }) => fault)]);
  }

  /** @returns a promise only when the server is behind */
  sendRows(bytes: Buffer): Promise<void> | null {
    const stream = this.#stream;
    if (stream.destroyed) throw new ConnectionLost('the connection has ended');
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

/** One letter, then the length of what follows with its own four bytes (PostgreSQL's protocol 3). */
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
