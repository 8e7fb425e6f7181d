/**
 * Loads a snapshot into a temporary Redis server and queries its content. The server listens only on a private Unix
 * socket.
 */
import { chmodSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { EngineError } from '../../../../contract/errors.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { withoutNetwork } from '../../../backups/contents/isolation.ts';
import type { KeyCounts } from '../../../backups/contents/keys.ts';
import { serverAccount } from '../../../backups/contents/account.ts';
import { makeTempServerFolder, pinSocket, removeLeftoverServerFolders } from '../../../backups/contents/temp-folder.ts';
import { readServerLog, startTempServer } from '../../../backups/contents/temp-server.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { requireInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';
import { ON_LAPTOP, startContainer } from '../../../backups/contents/server-runtime.ts';

const LOAD_MS = 30 * 60_000;
const ANSWER_MS = 60_000;
/** The default is 16, and the server rejects a snapshot with more databases than configured. */
const DATABASES = 4096;

export async function loadIntoRedis(
  path: string,
  isOfValkey: boolean,
  context: BackupContext,
  image: ServerImage | undefined,
): Promise<{ counts: KeyCounts; expiring: KeyCounts; expired: number }> {
  const names = isOfValkey ? ['valkey-server', 'redis-server'] : ['redis-server', 'valkey-server'];
  const [installed] = names.flatMap((name) => findProgramPath(name, context.env) ?? []);
  const program = image === undefined ? installed : requireInImage(image, 'redis-server', 'valkey-server');
  if (program === undefined || process.platform === 'win32')
    throw new InconclusiveError(
      'server-missing',
      'Only the end marker and checksum of the Redis snapshot were checked. To restore it, install redis-server or valkey-server on Linux or macOS.',
    );
  const account = serverAccount('Redis', ['nobody']);
  removeLeftoverServerFolders(context.scratchDir);
  const folder = makeTempServerFolder(account, context.scratchDir, 'bs-re');
  const socket = join(folder.socketDir, 'r.sock');
  const copy = join(folder.dataDir, 'dump.rdb');
  const options = { port: '0', unixsocket: socket, dir: folder.dataDir, save: '', databases: String(DATABASES) };
  const argv = [program, ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, value])];
  let runtime = ON_LAPTOP;
  try {
    await copyFile(path, copy);
    chmodSync(copy, 0o444); // Safe, because the parent directory is private.
    if (image !== undefined) runtime = await startContainer(context, image, { folder, account });
    context.progress('loading the Redis snapshot into a temporary server');
    const server = await startTempServer({
      clock: context.clock,
      signal: context.signal,
      name: 'Redis',
      ...runtime.command(account, argv, { env: { LC_ALL: 'C' }, dieWithParent: true, isolation: withoutNetwork() }),
      cwd: folder.base,
      log: folder.log,
      isReady: () => /ready to accept connections/iu.test(readServerLog(folder.log)),
      withinMs: LOAD_MS,
      stopWith: 'SIGKILL',
    }).catch((thrown: unknown) => {
      throw thrown instanceof EngineError ? explainRefusal(readServerLog(folder.log), program) : thrown;
    });
    const clientSocket = image === undefined ? socket : pinSocket(folder, socket);
    const info = await askInfo(clientSocket, context.signal).finally(() => server.stop());
    const databases = [...info.matchAll(/^(db\d+):keys=(\d+),expires=(\d+)/gmu)];
    return {
      counts: new Map(databases.map(([, name = '', keys]) => [name, Number(keys)])),
      expiring: new Map(databases.map(([, name = '', , keys]) => [name, Number(keys)])),
      expired: Number(/^rdb_last_load_keys_expired:(\d+)/mu.exec(info)?.[1] ?? 0),
    };
  } finally {
    await runtime.stop();
    folder.remove();
  }
}

function askInfo(path: string, signal: AbortSignal): Promise<string> {
  const socket = connect({ path, signal: AbortSignal.any([signal, AbortSignal.timeout(ANSWER_MS)]) });
  socket.write('INFO\r\nQUIT\r\n');
  return text(socket);
}

/** Never quotes the log, because it can contain key names. */
function explainRefusal(log: string, program: string): Error {
  if (/Can't handle RDB format version|Wrong signature/u.test(log))
    return new InconclusiveError(
      'unsupported',
      `${program} is too old for this snapshot. Install the Redis or Valkey version that created it.`,
    );
  if (/RDB file contains (?:AUX )?module data/u.test(log))
    return new InconclusiveError(
      'unsupported',
      'The Redis snapshot contains data from a module such as RedisJSON. Test it on a server with that module.',
    );
  if (/Internal error in RDB reading|Wrong RDB checksum|Unexpected EOF reading RDB/u.test(log))
    return new RestoreFailed('Redis reports that the snapshot is corrupt. For details, run: redis-check-rdb FILE');
  return new InconclusiveError(
    'server-failed',
    `${program} exited or timed out while loading the Redis snapshot, possibly because it ran out of memory. Test the file with: redis-check-rdb FILE`,
  );
}
