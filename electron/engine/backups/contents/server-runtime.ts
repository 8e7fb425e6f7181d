/**
 * Runs a temporary server's programs either on this laptop or in a container that mounts the same temporary folders.
 */
import { chmodSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { ENGINE_MS, findContainerSetup } from '../servers/container-engine.ts';
import type { AddedImage } from '../servers/added-images.ts';
import { withoutNetwork } from './isolation.ts';
import { runAsAccount, type SystemAccount } from './postgres/account.ts';
import type { ScratchFolder } from './postgres/scratch-folder.ts';
import { runProgram } from '../core/run-program.ts';
import { readServerLog, startScratchServer, type ScratchHost } from './scratch-server.ts';

const READY = 'the container is ready';

export interface RuntimeCommand {
  argv: string[];
  env: Readonly<Record<string, string>>;
}

export interface ServerRuntime {
  /**
   * Returns the command that runs `argv` in this runtime. `isolation` is prepended only on this laptop, because a
   * container is already isolated.
   */
  command(
    account: SystemAccount | null,
    argv: readonly string[],
    options: { env: Record<string, string>; dieWithParent?: boolean; isolation?: readonly string[] },
  ): RuntimeCommand;
  /** True if the server must run as root inside the container. */
  isMappedToRoot: boolean;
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
  stop: async () => {},
};

/**
 * The container just waits for EOF on stdin, which this process holds open. It therefore exits with this process, even
 * after a kill.
 * @param readable additional folders to mount read-only
 */
export async function startContainer(
  { signal, ...host }: ScratchHost,
  { engine, id, image, variables }: AddedImage,
  { folder, account: server }: { folder: ScratchFolder; account: SystemAccount | null },
  readable: readonly string[] = [],
): Promise<ServerRuntime> {
  const name = basename(folder.base);
  const log = join(folder.base, 'container.log');
  const env = { ...host.env, ...variables };
  const request = { env, ...(signal === undefined ? {} : { signal }) };
  const { user, isMappedToRoot, options: common } = await findContainerSetup({ engine, id }, request);
  const options = [
    ...common,
    '--interactive',
    `--name=${name}`,
    `--workdir=${folder.base}`,
    ...[folder.base, dirname(folder.dataDir)].map((path) => `--volume=${path}:${path}:z`),
    `--volume=${writeAccounts(folder, server ?? user)}:/etc/passwd:ro,z`,
    ...readable.map(readOnlyMount),
  ];
  const remove = (): Promise<unknown> =>
    runProgram(host, { argv: [engine, 'rm', '--force', '--volumes', name], env, cwd: '/', timeoutMs: ENGINE_MS });
  // A remote container engine cannot see the log file. This check keeps data from being sent to one.
  const wait = `test -f "$0" || { echo the container engine cannot access files on this laptop; exit 1; }; echo ${READY}; exec cat`;
  // Startup is not cancellable, because killing the engine midway leaves a partially created container behind.
  const holder = await startScratchServer({
    clock: host.clock,
    name: `${image} (${basename(engine)})`,
    argv: [engine, 'run', ...options, id, '-c', wait, log],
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
      hint: 'If the image was removed, add it again with `blackstart kit add`.',
    });
  });
  return {
    isMappedToRoot,
    command(account, argv, inside) {
      const { uid, gid } = account ?? user;
      const given = Object.entries(inside.env).flatMap(([key, value]) =>
        key === 'PATH' ? [] : `--env=${key}=${value}`,
      );
      return { argv: [engine, 'exec', '--interactive', `--user=${uid}:${gid}`, ...given, name, ...argv], env };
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
function writeAccounts({ base }: ScratchFolder, { uid, gid }: Pick<SystemAccount, 'uid' | 'gid'>): string {
  const path = join(base, 'passwd');
  writeFileSync(path, `root:x:0:0::/:/bin/sh\nscratch:x:${uid}:${gid}::/:/bin/sh\n`);
  chmodSync(path, 0o644);
  return path;
}

/** Backup names often contain a time with colons, which --volume cannot parse. --mount fields use CSV quoting. */
function readOnlyMount(path: string): string {
  const fields = [`source=${path}`, `target=${path}`].map((field) =>
    /[",\n]/u.test(field) ? `"${field.replaceAll('"', '""')}"` : field,
  );
  return `--mount=type=bind,${fields.join(',')},readonly`;
}
