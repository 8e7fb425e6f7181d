/** The table of contents of an archive of pg_dump. Source of the format: pg_backup_archiver.c, ReadToc. */
import type { ArchiveBytes } from './archive-bytes.ts';
import type { ArchiveHead } from './archive-head.ts';
import { DataLost, DumpDamaged } from './dump-item.ts';
import { refuseLongStatement } from './statement.ts';

export interface ArchiveEntry {
  id: number;
  /** "TABLE", "TABLE DATA", "FK CONSTRAINT". */
  type: string;
  name: string;
  /** Its statements; the encoding is the dump's. */
  sql: Buffer;
  /** The COPY that takes its data; empty when the data are statements. */
  copy: Buffer;
  /** These three with one character a byte, since the encoding is the dump's. */
  schema: string | null;
  tablespace: string | null;
  /** How its rows are stored, from version 1.14 on. */
  accessMethod: string | null;
  owner: string | null;
  hasData: boolean;
  /** Its file, in the formats that have one for each table. */
  file: string | null;
}

const EMPTY = Buffer.alloc(0);
/** A million objects are more than any server takes; a larger number is damage. */
const MOST_ENTRIES = 50_000_000;

export async function readArchiveContents(bytes: ArchiveBytes, head: ArchiveHead): Promise<ArchiveEntry[]> {
  const count = await bytes.takeInt();
  if (count < 0 || count > MOST_ENTRIES) throw new DumpDamaged('the table of contents is damaged');
  const entries: ArchiveEntry[] = [];
  for (let index = 0; index < count; index += 1) entries.push(await readEntry(bytes, head));
  for (const { sql, type, name } of entries) refuseLongStatement(sql, `the ${type.toLowerCase()} ${name}`);
  return entries;
}

async function readEntry(bytes: ArchiveBytes, { version, kind, offsetSize }: ArchiveHead): Promise<ArchiveEntry> {
  const text = async (encoding: BufferEncoding = 'utf8'): Promise<string | null> =>
    (await bytes.takeText())?.toString(encoding) ?? null;
  const id = await bytes.takeInt();
  const hasDumper = (await bytes.takeInt()) !== 0;
  await bytes.takeText(); // table and row of the catalogue that it had on its server
  await bytes.takeText();
  const [name, type] = [await text(), await text()];
  if (id <= 0 || type === null) throw new DumpDamaged('the table of contents is damaged');
  if (version >= 11) await bytes.takeInt(); // section: the order of the entries tells the same
  const sql = (await bytes.takeText()) ?? EMPTY;
  await bytes.takeText(); // how to drop it
  const copy = (await bytes.takeText()) ?? EMPTY;
  const [schema, tablespace] = [await text('latin1'), await text('latin1')];
  const accessMethod = version >= 14 ? await text('latin1') : null;
  if (version >= 16) await bytes.takeInt(); // kind of relation
  const owner = await text('latin1');
  await bytes.takeText(); // whether its rows have numbers of their own
  for (let needed = await bytes.takeText(); needed !== null; needed = await bytes.takeText()) continue;
  const place = kind === 'custom' ? await readPlace(bytes, offsetSize) : { file: await text() };
  const file = 'file' in place && place.file !== '' ? place.file : null;
  const hasData = hasDumper && (kind === 'custom' ? 'hasData' in place && place.hasData : file !== null);
  requireFittingType(type, hasDumper);
  // pg_restore would leave the table empty without a word
  if (type === 'TABLE DATA' && copy.length > 0 && !hasData)
    throw new DataLost(`the table of contents is damaged: it does not say where the data of ${name ?? 'a table'} are`);
  return {
    id,
    type,
    name: name ?? '',
    sql,
    copy,
    schema,
    tablespace,
    accessMethod,
    owner,
    file,
    hasData,
  };
}

/** Without this, one damaged byte in the entry of the large objects would hide them all. */
function requireFittingType(type: string, hasDumper: boolean): void {
  const isFitting = hasDumper ? ['TABLE DATA', 'BLOBS', 'BLOB COMMENTS'].includes(type) : type !== 'BLOBS';
  if (!isFitting) throw new DataLost('the table of contents is damaged: the type of an entry does not fit its data');
}

/** Where its data lie is not needed, since all is read in order; 3 says that there are none. */
async function readPlace(bytes: ArchiveBytes, offsetSize: number): Promise<{ hasData: boolean }> {
  const state = await bytes.takeByte();
  await bytes.take(offsetSize);
  if (state < 1 || state > 3) throw new DumpDamaged('the table of contents is damaged');
  return { hasData: state !== 3 };
}
