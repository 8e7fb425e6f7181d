/** The `redis` format: a Redis or Valkey RDB snapshot. It ends with 0xFF and a CRC-64 of the preceding bytes. */
import { createReadStream, openSync, statSync, chmodSync } from 'node:fs';
import { freemem } from 'node:os';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { withoutNetwork } from '../../../backups/contents/isolation.ts';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { Content } from '../../../backups/contents/content.ts';
import { keyContent, queryKeyCounts, type KeyCounts } from '../../../backups/contents/keys.ts';
import { faultTruncated, faultCorrupt } from '../../../backups/core/fault.ts';
import { type FileFormat, notListed, originBy } from '../../../backups/formats/format.ts';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from '../../../backups/core/levels.ts';
import { Crc64 } from '../../../backups/core/crc.ts';
import { writePlain } from '../../../backups/commands/stock-command.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { restoreOnMatchingServer } from '../../../backups/contents/matching-server.ts';
import { copyFile, link } from 'node:fs/promises';
import { pathBelow } from '../../../base/platform/paths.ts';
import { WITHOUT_OWNERS } from '../../../backups/formats/dump-pass.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { serverAccount } from '../../../backups/contents/account.ts';
import { makeTempServerFolder, pinSocket, removeLeftoverServerFolders } from '../../../backups/contents/temp-folder.ts';
import { readServerLog, startTempServer } from '../../../backups/contents/temp-server.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { requireInImage, type ServerImage } from '../../../backups/servers/describe-image.ts';
import { ON_LAPTOP, startContainer } from '../../../backups/contents/server-runtime.ts';

const MARK = /^(?:REDIS\d{4}|VALKEY\d{3})/u;
const HEAD_BYTES = 512;
const CRC_BYTES = 8;
/** The Jones polynomial, reflected. */
const CRC_POLYNOMIAL = 0x95ac9329ac4bc9b5n;
/** `redis-cli --rdb -` keeps the 40-digit delimiter that the server sends at the end of a transfer. */
const END = /\xff.{8}([0-9a-f]{40})?$/su;
/** The server stops reading at the checksum, so it ignores any output that a script appended. */
const TAIL_BYTES = 4096;

const KEYS = keyContent({ group: 'database', item: 'key' });
/** The server drops expired keys on load. They still count, because they were valid when the snapshot was taken. */
const KEYS_AND_EXPIRED: Content = {
  ...KEYS,
  async count(copy, onCounted) {
    const counted = await KEYS.count(copy, onCounted);
    const expired = Number(await copy.query('expired'));
    if (expired === 0) return counted;
    return { isEmpty: false, amount: `${counted.amount} (and ${countOf(expired, 'expired key', 'expired keys')})` };
  },
};

