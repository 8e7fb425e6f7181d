/** Loads the large tables of a dump into a temporary server side by side, and builds their secondary indexes last. */
import { createReadStream } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { TempMariaDb } from '../server/temp-mariadb.ts';
import { type DumpRanges, listSessionPieces, type SessionPiece } from './table-ranges.ts';

const MAX_SESSIONS = 4;

async function* readPieces(file: string, pieces: readonly SessionPiece[]): AsyncGenerator<Buffer> {
  for (const piece of pieces) {
    if (Buffer.isBuffer(piece)) yield piece;
    else if (piece.end > piece.start) yield* createReadStream(file, { start: piece.start, end: piece.end - 1 });
  }
}

/** Returns what the clients have printed, or null if one has failed. The server then has only a part of the dump. */
export async function loadByTable(
  scratch: TempMariaDb,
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
  await feed(readPieces(file, rest));
  const queue = tables.values();
  const work = async (): Promise<void> => {
    for (const table of queue) if (!hasFailed) await feed(readPieces(file, listSessionPieces(table)));
  };
  await Promise.all(Array.from({ length: Math.min(MAX_SESSIONS, availableParallelism() + 1) }, work));
  return hasFailed ? null : printed.join('');
}
