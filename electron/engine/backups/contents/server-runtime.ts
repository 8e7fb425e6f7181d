/**
 * Runs a temporary server's programs either on this laptop or in a container that mounts the same temporary folders.
 */
import { randomBytes } from 'node:crypto';
import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { ENGINE_MS, findContainerSetup } from '../servers/container-engine.ts';
import type { AddedImage } from '../servers/added-images.ts';
import { withoutNetwork } from './isolation.ts';
import { runAsAccount, type SystemAccount } from './account.ts';
import type { TempServerFolder } from './temp-folder.ts';
import { runProgram } from '../core/run-program.ts';
import { readServerLog, startTempServer, type TempServerHost } from './temp-server.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { serverEnded } from '../core/laptop-faults.ts';

const HOLD = scriptFile(new URL('./hold-container.sh', import.meta.url));
const READY = 'the container is ready';

export interface RuntimeCommand {
  argv: string[];
  env: Readonly<Record<string, string>>;
}

export interface ServerRuntime {
  /**
   * Returns the command that runs `argv` in this runtime. `isolation` is prepended only on this laptop, because a
   * container is already isolated. In a container, every program runs as the server's account.
   */
  command(
    account: SystemAccount | null,
    argv: readonly string[],
    options: { env: Record<string, string>; dieWithParent?: boolean; isolation?: readonly string[] },
  ): RuntimeCommand;
  /** True if the server must run as root inside the container. */
  isMappedToRoot: boolean;
  /** Throws InconclusiveError if the container has gone, in which case a failure says nothing about the backup. */
  requireRunning(): Promise<void>;
  stop(): Promise<void>;
}

/** Returns true if this runtime can block a server's network access. */
export const isIsolatedIn = (runtime: ServerRuntime): boolean => runtime !== ON_LAPTOP || withoutNetwork().length > 0;

export const ON_LAPTOP: ServerRuntime = {
  command: (account, argv, options) => ({
    argv: [...(options.isolation ?? []), ...runAsAccount(account, argv, options)],
    env: options.env,
  }),
  isMappedToRoot: false,
  requireRunning: async () => {},
  stop: async () => {},
};

/**
 * The container just waits for EOF on stdin, which this process holds open. It therefore exits with this process, even
 * after a kill.
 *
 * The image is untrusted. It can put links into the socket folder and next to the data, so callers write their files
 * there before it starts. It cannot write to `folder.base`, which has the logs and the settings.
 */
export async function startContainer(
  { signal, ...host }: TempServerHost,
  { engine, id, image, variables }: AddedImage,
  { folder, account: server }: { folder: TempServerFolder; account: SystemAccount | null },
): Promise<ServerRuntime> {
  const name = `${basename(folder.base)}-${randomBytes(2).toString('hex')}`;
  const log = join(folder.base, `${name}.log`);
  const env = { ...host.env, ...variables };
  const request = { env, ...(signal === undefined ? {} : { signal }) };
  const { isMappedToRoot, options: common } = await findContainerSetup({ engine, variables }, server, request);
  // The data folder is a mount point of its own, so that it cannot be replaced with a link.
  const writable = [folder.socketDir, dirname(folder.dataDir), folder.dataDir];
  const options = [
    ...common,
    '--interactive',
    `--name=${name}`,
    `--workdir=${folder.base}`,
    `--volume=${folder.base}:${folder.base}:ro,z`,
    ...writable.map((path) => `--volume=${path}:${path}:z`),
    `--volume=${writeAccounts(folder, server ?? statSync(folder.base))}:/etc/passwd:ro,z`,
  ];
  const remove = (): Promise<unknown> =>
    runProgram(host, { argv: [engine, 'rm', '--force', '--volumes', name], env, cwd: '/', timeoutMs: ENGINE_MS });
  // Startup is not cancellable, because killing the engine midway leaves a partially created container behind.
  const holder = await startTempServer({
    clock: host.clock,
    name: `${image} (${basename(engine)})`,
    argv: [engine, 'run', ...options, id, '-c', HOLD, 'sh', log],
    env,
    cwd: folder.base,
    log,
    holdsInput: true,
    isReady: () => readServerLog(log).includes(`${READY}\n`),
    withinMs: ENGINE_MS,
    stopWith: 'SIGKILL',
  }).catch(async (thrown: unknown) => {
    await remove();
    if (!(thrown instanceof EngineError)) throw thrown;
    throw new EngineError('not-found', thrown.message, {
      hint: `Check that \`${basename(engine)} run\` works for this account. If an added image was removed, add it again with \`blackstart kit add\`.`,
    });
  });
  return {
    isMappedToRoot,
    command(_account, argv, inside) {
      const given = Object.entries(inside.env).flatMap(([key, value]) =>
        key === 'PATH' ? [] : `--env=${key}=${value}`,
      );
      return { argv: [engine, 'exec', '--interactive', ...given, name, ...argv], env };
    },
    async requireRunning() {
      const argv = [engine, 'exec', name, 'sh', '-c', ':'];
      const { ok } = await runProgram(host, { argv, env, cwd: '/', timeoutMs: ENGINE_MS });
      if (!ok) throw serverEnded('its container is no longer running');
    },
    async stop() {
      await remove();
      await holder.stop();
    },
  };
}

/**
 * Writes a passwd file and returns its path. initdb rejects a UID without a name, and images do not know this laptop's
 * users.
 */
function writeAccounts({ base }: TempServerFolder, { uid, gid }: Pick<SystemAccount, 'uid' | 'gid'>): string {
  const path = join(base, 'passwd');
  writeFileSync(path, `root:x:0:0::/:/bin/sh\nscratch:x:${uid}:${gid}::/:/bin/sh\n`);
  chmodSync(path, 0o644);
  return path;
}
