/** Identifies and copies the programs that no package owns. */
import { EngineError } from '../../../../contract/errors.ts';
import type { SnapshotGap, SnapshotImage } from '../../../../contract/snapshot.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { gap, unreadableGap } from '../../../snapshots/sources/gaps.ts';
import type { HostAccess } from '../../../snapshots/sources/host-access.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Subject } from '../../../snapshots/sources/script/read-script.ts';
import { parseOwners } from './accounts.ts';
import type { Reading, SnapshotSource } from '../../../snapshots/store/source.ts';

/** Either files on the disk, or the executable of a unit's process if its file has been replaced. */
export type ProgramRequest = { path: string } & ({ without: readonly string[] } | { runningIn: string });

export interface Program {
  request: ProgramRequest;
  image: SnapshotImage;
  owners: { uid: number; gid: number }[];
}

const HASHING_MS = 900_000;

const argsOf = (request: ProgramRequest): string[] =>
  'runningIn' in request
    ? [request.runningIn]
    : [request.path, ...request.without.map((path) => path.replace(/[*?[\\]/gu, '\\$&'))];

export async function identifyProgram(
  host: ProductionHost,
  request: ProgramRequest,
  platform: string,
): Promise<Program | SnapshotGap> {
  const verb = 'runningIn' in request ? 'running_digest' : 'digest';
  const { stdout, stderr, isRefused } = await host.ask(verb, argsOf(request), { timeoutMs: HASHING_MS });
  const [, size, owners = '', digest] = /^(\d+)\n((?:\d+ \d+\n)+)([\da-f]{64}) /u.exec(stdout.toString()) ?? [];
  if (isRefused) return unreadableGap(request.path, { fault: 'refused', detail: '' }, 'images');
  if (digest === undefined || stderr !== '')
    return gap(
      'images',
      'fail',
      `The program ${request.path} cannot be read (${lastWords(stderr)}). Fix this on the host, then refresh the snapshot.`,
    );
  return {
    request,
    image: {
      id: `sha256:${digest}`,
      kind: 'program',
      names: [request.path],
      repo_digests: [],
      platform,
      size: Number(size),
    },
    owners: parseOwners(owners),
  };
}

/** Returns a source whose images are the programs that its reading identifies. */
export function sourceWithPrograms(
  access: HostAccess,
  subject: Subject,
  readHost: (host: ProductionHost) => Promise<{ reading: Reading; programs: Program[] }>,
): SnapshotSource {
  const programs = new Map<string, Program>();
  async function read(signal: AbortSignal): Promise<Reading> {
    const found = await ProductionHost.use(access, subject, signal, readHost);
    for (const program of found.programs) programs.set(program.image.id, program);
    return found.reading;
  }
  return {
    read,
    async *fetchImages(images, signal) {
      for (const { id, names } of images) {
        // Only a reading shows which of the files in a program's folder are settings or data.
        if (!programs.has(id)) await read(signal);
        const program = programs.get(id);
        if (program === undefined) throw programChanged(names.join(', '));
        yield* copyProgram(access, subject, program, signal);
      }
    },
  };
}

/** @throws EngineError after the last chunk if the program no longer has the id that it is stored under. */
async function* copyProgram(
  access: HostAccess,
  subject: Subject,
  { request, image }: Program,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const verb = 'runningIn' in request ? 'running' : 'program';
  yield* ProductionHost.stream(access, subject, signal, { verb, args: argsOf(request) });
  const now = await ProductionHost.use(access, subject, signal, (host) =>
    identifyProgram(host, request, image.platform),
  );
  if (!('image' in now) || now.image.id !== image.id) throw programChanged(request.path);
}

function programChanged(path: string): EngineError {
  return new EngineError('bad', `The program ${path} changed while the snapshot was taken.`, {
    hint: 'Try again after the deployment. If the service writes there, list that folder in ReadWritePaths in its unit.',
  });
}
