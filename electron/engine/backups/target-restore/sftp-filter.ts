/** Keeps an SFTP client from changing a restic repository, and from reading anything else. No SFTP server does both. */
import { realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import type { ServingProgram } from '../core/repository-source.ts';
import { filterRequests } from './filter-requests.ts';
import { RefusedRequest } from './refused-request.ts';

/** The requests of SFTP version 3 that only read. */
const INIT = 1;
const OPEN = 3;
const WITH_HANDLE = new Set([4, 5, 8, 12]); // CLOSE, READ, FSTAT and READDIR
const WITH_PATH = new Set([OPEN, 7, 11, 17]); // Also LSTAT, OPENDIR and STAT
const READ_ONLY = 1;
const MAX_REQUEST_BYTES = 8192;
/** A request starts with its length, its type and its id. Then comes the length of its path. */
const TYPE_AT = 4;
const PATH_AT = 13;
/** restic also looks for `key`, which an older layout had. */
const OF_RESTIC = /^(?:|config|(?:data|index|keys?|locks|snapshots)(?:\/[\da-f]+){0,2}\/?)$/u;

type Served = Pick<ServingProgram, 'path' | 'isLocal'>;

/** @throws RefusedRequest before the server sees such a request */
export function filterSftpRequests(requests: AsyncIterable<Buffer>, server: Served): AsyncGenerator<Buffer> {
  const realRepository = server.isLocal === true ? realpathSync(server.path) : null;
  return filterRequests(requests, (input) => {
    if (input.length < TYPE_AT) return null;
    const length = TYPE_AT + input.readUInt32BE();
    if (length > MAX_REQUEST_BYTES) throw new RefusedRequest();
    if (input.length < length) return null;
    const request = input.subarray(0, length);
    if (!isAllowed(request, server.path, realRepository)) throw new RefusedRequest();
    return { length, allowed: request };
  });
}

/** @param realRepository Null unless the repository is on this laptop. */
function isAllowed(request: Buffer, repository: string, realRepository: string | null): boolean {
  const type = request[TYPE_AT] ?? 0;
  if (type === INIT || WITH_HANDLE.has(type)) return true;
  if (!WITH_PATH.has(type) || request.length < PATH_AT) return false;
  const end = PATH_AT + request.readUInt32BE(PATH_AT - 4);
  if (request.length < end + (type === OPEN ? 4 : 0)) return false;
  if (type === OPEN && request.readUInt32BE(end) !== READ_ONLY) return false;
  const path = request.toString('utf8', PATH_AT, end);
  const inner = path.slice(posix.join(repository, '/').replace(/^\.\/$/u, '').length);
  if (!OF_RESTIC.test(inner) || path !== posix.join(repository, inner)) return false;
  return realRepository === null || !leadsOut(path, realRepository);
}

/** A symlink in the store could point to any file on this laptop. */
function leadsOut(path: string, realRepository: string): boolean {
  const real = attempt(() => realpathSync(path));
  return real !== null && real !== realRepository && pathBelow(realRepository, real) === null;
}
