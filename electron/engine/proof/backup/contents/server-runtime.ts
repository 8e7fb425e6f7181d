/** Where the programs of a scratch server run: on this laptop, or in a container that sees the same scratch folders. */
import { basename, join } from 'node:path';
import type { AddedImage } from '../../servers/added-images.ts';
import { runAsAccount, type SystemAccount } from './postgres/account.ts';
import type { ScratchFolder } from './postgres/scratch-folder.ts';
import { runProgram } from '../../examine/run-program.ts';
import { readServerLog, startScratchServer, type ScratchHost } from './scratch-server.ts';

const ENGINE_MS = 60_000;
const READY = 'the container is ready';

export interface ServerRuntime {
  /** What to start, so that `argv` runs there. */
  command(
    account: SystemAccount | null,
    argv: readonly string[],
    options: { env: Record<string, string>; dieWithParent?: boolean },
  ): { argv: string[]; env: Readonly<Record<string, string>> };
  stop(): Promise<void>;
}

export const ON_LAPTOP: ServerRuntime = {
  command: (account, argv, options) => ({ argv: runAsAccount(account, argv, options), env: options.env }),
  stop: async () => {},
};

/**
 * The container only waits for the end of its input, which this process holds: so it ends with us, also after a kill.
 * @param readable further folders that it may read
 */
export async function startContainer(
  { signal, ...host }: ScratchHost,
  { engine, id, image }: AddedImage,
  folder: ScratchFolder,
  readable: readonly string[] = [],
): Promise<ServerRuntime> {
  const [name, log] = [basename(folder.base), join(folder.base, 'container.log')];
  const [uid, gid] = [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
  const options = [
    ...['--rm', '--interactive', '--pull=never', '--network=none', `--name=${name}`, `--user=${uid}:${gid}`],
    ...['--security-opt=no-new-privileges', '--entrypoint=sh', `--workdir=${folder.base}`],
    ...(basename(engine) === 'podman' && uid !== 0 ? ['--userns=keep-id'] : []),
    ...[folder.base, folder.dataDir].map((path) => `--volume=${path}:${path}:z`),
    ...readable.map((path) => `--volume=${path}:${path}:ro`),
  ];
  // an engine on another machine does not see our log, and gets no rows
  const wait = `test -f "$0" || { echo the engine does not see the files of this laptop; exit 1; }; echo ${READY}; exec cat`;
  const holder = await startScratchServer({
    clock: host.clock,
    name: `${image} (${basename(engine)})`,
    argv: [engine, 'run', ...options, id, '-c', wait, log],
    env: host.env,
    cwd: folder.base,
    log,
    holdsInput: true,
    isReady: () => readServerLog(log).includes(`${READY}\n`),
    withinMs: ENGINE_MS,
    stopWith: 'SIGKILL',
    ...(signal === undefined ? {} : { signal }),
  });
  return {
    command(account, argv, { env }) {
      const user = `--user=${account?.uid ?? uid}:${account?.gid ?? gid}`;
      const variables = Object.entries(env).flatMap(([key, value]) => (key === 'PATH' ? [] : `--env=${key}=${value}`));
      return { argv: [engine, 'exec', '--interactive', user, ...variables, name, ...argv], env: host.env };
    },
    async stop() {
      await runProgram(host, { argv: [engine, 'rm', '--force', '--volumes', name], cwd: '/', timeoutMs: ENGINE_MS });
      await holder.stop();
    },
  };
}
