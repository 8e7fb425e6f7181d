/** `redis`: a snapshot (RDB) of Redis or Valkey. It ends with the byte FF and a CRC-64 of all before. */
import { createReadStream, openSync, statSync } from 'node:fs';
import { freemem } from 'node:os';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../core/context.ts';
import type { Content } from '../../contents/content.ts';
import { keyContent, queryKeyCounts } from '../../contents/keys.ts';
import { faultCutOff, faultDamaged } from '../../core/fault.ts';
import { type FileFormat, notListed, originBy } from '../format.ts';
import { levelFailed, levelProven, levelUnprovable, type LevelResult } from '../../core/ladder.ts';
import { Crc64 } from '../../sources/s3/s3-crc.ts';
import { loadIntoRedis } from './load-into-redis.ts';
import { writePlain } from '../../stock/stock-command.ts';
import { InconclusiveError } from '../../core/outcome.ts';

const MARK = /^(?:REDIS\d{4}|VALKEY\d{3})/u;
const HEAD_BYTES = 512;
const CRC_BYTES = 8;
/** Jones's, reflected. */
const CRC_POLYNOMIAL = 0x95ac9329ac4bc9b5n;
/** `redis-cli --rdb -` leaves the 40 digits with which the server ends a transfer. */
const END = /\xff.{8}([0-9a-f]{40})?$/su;
const END_BYTES = 49;

const KEYS = keyContent({ group: 'database', item: 'key' });
/** A server drops the keys whose time is over as it loads them. They were sound when the snapshot was made. */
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

  async inspect(path, context) {
    const { size } = statSync(path);
    const head = readText(path, 0, HEAD_BYTES);
    if (!MARK.test(head)) return notListed(faultDamaged('the file is not a snapshot of Redis'), 'header');
    if (/\xfa(?:\x0caof-preamble|\x08aof-base)\xc0\x01/u.test(head))
      throw new InconclusiveError(
        'unsupported',
        'This is the beginning of an append-only file of Redis, and Blackstart cannot read the changes since. Make a snapshot with "redis-cli --rdb dump.rdb", and prove that.',
      );
    const end = END.exec(readText(path, Math.max(0, size - END_BYTES), END_BYTES));
    if (end === null) return notListed(faultCutOff('the snapshot is cut off: its end mark is missing'), 'end mark');
    const made = numberIn(head, 'ctime');
    return {
      listed: levelProven('header and end mark', 'it begins and ends as a snapshot does'),
      intact: await checkCrc(path, size - CRC_BYTES - (end[1]?.length ?? 0), context),
      ...(made === null ? {} : { madeAt: { at: made * 1000, by: 'the snapshot' } }),
    };
  },

  async restore(path, context) {
    const head = readText(path, 0, HEAD_BYTES);
    const needed = numberIn(head, 'used-mem') ?? statSync(path).size;
    // Only Linux counts the memory that it can free as free.
    if (process.platform === 'linux' && needed > freemem())
      throw new InconclusiveError(
        'no-memory',
        `Redis needs ${formatBytes(needed)} of memory to load this snapshot, and this laptop has ${formatBytes(freemem())} free. Prove it on a larger machine.`,
      );
    const { counts, expired } = await loadIntoRedis(path, head.includes('valkey-ver'), context);
    const query = queryKeyCounts(counts);
    return {
      query: async (question) => (question === 'expired' ? String(expired) : query(question)),
      stop: async () => {},
      detail: 'into a temporary server',
    };
  },
};

function readText(path: string, position: number, length: number): string {
  return withFile(openSync(path, 'r'), (file) => readAt(file, position, length)).toString('latin1');
}

/** A field of the header: a number of 32 bits, or a larger one as its digits. */
function numberIn(head: string, name: string): number | null {
  const [, bytes, digits] = new RegExp(String.raw`\xfa.${name}(?:\xc2(.{4})|[\x0a-\x14](\d+))`, 'su').exec(head) ?? [];
  if (bytes !== undefined) return Buffer.from(bytes, 'latin1').readUInt32LE();
  return digits === undefined ? null : Number(digits);
}

/** @param end where the checksum begins */
async function checkCrc(path: string, end: number, context: BackupContext): Promise<LevelResult> {
  const stated = Buffer.from(readText(path, end, CRC_BYTES), 'latin1').readBigUInt64LE();
  if (stated === 0n) return levelUnprovable('the format', 'not tested: the server writes no checksum (rdbchecksum no)');
  const crc = new Crc64(CRC_POLYNOMIAL, { isInverted: false });
  const chunks: AsyncIterable<Buffer> = createReadStream(path, { end: end - 1, signal: context.signal });
  for await (const chunk of chunks) crc.update(chunk);
  return crc.value() === stated
    ? levelProven('CRC-64', 'the checksum at its end is correct')
    : levelFailed('CRC-64', faultDamaged('the snapshot is damaged: it does not match the checksum at its end'));
}
