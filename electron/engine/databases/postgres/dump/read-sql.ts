/**
 * Converts the SQL output of pg_dump and pg_dumpall into a sequence of statements and rows. A file can contain several
 * dumps.
 */
import { sqlName } from '../../../../contract/quoting.ts';
import { XORM_FIRST_LINE } from '../../../backups/formats/xorm-text.ts';
import { CorruptDump, type DumpItem } from './dump-item.ts';
import { SqlDumpNotes } from './sql-dump-notes.ts';
import { type SqlPiece, SqlSplitter } from './split-sql.ts';

const MARK = Buffer.from([0xef, 0xbb, 0xbf]);

/** @param notes Populated during reading, and complete only once the stream has ended. */
export async function* readSqlDump(
  content: AsyncIterable<Buffer>,
  notes: SqlDumpNotes = new SqlDumpNotes(),
): AsyncGenerator<readonly DumpItem[]> {
  const splitter = new SqlSplitter();
  let isFirst = true;
  for await (const chunk of content) {
    if (isFirst) notes.isOfXorm = XORM_FIRST_LINE.test(chunk.toString('latin1', 0, 100));
    notes.encoding.take(chunk);
    // Windows tools prepend a byte order mark.
    yield toItems(splitter.push(isFirst && chunk.subarray(0, 3).equals(MARK) ? chunk.subarray(3) : chunk), notes);
    isFirst = false;
  }
  const last = splitter.end();
  notes.endsInside = last.at(-1)?.type === 'statement';
  yield toItems(last, notes);
  if (splitter.isOpen) notes.cutOff ??= 'it ends in the middle of a statement';
  notes.end();
}

function toItems(pieces: readonly SqlPiece[], notes: SqlDumpNotes): DumpItem[] {
  const items: DumpItem[] = [];
  for (const piece of pieces) {
    const before = notes.writtenBy;
    notes.take(piece);
    if (notes.writtenBy !== null && notes.writtenBy !== before)
      items.push({ type: 'written-by', major: notes.writtenBy });
    const item = toItem(piece);
    // Adminer connects to its database but never creates it.
    if (item?.type === 'connect' && notes.adminer.isSeen) items.push(createDatabase(item.database));
    if (item !== null) items.push(item);
  }
  return items;
}

const createDatabase = (name: string): DumpItem => ({
  type: 'statement',
  sql: Buffer.from(`CREATE DATABASE ${sqlName(name)}`),
  at: 'the header',
});

function toItem(piece: SqlPiece): DumpItem | null {
  switch (piece.type) {
    case 'statement':
      return { type: 'statement', sql: piece.sql, at: piece.line };
    case 'copy':
      return { type: 'copy', sql: piece.sql, at: piece.line };
    case 'rows':
    case 'rows-end':
      return piece;
    case 'comment':
      return null;
    case 'command': {
      const database = connectedTo(piece.text);
      return database === null ? null : { type: 'connect', database };
    }
  }
}

/**
 * Parses `\connect name`, `\connect "name"` and `\connect -reuse-previous=on "dbname='name'"`. Returns null for any
 * other command.
 */
export function connectedTo(command: string): string | null {
  const words = /^\\c(?:onnect)?\s+(?:-reuse-previous=\w+\s+)?(.+)$/su.exec(command)?.[1];
  if (words === undefined) return null;
  const name = /^"((?:[^"]|"")*)"/u.exec(words)?.[1]?.replaceAll('""', '"') ?? words.split(/\s/u)[0] ?? '';
  const inString = /^dbname='((?:[^'\\]|\\.)*)'/su.exec(name)?.[1] ?? /^dbname=(\S+)/u.exec(name)?.[1];
  if (name === '-') return null;
  if (name === '') throw new CorruptDump('a \\connect command has no database name');
  return inString?.replace(/\\(.)/gsu, '$1') ?? name;
}
