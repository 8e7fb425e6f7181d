/** Serves a repository to the target's program, read-only, through the command that runs it. */
import { PassThrough } from 'node:stream';
import { MARKER_NAME } from '../../base/tool/process-table.ts';
import { startSession } from '../../base/tool/start-session.ts';
import type { BackupContext } from '../core/context.ts';
import type { RelayServer, RepositoryAccess, RepositorySource, ServingProgram } from '../core/repository-source.ts';
import { BORG_PATH, filterBorgRequests } from './borg-filter.ts';
import { RefusedRequest } from './refused-request.ts';
import { serveRestReads } from './rest-filter.ts';
import { filterSftpRequests } from './sftp-filter.ts';

type Program = RepositorySource['program'];

export interface Relay {
  access: RepositoryAccess;
  /** It ends if the server does. The program then fails, and says so. Each chunk overwrites the previous one. */
  answers: AsyncIterable<Uint8Array>;
  /** The buffer may be reused afterwards. */
  request(bytes: Uint8Array): void;
  /** Returns why a request was refused, or null. */
  refusal(): string | null;
  close(): void;
}

export function openRelay(program: Program, served: RelayServer, context: BackupContext): Relay {
  const requests = new PassThrough();
  const closed = new AbortController();
  const host = { ...context, signal: AbortSignal.any([context.signal, closed.signal]) };
  let refusal: string | null = null;
  async function* serve(): AsyncGenerator<Uint8Array> {
    try {
      yield* answer(requests, program, served, host);
    } catch (thrown) {
      if (thrown instanceof RefusedRequest) refusal = thrown.message;
      else if (!closed.signal.aborted) throw thrown;
    }
  }
  return {
    access: { repository: addressOf(program, served), options: [], env: {} },
    answers: serve(),
    request: (bytes) => void (requests.writableEnded || requests.write(Buffer.from(bytes))),
    refusal: () => refusal,
    close() {
      closed.abort();
      requests.end();
    },
  };
}

function addressOf(program: Program, served: RelayServer): string {
  if ('url' in served) return 'rclone:laptop:';
  return program === 'restic' ? `sftp:laptop:${served.path}` : `ssh://laptop${BORG_PATH}`;
}

function answer(
  requests: PassThrough,
  program: Program,
  served: RelayServer,
  host: BackupContext,
): AsyncIterable<Uint8Array> {
  if ('url' in served) return serveRestReads(requests, served, host);
  const filter = program === 'restic' ? filterSftpRequests : filterBorgRequests;
  return runServer(served, filter(requests, served), host);
}

/** A session reuses its buffer. A new one for each answer would cost as much time as the server itself. */
async function* runServer(
  { argv: [server, ...args], env }: ServingProgram,
  allowed: AsyncIterable<Buffer>,
  host: BackupContext,
): AsyncGenerator<Uint8Array> {
  host.signal.throwIfAborted();
  const session = startSession(server, args, { ...host.env, ...env, [MARKER_NAME]: host.marker });
  const stop = (): void => session.stop();
  const failures: unknown[] = [];
  const forward = async (): Promise<void> => {
    for await (const batch of allowed) session.write(batch);
  };
  void forward()
    .catch((thrown: unknown) => failures.push(thrown))
    .then(stop);
  host.signal.addEventListener('abort', stop);
  try {
    yield* { [Symbol.asyncIterator]: () => session.output };
    if (failures.length > 0) throw failures[0];
  } finally {
    host.signal.removeEventListener('abort', stop);
    stop();
  }
}
