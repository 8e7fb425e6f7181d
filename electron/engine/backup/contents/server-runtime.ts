/** Where the programs of a scratch server run: on this laptop, or in a container that sees the same scratch folders. */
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
  /** What to start, so that `argv` runs there. `isolation` precedes it on this laptop; a container is isolated already. */
  command(
    account: SystemAccount | null,
    argv: readonly string[],
    options: { env: Record<string, string>; dieWithParent?: boolean; isolation?: readonly string[] },
  ): RuntimeCommand;
  /** Whether a server has to run as the container's root. */
  isMappedToRoot: boolean;
  stop(): Promise<void>;
}

/** Whether a server that asks for no network gets none there. */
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
 * The container only waits for the end of its input, which this process holds: so it ends with us, also after a kill.
 * @param readable further folders that it may read
 */
export async function startContainer(
  { signal, ...host }: ScratchHost,
  { engine, id, image, variables }: AddedImage,
  { folder, account: server }: { folder: ScratchFolder; account: SystemAccount | null },
  readable: readonly string[] = [],
): Promise<ServerRuntime> {
  const [name, log] = [basename(folder.base), join(folder.base, 'container.log')];
  const env = { ...host.env, ...variables };
  const request = { env, ...(signal === undefined ? {} : { signal }) };
  const { user, isMappedToRoot, options: common } = await findContainerSetup({ engine, id }, request);
  const options = [
    ...[...common, '--interactive', `--name=${name}`, `--workdir=${folder.base}`],
    ...[folder.base, dirname(folder.dataDir)].map((path) => `--volume=${path}:${path}:z`),
    `--volume=${writeAccounts(folder, server ?? user)}:/etc/passwd:ro,z`,
    ...readable.map(readOnlyMount),
  ];
  const remove = (): Promise<unknown> =>
    runProgram(host, { argv: [engine, 'rm', '--force', '--volumes', name], env, cwd: '/', timeoutMs: ENGINE_MS });
  // an engine on another machine does not see our log, and gets no rows
  const wait = `test -f "$0" || { echo the engine does not see the files of this laptop; exit 1; }; echo ${READY}; exec cat`;
  // The start is not interrupted, because an engine that is killed halfway leaves parts of the container behind.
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

/** initdb refuses a user without a name, and no image knows the users of this laptop. @returns the path of the file */
function writeAccounts({ base }: ScratchFolder, { uid, gid }: Pick<SystemAccount, 'uid' | 'gid'>): string {
  const path = join(base, 'passwd');
  writeFileSync(path, `root:x:0:0::/:/bin/sh\nscratch:x:${uid}:${gid}::/:/bin/sh\n`);
  chmodSync(path, 0o644);
  return path;
}

/** The name of a backup often has a time with colons, which --volume cannot take. The fields of --mount are CSV. */
function readOnlyMount(path: string): string {
  const fields = [`source=${path}`, `target=${path}`].map((field) =>
    /[",\n]/u.test(field) ? `"${field.replaceAll('"', '""')}"` : field,
  );
  return `--mount=type=bind,${fields.join(',')},readonly`;
}
