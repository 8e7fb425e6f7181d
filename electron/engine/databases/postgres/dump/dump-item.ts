/** The common representation of all PostgreSQL dump formats: a sequence of items to restore. */
import { FaultError } from '../../../backups/core/fault.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

export type DumpItem =
  /** The source server version recorded in the dump. */
  | { type: 'written-by'; major: number }
  | { type: 'connect'; database: string }
  /** `at` is a line number in an SQL dump, or an object description in an archive. */
  | { type: 'statement'; sql: Buffer; at: string | number }
  /** A COPY statement, followed by `rows` items and `rows-end`. */
  | { type: 'copy'; sql: Buffer; at: string | number }
  /** A large object, followed by `rows` items with its bytes and `rows-end`. */
  | { type: 'large-object'; oid: number; create: boolean; at: string | number }
  /**
   * Additional readers that take over tables from this one. Always the only item in its batch. Each reader must be
   * drained before the next statement runs.
   */
  | { type: 'readers'; readers: readonly DumpItems[] }
  | { type: 'rows'; bytes: Buffer }
  | { type: 'rows-end' };

/** Items are batched, because a dump can contain ten million statements. */
export type DumpItems = AsyncIterable<readonly DumpItem[]>;

/** Drains the items and discards them. */
export async function readToEnd(items: DumpItems): Promise<void> {
  const others: Promise<PromiseSettledResult<void>[]>[] = [];
  try {
    for await (const [item] of items)
      if (item?.type === 'readers') others.push(Promise.allSettled(item.readers.map(readToEnd)));
  } finally {
    await Promise.all(others);
  }
  for (const result of (await Promise.all(others)).flat()) if (result.status === 'rejected') throw result.reason;
}

/** Returns 15 for "15.4" and, before version 10, 9.6 for "9.6.3". Returns null if the text is not a version. */
export function majorVersion(text: string): number | null {
  const match = /^(\d+)(?:\.(\d+))?/u.exec(text);
  if (match === null) return null;
  return Number(match[1]) >= 10 ? Number(match[1]) : Number(match[0]);
}

/** The dump itself is at fault. `message` is a clause that is embedded in a longer sentence. */
export class CorruptDump extends FaultError {
  override readonly name = 'CorruptDump';
}

/** Corruption that pg_restore can skip silently while losing data, so a successful pg_restore does not overrule it. */
export class DataLost extends CorruptDump {}

/** The archive version or layout is not supported by this reader. */
export class UnknownLayout extends InconclusiveError {
  constructor(message: string) {
    super('unsupported', message);
  }
}
