/** A repository with the branch main, which the real git daemon serves on loopback. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';

const ENV = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1', GIT_CONFIG_GLOBAL: devNull };
const AUTHOR = ['-c', 'user.name=Kim', '-c', 'user.email=kim@example.com'];

export type GitServer = Awaited<ReturnType<typeof startGitServer>>;

export const gitIn = (cwd: string, ...args: string[]): string =>
  execFileSync('git', [...AUTHOR, ...args], { cwd, env: ENV, encoding: 'utf8', stdio: 'pipe' }).trim();

export async function startGitServer() {
  const folder = mkdtempSync(join(tmpdir(), 'git-server-'));
  const work = join(folder, 'manifests');
  gitIn(folder, 'init', '--initial-branch=main', work);
  const state = { isDown: false, connections: 0 };
  const server = createServer((socket) => {
    state.connections += 1;
    if (state.isDown) return void socket.destroy();
    const args = ['daemon', '--inetd', '--export-all', '--log-destination=none', `--base-path=${folder}`];
    const daemon = spawn('git', args, { env: ENV, stdio: ['pipe', 'pipe', 'ignore'] });
    for (const stream of [socket, daemon.stdin]) stream.on('error', () => daemon.kill());
    socket.pipe(daemon.stdin);
    daemon.stdout.pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());
  return {
    url: `git://127.0.0.1:${port}/manifests`,
    /** A temporary folder, which `close` removes. */
    folder,
    state,
    git: (...args: string[]): string => gitIn(work, ...args),
    /** Commits this as app.yaml, and returns the commit. */
    commit(content: string | Buffer): string {
      writeFileSync(join(work, 'app.yaml'), content);
      gitIn(work, 'add', 'app.yaml');
      gitIn(work, 'commit', '--message=Change the application');
      return gitIn(work, 'rev-parse', 'HEAD');
    },
    close(): void {
      server.close();
      rmSync(folder, { recursive: true });
    },
  };
}
