/** Divides the outline of a dump among the sessions that load it on the target. No side effects. */
import { Readable } from 'node:stream';
import { countPlaceholders, type LoadPhases, PLACEHOLDER } from '../../../backups/core/held-rows.ts';
import { MysqlSplitter } from './split-mysql.ts';
import { findTableRanges, listSessionPieces, type SessionPiece } from './table-ranges.ts';

const NAME = '`[^`\\n]+`';
const HELD_INSERT = new RegExp(
  String.raw`^INSERT INTO ${NAME}(?: \((?:${NAME},? ?)+\))? VALUES\s\(${PLACEHOLDER}\)$`,
  'u',
);

/** Returns null unless the server will parse all rows as the target has, which is as literal values. */
export async function planMysqlSessions(outline: Buffer, mayRunInParallel: boolean): Promise<LoadPhases | null> {
  const splitter = new MysqlSplitter();
  const statements = [...splitter.push(outline), ...splitter.end()];
  const inserts = statements.filter(
    ({ sql, delimiter }) => delimiter === ';' && HELD_INSERT.test(sql.toString('latin1')),
  );
  if (inserts.length !== countPlaceholders(outline) || outline.includes('NO_BACKSLASH_ESCAPES')) return null;
  // A scheduled event could start before the rows are there.
  const isInOrder = !mayRunInParallel || /\sEVENT\s/u.test(outline.toString('latin1'));
  const ranges = isInOrder ? null : await findTableRanges(Readable.from([outline]));
  if (ranges === null) return [[outline]];
  const join = (pieces: readonly SessionPiece[]): Buffer =>
    Buffer.concat(pieces.map((piece) => (Buffer.isBuffer(piece) ? piece : outline.subarray(piece.start, piece.end))));
  return [[join(ranges.rest)], ranges.tables.map((table) => join(listSessionPieces(table)))];
}
