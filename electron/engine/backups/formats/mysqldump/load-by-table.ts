/** Loads the large tables of a dump into a temporary server side by side, and builds their secondary indexes last. */
import { createReadStream, openSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import type { ScratchMariaDb } from '../../contents/mariadb/scratch-mariadb.ts';
import type { DumpRange, DumpRanges, TableRange } from './table-ranges.ts';

const MAX_SESSIONS = 4;

async function* readRanges(file: string, ranges: readonly DumpRange[]): AsyncGenerator<Buffer> {
  for (const { start, end } of ranges) if (end > start) yield* createReadStream(file, { start, end: end - 1 });
}

async function* readTable(file: string, table: TableRange): AsyncGenerator<Buffer> {
  const session = withFile(openSync(file, 'r'), (handle) =>
    table.session.flatMap(({ start, end }) => [readAt(handle, start, end - start), Buffer.from('\n;\n')]),
  );
  yield Buffer.concat([...session, table.dropIndexes]);
  yield* readRanges(file, [table.rows]);
  yield Buffer.concat([Buffer.from('\nCOMMIT;\n'), table.addIndexes]);
}

/** Returns what the clients have printed, or null if one has failed. The server then has only a part of the dump. */
export async function loadByTable(
  scratch: ScratchMariaDb,
  database: string,
  file: string,
  { rest, tables }: DumpRanges,
): Promise<string | null> {
  const printed: string[] = [];
  let hasFailed = false;
  const feed = async (stream: AsyncIterable<Buffer>): Promise<void> => {
    const { ok, stdout } = await scratch.feed({ stream }, database);
    printed.push(stdout.text);
    hasFailed ||= !ok;
  };
  await feed(readRanges(file, rest));
  const queue = tables.values();
  const work = async (): Promise<void> => {
    for (const table of queue) if (!hasFailed) await feed(readTable(file, table));
  };
  await Promise.all(Array.from({ length: Math.min(MAX_SESSIONS, availableParallelism() + 1) }, work));
  return hasFailed ? null : printed.join('');
}
