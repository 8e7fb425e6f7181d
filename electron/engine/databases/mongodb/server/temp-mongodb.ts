/** Runs a temporary MongoDB server for a restore, with an empty data folder, a private socket and no TCP. */
import { copyFile } from 'node:fs/promises';
import { chmodSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import { readAddedImage } from '../../../backups/servers/added-images.ts';
import { mongoDbAdvice } from '../../../backups/servers/install-advice.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { ToolInput, ToolOutcome } from '../../../base/tool/tool.ts';
import {
  makeFolderFor,
  serverAccount,
  type SystemAccount,
  ensureFolderFor,
} from '../../../backups/contents/account.ts';
import {
  makeTempServerFolder,
  pinSocket,
  removeLeftoverServerFolders,
  type TempServerFolder,
} from '../../../backups/contents/temp-folder.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { runProgram } from '../../../backups/core/run-program.ts';
import { readServerLog, startTempServer, type TempServer } from '../../../backups/contents/temp-server.ts';
import { withoutNetwork } from '../../../backups/contents/isolation.ts';
import { isIsolatedIn, ON_LAPTOP, startContainer } from '../../../backups/contents/server-runtime.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { requireInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';
import { listFiles } from '../../../base/files/file-access.ts';

const START_MS = 60_000;
const IN_IMAGE = { server: 'mongod', restorer: 'mongorestore' };

export interface TempMongoDb {
  socket: string;
  /** Where mongorestore finds the dump folder, if there is one. */
  dumpFolder: string | null;
  isIsolated: boolean;
  mongorestore(args: readonly string[], input?: { stdin: ToolInput }): Promise<ToolOutcome>;
  log(): string;
  stop(): Promise<void>;
}

export function findMongoDb(env: Readonly<Record<string, string>>): typeof IN_IMAGE | null {
  const PATH = [env['PATH'] ?? '', '/opt/homebrew/bin', '/usr/local/bin'].join(delimiter);
  const server = findProgramPath('mongod', { PATH });
  const restorer = findProgramPath('mongorestore', { PATH });
  // mongod does not support Unix sockets on Windows.
  return server === null || restorer === null || process.platform === 'win32' ? null : { server, restorer };
}

/**
 * @param dump the folder that mongorestore needs to read
 * @throws InconclusiveError `server-missing`
 */
export async function startTempMongoDb(
  context: BackupContext,
  dump: string | null,
  production?: ServerImage,
): Promise<TempMongoDb> {
  if (production !== undefined) requireInImage(production, IN_IMAGE.restorer);
  const image = production ?? readAddedImage(context.dataDir, 'mongodb');
  const programs = image === null ? findMongoDb(context.env) : IN_IMAGE;
  if (programs === null)
    throw new InconclusiveError(
      'server-missing',
      `Only the structure and checksums of the dump were checked. Restoring it requires mongod and mongorestore. ${mongoDbAdvice()}`,
    );
  const account = serverAccount('MongoDB', ['mongodb', 'nobody']);
  removeLeftoverServerFolders(context.scratchDir);
  const folder = makeTempServerFolder(account, context.scratchDir, 'bs-mo');
  const socket = join(folder.socketDir, 'm.sock');
  const env = { HOME: folder.base, LC_ALL: 'C', TZ: 'UTC' };
  const log = (): string => readServerLog(folder.log);
  let dumpFolder = dump;
  let clientSocket = socket;
  let runtime = ON_LAPTOP;
  let server: TempServer | undefined;
  const stop = async (): Promise<void> => {
    await runtime.stop();
    await server?.stop();
    folder.remove();
  };
  try {
    if (image !== null && dump !== null) dumpFolder = await copyDump(dump, folder, account, context.signal);
    if (image !== null) runtime = await startContainer(context, image, { folder, account });
    server = await startTempServer({
      ...runtime.command(account, [programs.server, ...serverOptions(folder, socket)], {
        env,
        dieWithParent: true,
        isolation: withoutNetwork(),
      }),
      clock: context.clock,
      signal: context.signal,
      name: 'MongoDB',
      cwd: folder.base,
      log: folder.log,
      isReady: () => /waiting for connections/iu.test(log()),
      withinMs: START_MS,
      stopWith: 'SIGKILL',
    });
    if (image !== null) clientSocket = pinSocket(folder, socket);
  } catch (thrown) {
    await stop();
    throw thrown;
  }
  // mongorestore lowercases the address, so it must not include the random folder name.
  const client = [programs.restorer, `--uri=mongodb://${encodeURIComponent(relative(folder.base, socket))}`];
  const mongorestore: TempMongoDb['mongorestore'] = (args, input) =>
    runProgram(context, { ...runtime.command(null, [...client, ...args], { env }), cwd: folder.base, ...input });
  return { socket: clientSocket, dumpFolder, log, stop, mongorestore, isIsolated: isIsolatedIn(runtime) };
}

/** A container sees only the temporary folder. The copy keeps its name, which may be that of the database. */
async function copyDump(
  dump: string,
  { dataDir }: TempServerFolder,
  account: SystemAccount | null,
  signal: AbortSignal,
): Promise<string> {
  const parent = makeFolderFor(account, join(dirname(dataDir), 'dump'));
  const copy = join(parent, basename(dump));
  for (const { path } of listFiles(dump)) {
    signal.throwIfAborted();
    const file = join(copy, relative(dump, path));
    ensureFolderFor(account, dirname(file));
    await copyFile(path, file);
    chmodSync(file, 0o444); // Safe, because the parent folder is private.
  }
  return copy;
}

function serverOptions({ dataDir }: TempServerFolder, socket: string): string[] {
  return [
    `--dbpath=${dataDir}`,
    `--bind_ip=${socket}`,
    '--nounixsocket', // Disables the public socket in /tmp.
    '--noscripting',
    '--wiredTigerCacheSizeGB=1',
    // Otherwise TTL indexes would delete documents from an old dump while they are being counted.
    '--setParameter=ttlMonitorEnabled=false',
    '--setParameter=diagnosticDataCollectionEnabled=false',
  ];
}
