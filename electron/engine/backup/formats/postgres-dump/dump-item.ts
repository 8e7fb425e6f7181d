/** What every kind of PostgreSQL dump comes to when it is read: one order of things for the restore. */
import { FaultError } from '../../core/fault.ts';
import { InconclusiveError } from '../../core/outcome.ts';

export type DumpItem =
  /** The version of the server that the dump was made of, as it states it. */
  | { type: 'written-by'; major: number }
  | { type: 'connect'; database: string }
  /** @property at where it stands: a line of the text, or an object of the archive */
  | { type: 'statement'; sql: Buffer; at: string | number }
  /** A COPY; `rows` follow, then `rows-end`. */
  | { type: 'copy'; sql: Buffer; at: string | number }
  /** A large object that is there already; `rows` follow with its bytes, then `rows-end`. */
  | { type: 'large-object'; oid: number; create: boolean; at: string | number }
  /** Alone in its group: further readers, which take tables away from this one. Each must be read to its end before the next statement runs. */
  | { type: 'readers'; readers: readonly DumpItems[] }
  | { type: 'rows'; bytes: Buffer }
  | { type: 'rows-end' };

/** Read in groups, since a dump can hold ten million statements. */
export type DumpItems = AsyncIterable<readonly DumpItem[]>;

/** Reads everything and keeps nothing. */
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

/** "15.4" is version 15, and before version 10 "9.6.3" is 9.6; null where it is no version. */
export function majorVersion(text: string): number | null {
  const match = /^(\d+)(?:\.(\d+))?/u.exec(text);
  if (match === null) return null;
  return Number(match[1]) >= 10 ? Number(match[1]) : Number(match[0]);
}

/** The dump itself is at fault; `message` goes on a sentence about it. */
export class DumpDamaged extends FaultError {
  override readonly name = 'DumpDamaged';
}

/** Damage that pg_restore can skip without an error while it loses data, so its success would prove nothing. */
export class DataLost extends DumpDamaged {}

/** The archive has a version or a layout that this reader does not know. */
export class UnknownLayout extends InconclusiveError {
  constructor(message: string) {
    super('unsupported', message);
  }
}
