/** The `redis` format: a Redis or Valkey RDB snapshot. It ends with 0xFF and a CRC-64 of the preceding bytes. */
import { createReadStream, openSync, statSync } from 'node:fs';
import { freemem } from 'node:os';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { withoutNetwork } from '../../../backups/contents/isolation.ts';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { Content } from '../../../backups/contents/content.ts';
import { keyContent, queryKeyCounts } from '../../../backups/contents/keys.ts';
import { faultTruncated, faultCorrupt } from '../../../backups/core/fault.ts';
import { type FileFormat, notListed, originBy } from '../../../backups/formats/format.ts';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from '../../../backups/core/ladder.ts';
import { Crc64 } from '../../../backups/core/crc.ts';
import { loadIntoRedis } from './load-into-redis.ts';
import { writePlain } from '../../../backups/commands/stock-command.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { restoreOnMatchingServer } from '../../../backups/contents/matching-server.ts';
import { copyFile, link } from 'node:fs/promises';
import { pathBelow } from '../../../base/platform/paths.ts';
import { WITHOUT_OWNERS } from '../../../backups/formats/dump-pass.ts';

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