export const redis: FileFormat = {
  title: ({ series }) => `Redis ${series} snapshot`,
  marks: { bytes: MARK },
  content: KEYS_AND_EXPIRED,
  stockCommands: ({ input, folder }) => [
    writePlain(input, `${folder}/dump.rdb`),
    { run: ['redis-server', '--dir', folder, '--appendonly', 'no'] },
  ],
  origin: originBy(/\xfa\x09redis-ver.([\d.]+)/su),
  needsPlainFile: true,

  async writeAllDatabases(path, file, context) {
    // A file in the backup location could change after it has been verified, so only our own copy is linked.
    await (pathBelow(context.scratchDir, path) === null
      ? copyFile(path, file)
      : link(path, file).catch(() => copyFile(path, file)));
    return { ...WITHOUT_OWNERS, form: 'archive' };
  },

  async inspect(path, context) {
    const { size } = statSync(path);
    const head = readText(path, 0, HEAD_BYTES);
    if (!MARK.test(head)) return notListed(faultCorrupt('the file is not a Redis snapshot'), 'header');
    if (/\xfa(?:\x0caof-preamble|\x08aof-base)\xc0\x01/u.test(head))
      throw new InconclusiveError(
        'unsupported',
        'This is the base of a Redis append-only file, and Blackstart cannot read the later changes. Create a snapshot with "redis-cli --rdb dump.rdb", then test that file.',
      );
    const tail = readText(path, Math.max(0, size - TAIL_BYTES), TAIL_BYTES);
    const end = END.exec(tail);
    const extra = await findBytesAfterChecksum(path, size - tail.length, tail, context);
    if (extra === null && end === null)
      return notListed(faultTruncated('the Redis snapshot is truncated: the end marker is missing'), 'end mark');
    const warning = `The Redis snapshot is complete, but the file ends with ${countOf(extra ?? 0, 'unexpected byte', 'unexpected bytes')}, which Redis ignores. Check that the backup job does not append to the file`;
    if (MARK.test(tail.slice(tail.length - (extra ?? 0))))
      return notListed(faultCorrupt('the file contains two snapshots, and Redis reads only the first'), 'end mark');
    const isExact = extra === null || extra === (end?.[1]?.length ?? 0);
    const made = numberIn(head, 'ctime');
    return {
      listed: {
        ...levelVerified('header and end mark', 'header and end marker found'),
        ...(isExact ? {} : { warning }),
      },
      intact:
        extra === null ? judgeWithoutMatch(end?.[0] ?? '') : levelVerified('CRC-64', 'the trailing checksum matches'),
      ...(made === null ? {} : { madeAt: { at: made * 1000, by: 'the Redis snapshot' } }),
    };
  },

  async restore(path, context) {
    const head = readText(path, 0, HEAD_BYTES);
    const needed = numberIn(head, 'used-mem') ?? statSync(path).size;
    // Only Linux includes reclaimable memory in `freemem()`.
    if (process.platform === 'linux' && needed > freemem())
      throw new InconclusiveError(
        'no-memory',
        `Redis requires ${formatBytes(needed)} of memory to load this snapshot, but this laptop has only ${formatBytes(freemem())} free. Test it on a machine with more memory.`,
      );
    return restoreOnMatchingServer(context, { family: 'redis', series: null }, async ({ image }) => {
      const { counts, expiring, expired } = await loadIntoRedis(path, head.includes('valkey-ver'), context, image);
      const query = queryKeyCounts(counts);
      const answers = new Map([...expiring].map(([name, keys]) => [`expiring ${name}`, keys])).set('expired', expired);
      return {
        query: async (question: string) => answers.get(question)?.toString() ?? query(question),
        stop: async () => {},
        detail: 'into a temporary server',
        isIsolated: image !== undefined || withoutNetwork().length > 0,
      };
    });
  },
};

function readText(path: string, position: number, length: number): string {
  return withFile(openSync(path, 'r'), (file) => readAt(file, position, length)).toString('latin1');
}

/** Reads a header field, which is either a 32-bit integer or a decimal string for larger values. */
function numberIn(head: string, name: string): number | null {
  const [, bytes, digits] = new RegExp(String.raw`\xfa.${name}(?:\xc2(.{4})|[\x0a-\x14](\d+))`, 'su').exec(head) ?? [];
  if (bytes !== undefined) return Buffer.from(bytes, 'latin1').readUInt32LE();
  return digits === undefined ? null : Number(digits);
}

/**
 * Returns null if no end marker in `tail` is followed by the correct checksum.
 * @param start File offset of `tail`.
 */
async function findBytesAfterChecksum(
  path: string,
  start: number,
  tail: string,
  { signal }: BackupContext,
): Promise<number | null> {
  const crc = new Crc64(CRC_POLYNOMIAL, { isInverted: false });
  const chunks: AsyncIterable<Buffer> | Buffer[] =
    start === 0 ? [] : createReadStream(path, { end: start - 1, signal });
  for await (const chunk of chunks) crc.update(chunk);
  const bytes = Buffer.from(tail, 'latin1');
  for (let end = 1; end + CRC_BYTES <= bytes.length; end += 1) {
    crc.update(bytes.subarray(end - 1, end));
    if (bytes[end - 1] === 0xff && crc.value() === bytes.readBigUInt64LE(end)) return bytes.length - end - CRC_BYTES;
  }
  return null;
}

/** @param end The end marker and all bytes after it. */
function judgeWithoutMatch(end: string): LevelResult {
  return end.slice(1, 1 + CRC_BYTES) === '\0'.repeat(CRC_BYTES)
    ? levelUnverified('the format', 'not checked: checksums are disabled on the server (rdbchecksum no)')
    : levelFailed('CRC-64', faultCorrupt('the Redis snapshot is corrupt: checksum mismatch'));
}

const LOAD_MS = 30 * 60_000;
const ANSWER_MS = 60_000;
/** The default is 16, and the server rejects a snapshot with more databases than configured. */
const DATABASES = 4096;

/**
 * Loads a snapshot into a temporary Redis server and queries its content. The server listens only on a private Unix
 * socket.
 */
async function loadIntoRedis(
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
