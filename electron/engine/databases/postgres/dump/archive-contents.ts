/** Parses the table of contents of a pg_dump archive. See ReadToc in pg_backup_archiver.c. */
import type { ArchiveBytes } from './archive-bytes.ts';
import type { ArchiveHead } from './archive-head.ts';
import { DataLost, CorruptDump } from './dump-item.ts';
import { refuseLongStatement } from './statement.ts';

export interface ArchiveEntry {
  id: number;
  /** For example, "TABLE", "TABLE DATA" or "FK CONSTRAINT". */
  type: string;
  name: string;
  /** The entry's statements, in the dump's encoding. */
  sql: Buffer;
  /** The COPY statement for the entry's data. Empty if the data consists of INSERT statements. */
  copy: Buffer;
  /** `schema`, `tablespace` and `owner` are decoded as Latin-1, because they use the dump's encoding. */
  schema: string | null;
  tablespace: string | null;
  /** Table access method, available since archive version 1.14. */
  accessMethod: string | null;
  owner: string | null;
  hasData: boolean;
  /** Data file name, in formats with one file per table. */
  file: string | null;
}

const EMPTY = Buffer.alloc(0);
/** No real database has this many objects, so a larger count means corruption. */
const MAX_ENTRIES = 50_000_000;

export async function readArchiveContents(bytes: ArchiveBytes, head: ArchiveHead): Promise<ArchiveEntry[]> {
  const count = await bytes.takeInt();
  if (count < 0 || count > MAX_ENTRIES) throw new CorruptDump('the table of contents is corrupt');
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
  await bytes.takeText(); // Catalog table OID and object OID on the source server.
  await bytes.takeText();
  const name = await text();
  const type = await text();
  if (id <= 0 || type === null) throw new CorruptDump('the table of contents is corrupt');
  if (version >= 11) await bytes.takeInt(); // Section, which the entry order already implies.
  const sql = (await bytes.takeText()) ?? EMPTY;
  await bytes.takeText(); // DROP statement.
  const copy = (await bytes.takeText()) ?? EMPTY;
  const schema = await text('latin1');
  const tablespace = await text('latin1');
  const accessMethod = version >= 14 ? await text('latin1') : null;
  if (version >= 16) await bytes.takeInt(); // relkind.
  const owner = await text('latin1');
  await bytes.takeText(); // WITH OIDS flag.
  for (let needed = await bytes.takeText(); needed !== null; needed = await bytes.takeText()) continue;
  const place = kind === 'custom' ? await readDataOffset(bytes, offsetSize) : { file: await text() };
  const file = 'file' in place && place.file !== '' ? place.file : null;
  const hasData = hasDumper && (kind === 'custom' ? 'hasData' in place && place.hasData : file !== null);
  requireFittingType(type, hasDumper);
  // pg_restore would silently leave the table empty.
  if (type === 'TABLE DATA' && copy.length > 0 && !hasData)
    throw new DataLost(`the table of contents is corrupt: the data location of ${name ?? 'a table'} is missing`);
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

/** Without this check, one corrupt byte in the BLOBS entry would hide all large objects. */
function requireFittingType(type: string, hasDumper: boolean): void {
  const isFitting = hasDumper ? ['TABLE DATA', 'BLOBS', 'BLOB COMMENTS'].includes(type) : type !== 'BLOBS';
  if (!isFitting) throw new DataLost('the table of contents is corrupt: an entry type does not match its data');
}

/** The offset is ignored, because the archive is read sequentially. State 3 means that the entry has no data. */
async function readDataOffset(bytes: ArchiveBytes, offsetSize: number): Promise<{ hasData: boolean }> {
  const state = await bytes.takeByte();
  await bytes.take(offsetSize);
  if (state < 1 || state > 3) throw new CorruptDump('the table of contents is corrupt');
  return { hasData: state !== 3 };
}
