/** Serves a repository to the target's program, read-only, through the command that runs it. */
import { PassThrough } from 'node:stream';
import { pipeThroughProgram } from '../../base/tool/pipe-through.ts';
import type { BackupContext } from '../core/context.ts';
import type { RelayServer, RepositoryAccess, RepositorySource } from '../core/repository-source.ts';
import { ByteSource } from '../layers/byte-source.ts';
import { filterSftpRequests, RefusedRequest } from './sftp-filter.ts';

export interface Relay {
  access: RepositoryAccess;
  /** It ends if the server does. The program then fails, and says so. */
  answers: AsyncIterable<Uint8Array>;
  /** The buffer may be reused afterwards. */
  request(bytes: Uint8Array): void;
  /** Returns why a request was refused, or null. */
  refusal(): string | null;
  close(): void;
}

export function openRelay(program: RepositorySource['program'], served: RelayServer, context: BackupContext): Relay {
  const { argv, env, path } = served;
  const [server, ...args] = argv;
  const requests = new PassThrough();
  const closed = new AbortController();
  const host = { ...context, signal: AbortSignal.any([context.signal, closed.signal]) };
  let refusal: string | null = null;
  async function* serve(): AsyncGenerator<Uint8Array> {
    // Borg's own server is restricted to a shadow of the repository.
    const allowed = program === 'restic' ? filterSftpRequests(requests, served) : requests;
    try {
      yield* pipeThroughProgram(new ByteSource(allowed), server, args, { cwd: context.scratchDir, env, host });
    } catch (thrown) {
      if (thrown instanceof RefusedRequest) refusal = thrown.message;
      else if (!closed.signal.aborted) throw thrown;
    }
  }
  const repository = program === 'restic' ? `sftp:laptop:${path}` : `ssh://laptop${path}`;
  return {
    access: { repository, options: [], env: {} },
    answers: serve(),
    request: (bytes) => void (closed.signal.aborted || requests.write(Buffer.from(bytes))),
    refusal: () => refusal,
    close() {
      closed.abort();
      requests.end();
    },
  };
}
