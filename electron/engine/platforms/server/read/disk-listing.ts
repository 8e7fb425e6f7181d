/** Streams the entries of a server's disks. Memory use does not depend on their number. */
import { finished } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { EngineError } from '../../../../contract/errors.ts';
import { nameOfBytes } from '../../../backups/transfer/exact-names.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { PlannedFile } from '../../../snapshots/store/source.ts';

export interface DiskEntry extends PlannedFile {
  /** As find prints it: `f` for a file, `d` for a folder and `l` for a link. */
  type: string;
  /** MODE:UID:GID:CTIME. It changes with the content, the ACL and the attributes. */
  stamp: string;
  /** Hard links share their space. */
  diskBytes: number;
  /** Only set for a file with several names. */
  inode?: string;
  isSparse?: true;
}

export const SLOW_ANSWER = { timeoutMs: 1_800_000 };
const SMALLEST_HOLES = 1_000_000;
const MAX_RECORD = 65_536;
const RECORD = /^(\S) ([0-7]+:\d+:\d+:\S*) (\d+)(\/\S+)? (\d+) (\d+) (-?\d+)\S* (\/.*)$/su;
const PARENT_FOLDER = /\/\.\.(?:\/|$)/u;

export function ownerOfEntry({ stamp }: DiskEntry): { mode: number; uid: number; gid: number } {
  const [mode = '', uid, gid] = stamp.split(':');
  return { mode: Number.parseInt(mode, 8), uid: Number(uid), gid: Number(gid) };
}

/** Unlike the modification time, it also shows a new owner or mode, and a copy does not keep it. */
export const changeTimeOf = ({ stamp }: DiskEntry): number => Number(stamp.split(':')[3]) * 1000;

function parseEntry(record: string): DiskEntry | null {
  const [, type = '', stamp = '', links, inode, size, blocks, modified, path] = RECORD.exec(record) ?? [];
  if (path === undefined || PARENT_FOLDER.test(path)) return null;
  return {
    path,
    type,
    stamp,
    size: type === 'f' ? Number(size) : 0,
    modified: Number(modified),
    ...(type === 'f' && links !== '1' && inode !== undefined && { inode }),
    ...(type === 'f' && Number(size) - 512 * Number(blocks) > SMALLEST_HOLES && { isSparse: true }),
    diskBytes: Math.round((512 * Number(blocks)) / (type === 'd' ? 1 : Number(links) || 1)),
  };
}

/**
 * A folder comes before its content.
 * @returns The errors for what could not be listed.
 * @throws EngineError if the listing is incomplete
 */
export async function listDisks(
  host: ProductionHost,
  without: readonly string[],
  visit: (entry: DiskEntry) => void,
): Promise<string[]> {
  const records = createGunzip();
  let rest: Buffer = Buffer.alloc(0);
  let last = '';
  let isIntact = true;
  records.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf(0); end !== -1; end = rest.indexOf(0)) {
      last = nameOfBytes(rest.subarray(0, end));
      rest = rest.subarray(end + 1);
      const entry = parseEntry(last);
      if (entry !== null) visit(entry);
      else if (last !== 'end') isIntact = false;
    }
    if (rest.length > MAX_RECORD) records.destroy();
  });
  const ended = finished(records).catch(() => {
    isIntact = false;
  });
  const patterns = without.map((path) => path.replace(/[*?[\\]/gu, '\\$&'));
  const onOutput = (chunk: Buffer): void => void records.write(chunk);
  const { stderr } = await host.ask('disk_listing', patterns, { ...SLOW_ANSWER, maxBytes: 8 * 1024 ** 3, onOutput });
  records.end();
  await ended;
  if (isIntact && last === 'end')
    return stderr.split('\n').filter((line) => line !== '' && !line.includes('No such file'));
  throw new EngineError('bad', `The files on ${host.address} could not be listed (${lastWords(stderr)}).`, {
    hint: 'Check its disks and memory, then try again.',
  });
}
