/**
 * Creates real pipes between the engine and a tool's file descriptors.
 *
 * Node gives child processes sockets instead of pipes, and on a socket `echo > /dev/stderr` or `tar -f /dev/stdin`
 * fails with ENXIO. Named pipes behave like shell pipes, with one exception: opening `/dev/stdin` after the last writer
 * has closed blocks until a new writer appears. `wake` unblocks such a reader, which then sees EOF.
 */
import { execa } from 'execa';
import { closeSync, constants, existsSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeOwnedFolder, orphanedFolders } from './owned-folder.ts';
import type { Spawner } from './spawner.ts';

/** The caller must close each file descriptor that it uses. */
export interface Pipe {
  path: string;
  readEnd: number;
  writeEnd: number;
  /** Opens and closes the write end if the pipe has a reader. Safe to call at any time. */
  wake(): void;
}

export interface PipeSet {
  pipes: Pipe[];
  /** Unlinks the pipes. Open file descriptors remain usable. */
  remove(): void;
}

const MKFIFO = ['/usr/bin/mkfifo', '/bin/mkfifo'].find((path) => existsSync(path));

/**
 * Windows has no FIFOs. macOS does not tell an event loop that a FIFO's last writer has closed it, so output would never
 * end. It does not need them either, because opening /dev/stdin there duplicates the descriptor.
 */
export const hasNamedPipes = (): boolean => process.platform === 'linux';

/** Returns null on platforms without usable FIFOs. */
export async function openPipes(count: number, spawner: Spawner | null = null): Promise<PipeSet | null> {
  if (MKFIFO === undefined || !hasNamedPipes()) return null;
  const paths = await takeNames(MKFIFO, count, spawner);
  const remove = (): void => paths.forEach((path) => rmSync(path, { force: true }));
  try {
    return { pipes: paths.map(openBothEnds), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Pool of unused FIFOs. Spawning `mkfifo` for every tool would double the cost of starting it. */
const spare: string[] = [];
const AT_ONCE = 128;
const PREFIX = 'blackstart-pipe';
let folder: string | null = null;

async function takeNames(mkfifo: string, count: number, spawner: Spawner | null): Promise<string[]> {
  // A temporary file cleaner may have removed them.
  if (spare.length < count || !spare.slice(0, count).every((path) => existsSync(path)))
    spare.splice(0, Infinity, ...(await makeNames(mkfifo, Math.max(AT_ONCE, count), spawner)));
  return spare.splice(0, count);
}

async function makeNames(mkfifo: string, count: number, spawner: Spawner | null): Promise<string[]> {
  const made = mkdtempSync(join(pipeFolder(), 'p-'));
  const paths = Array.from({ length: count }, (_, index) => join(made, String(index)));
  const words = ['-m', '600', ...paths];
  const spawned = await spawner?.start({
    program: mkfifo,
    arguments: words,
    cwd: made,
    env: {},
    stdin: null,
    stdout: '/dev/null',
    stderr: '/dev/null',
  });
  if (spawned !== undefined && spawned !== 'lost' && 'pid' in spawned) await spawned.ended;
  const missing = paths.filter((path) => !existsSync(path));
  if (missing.length > 0)
    await execa(mkfifo, ['-m', '600', ...missing], { env: {}, extendEnv: false, stdio: 'ignore' });
  return paths;
}

/** Each process has one folder, which is removed on exit. */
function pipeFolder(): string {
  if (folder !== null && existsSync(folder)) return folder;
  for (const orphan of orphanedFolders(tmpdir(), PREFIX)) rmSync(orphan, { recursive: true, force: true }); // Left by a killed process.
  const made = makeOwnedFolder(tmpdir(), PREFIX);
  process.once('exit', () => rmSync(made, { recursive: true, force: true }));
  folder = made;
  return made;
}

/**
 * Both ends are blocking, as tools expect. Opening the FIFO read-write first keeps the two open calls from blocking.
 */
function openBothEnds(path: string): Pipe {
  const both = openSync(path, constants.O_RDWR);
  try {
    return {
      path,
      readEnd: openSync(path, constants.O_RDONLY),
      writeEnd: openSync(path, constants.O_WRONLY),
      wake: () => wake(path),
    };
  } finally {
    closeSync(both);
  }
}

function wake(path: string): void {
  try {
    closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
  } catch {
    // ENXIO means that the pipe has no reader left.
  }
}
