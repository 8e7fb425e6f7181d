/** Dumps of pg_dump and pg_dumpall in every format, read here and restored over PostgreSQL's protocol: no psql, no pg_restore. */
import { createReadStream, openSync, statSync, readdirSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readAt, withFile } from '../../../../base/files/file-access.ts';
import { postgresLaptopFault } from '../../../examine/laptop-faults.ts';
import { chooseRestoredDatabase } from '../../contents/postgres/choose-restored-database.ts';
import { restoreJobs, startScratchPostgres, type ScratchPostgres } from '../../contents/postgres/scratch-postgres.ts';
import { ConnectionLost, isDatabaseError } from '../../contents/postgres/sql-session.ts';
import { DumpDamaged, majorVersion, readToEnd, type DumpItems } from './dump-item.ts';
import { peekable } from './peekable.ts';
import { openArchive, type Archive } from './read-archive.ts';
import { readSqlDump } from './read-sql.ts';
import { reportTables } from './report-tables.ts';
import { restoreDump, type RestoredDump } from './restore-dump.ts';
import { faultInBeginning } from './sql-beginning.ts';
import { SqlDumpNotes } from './sql-dump-notes.ts';
import { STAND_IN_CALLED } from './stand-ins.ts';
import { type ProbeContext, InconclusiveError, QueryFailed } from '../../../examine/probe.ts';
import { ContentFault } from '../../layers/content-fault.ts';
import { openContent } from '../../layers/open-content.ts';
import { levelProven, levelUnprovable, type LevelResult } from '../../levels/ladder.ts';
import {
  type BackupInspection,
  type RestoredBackup,
  RestoreFailed,
  type RestoreOptions,
  notListed,
  type FileFormat,
  originBy,
} from '../../format.ts';
import {
  intactByCompression,
  readOrDescribeFault,
  describeContentFault,
  type CompressionFacts,
} from '../../layers/read-compressed.ts';
import { faultCutOff, faultDamaged, faultEmpty, faultQuotingFile, type FoundFault } from '../../fault.ts';
import { POSTGRES_TABLES } from '../../contents/content.ts';
import { Readable } from 'node:stream';
import { ArchiveBytes } from './archive-bytes.ts';
import { readArchiveHead } from './archive-head.ts';

/** Of one database, or of a whole server with its roles. */
export type DumpScope = 'database' | 'cluster';

/** The server's superuser has a name of its own, since dumps bring theirs. */
const SUPERUSER = 'blackstart_scratch';
const DUMP_ROLE = 'postgres';

/** Enough for what programs print before a dump begins. */
const HEAD_BYTES = 64 * 1024;

/** Below it, further sessions cost more than they save. */
const PARALLEL_FROM_BYTES = 4 * 1024 * 1024;

type Opened =
  | { archive: Archive; wrapped: CompressionFacts }
  | { items: DumpItems; notes: SqlDumpNotes; wrapped: CompressionFacts }
  | FoundFault;

const TAR_HEADER_BYTES = 512;

const formatOf = (scope: DumpScope): Omit<FileFormat, 'marks'> => ({
  title: ({ major }) => `PostgreSQL ${major} dump${scope === 'cluster' ? ' of a whole server' : ''}`,
  content: POSTGRES_TABLES,
  mayHoldDatabases: scope === 'cluster',
  origin: originBy(/^-- Dumped from database version ([\w.-]+)/mu),
  inspect: (path, context) => inspectDump(path, scope, context),
  restore: (path, context, options) => restoreAnyDump(path, scope, context, options),
});

export const postgresPlain: FileFormat = {
  ...formatOf('database'),
  marks: {
    bytes: /^-- PostgreSQL database dump/mu,
    weakBytes: /^(?:SET standard_conforming_strings|SELECT pg_catalog\.|COPY \S.* FROM stdin;)/mu,
  },
};

export const postgresDumpall: FileFormat = {
  ...formatOf('cluster'),
  marks: { bytes: /^-- PostgreSQL database cluster dump/mu },
};

/** Archives of pg_dump in its custom, directory and tar format. */
export const postgresCustom: FileFormat = {
  ...formatOf('database'),
  marks: {
    bytes: /^(?:toc\.dat\0.{504})?PGDMP/su,
    folder: /\/(?:toc\.dat|\d+\.dat(?:\.(?:gz|lz4|zst))?)$/u,
    sureMember: /\/toc\.dat$/u,
  },
  async origin(head) {
    const start = head.toString('latin1', 0, 5) === 'PGDMP' ? 0 : TAR_HEADER_BYTES;
    // the restore says what is wrong with a header
    const found = await readArchiveHead(new ArchiveBytes(Readable.from([head.subarray(start)]))).catch(() => null);
    return { server: found?.server ?? '', madeMs: found?.madeAt?.getTime() };
  },
  preview: previewArchive,
  /** The directory format is a folder with a file for each table. */
  folder(path) {
    const contents = statSync(join(path, 'toc.dat'), { throwIfNoEntry: false });
    if (contents === undefined) return null;
    const sizes = readdirSync(path).map((name) => statSync(join(path, name), { throwIfNoEntry: false })?.size ?? 0);
    return { size: sizes.reduce((sum, size) => sum + size, 0), mtimeMs: contents.mtimeMs };
  },
};

/** From the table of contents of a large archive that lies here as pg_dump wrote it. */
async function previewArchive(path: string, context: ProbeContext): Promise<BackupInspection | null> {
  if (jobsFor(path) === 1) return null;
  const isFolder = statSync(path).isDirectory();
  if (!isFolder && withFile(openSync(path, 'r'), (opened) => readAt(opened, 0, 5).toString()) !== 'PGDMP') return null;
  const file = isFolder ? null : createReadStream(path);
  // what is wrong with it, the full reading says
  const archive = await openArchive(path, file, context).catch(() => null);
  file?.destroy();
  if (archive === null) return null;
  const found = inspectArchive(archive, { wrapping: 'none', checksummed: false });
  return 'fault' in found ? null : found;
}

/** Reads it all once: a cut or a damage shows before a server is started for it. */
export async function inspectDump(path: string, of: DumpScope, context: ProbeContext): Promise<BackupInspection> {
  const found = await readOrDescribeFault(async () => {
    try {
      return await inspectOpened(await openAny(path, context), of);
    } catch (thrown) {
      if (thrown instanceof DumpDamaged) return thrown;
      throw thrown;
    }
  }, context.signal);
  return 'fault' in found ? notListed(found) : found;
}

async function inspectOpened(opened: Opened, of: DumpScope): Promise<BackupInspection | FoundFault> {
  if ('fault' in opened) return opened;
  const items = 'archive' in opened ? opened.archive.items : opened.items;
  await readToEnd(items);
  if ('archive' in opened) return inspectArchive(opened.archive, opened.wrapped);
  const fault = faultOf(opened.notes, of);
  if (fault !== null) return fault;
  const { madeAt } = opened.notes;
  return {
    dumpedFrom: { name: 'PostgreSQL', series: opened.notes.writtenBy?.toString() ?? null },
    listed: listedBy(opened.notes),
    ...(opened.notes.dropsFirst ? { evidence: { drops_first: true } } : {}),
    intact: intactByCompression(opened.wrapped, 'plain SQL carries no checksum'),
    ...(madeAt === null ? {} : { madeAt: { at: madeAt, by: 'the time in the dump itself', local: true } }),
  };
}

const ONLY_GLOBALS = 'only the roles and tablespaces of a server, as `pg_dumpall --globals-only` writes them';

function listedBy({ statements, dumps, hasDatabase, hasLastKey }: SqlDumpNotes): LevelResult {
  const by = 'reading to the end';
  const [first] = dumps;
  if (first !== undefined) {
    const intact = levelProven(by, `${statements} statements, and the line with which ${first.writer} ends a dump`);
    return hasDatabase ? intact : { ...intact, warning: `It contains no database, ${ONLY_GLOBALS}` };
  }
  if (hasLastKey) return levelProven(by, `${statements} statements, and the key with which pg_dump ends a dump`);
  return {
    ...levelUnprovable(by, `${statements} statements, but no line that marks the end of a dump of pg_dump`),
    warning:
      'Nothing in the file marks the end of the dump, so a missing part would not be noticed. Keep the comments of pg_dump in it',
  };
}

/** What a reader to the end can hold against a dump in SQL; null when nothing. */
function faultOf({ command, cutOff, dumps, statements, hasDatabase }: SqlDumpNotes, of: DumpScope): FoundFault | null {
  if (command !== null)
    return faultQuotingFile(
      `line ${command.line} contains the psql command`,
      command.text,
      ', which could run programs; pg_dump never writes such a line',
    );
  const isOfServer = dumps.some(({ writer }) => writer === 'pg_dumpall');
  if (of === 'cluster' && !isOfServer)
    return faultDamaged(
      'the file is not a dump of pg_dumpall: its first lines are different. For a dump of one database, use the engine postgres-plain',
    );
  if (cutOff !== null) return faultCutOff(`the dump is cut off: ${cutOff}`);
  if (of === 'database' && isOfServer && !hasDatabase)
    return faultEmpty(`the file contains no database, ${ONLY_GLOBALS}`);
  return statements === 0 ? faultEmpty('the dump is empty: it contains no statement') : null;
}

function inspectArchive({ format, head, entries }: Archive, wrapped: CompressionFacts): BackupInspection | FoundFault {
  if (entries.every(({ type }) => ['ENCODING', 'STDSTRINGS', 'SEARCHPATH', 'DATABASE'].includes(type)))
    return faultEmpty('the dump is empty: its table of contents lists nothing');
  return {
    listed: levelProven(
      'reading to the end',
      `${entries.length} entries of a dump in ${format} format, read to the end`,
    ),
    dumpedFrom: { name: 'PostgreSQL', series: majorVersion(head.server ?? '')?.toString() ?? null },
    intact: wrapped.checksummed ? intactByCompression(wrapped, '') : intactByBlocks(head.compression, format),
    ...(head.madeAt === null
      ? {}
      : { madeAt: { at: head.madeAt.getTime(), by: 'the time in the dump itself', local: true } }),
  };
}

function intactByBlocks(compression: Archive['head']['compression'], format: Archive['format']): LevelResult {
  if (compression === 'zlib' && format !== 'tar')
    return levelProven(
      'zlib checksums',
      'the checksum of every compressed block is correct; the table of contents has none',
    );
  const why =
    compression === 'none' || format === 'tar'
      ? 'the dump is not compressed'
      : `${compression} blocks in a dump carry no checksum`;
  return levelUnprovable('the format', `${why}, so a changed byte would not be noticed; give \`sums\` or \`sha256\``);
}

function jobsFor(path: string): number {
  const found = statSync(path);
  const size = found.isDirectory() ? (postgresCustom.folder?.(path)?.size ?? 0) : found.size;
  return size < PARALLEL_FROM_BYTES ? 1 : Math.max(2, restoreJobs());
}

/** Whatever the name of the engine: what the file begins with tells what it is. */
async function openAny(path: string, context: ProbeContext): Promise<Opened> {
  const isFolder = (await stat(path)).isDirectory();
  if (isFolder) {
    const archive = await openArchive(path, null, context, jobsFor(path));
    return archive === null
      ? faultDamaged('the folder is not a dump of pg_dump: it has no table of contents (toc.dat)')
      : { archive, wrapped: { wrapping: 'none', checksummed: false } };
  }
  const wrapped = await openContent(path, context); // whether all is checksummed is known at its end
  const { head, all } = await peekable(wrapped.content, HEAD_BYTES);
  if (head.toString('latin1', 0, 5) === 'PGDMP' || head.toString('latin1', 257, 262) === 'ustar') {
    const archive = await openArchive(path, all, context, wrapped.wrapping === 'none' ? jobsFor(path) : 1);
    if (archive !== null) return { archive, wrapped };
  }
  const fault = faultInBeginning(head);
  if (fault !== null) return fault;
  const notes = new SqlDumpNotes();
  return { items: readSqlDump(all, notes), notes, wrapped };
}

/** @throws RestoreFailed when the backup is to blame, InconclusiveError when this laptop is */
export async function restoreAnyDump(
  path: string,
  of: DumpScope,
  context: ProbeContext,
  { database, dumpedFrom }: RestoreOptions,
): Promise<RestoredBackup> {
  const own = of === 'cluster' ? SUPERUSER : (database ?? 'restored');
  context.progress('starting a scratch server');
  const scratch = await startScratchPostgres(context, {
    user: SUPERUSER,
    database: own,
    dataParent: context.scratchDir,
    alone: true,
    major: dumpedFrom?.series == null ? undefined : Number(dumpedFrom.series),
  });
  try {
    context.progress('restoring into a scratch server');
    const opened = await openAny(path, context);
    if ('fault' in opened) throw new RestoreFailed(opened.detail, opened.fault);
    const restored = await restoreDump(
      reportTables('archive' in opened ? opened.archive.items : opened.items, context.observer),
      scratch,
      context.signal,
      jobsFor(path),
    );
    const inside = await chooseRestored(scratch, restored, of, database, context);
    const leftOut =
      restored.leftOut.length === 0
        ? ''
        : `, without ${restored.leftOut.slice(0, 3).join(', ')}${restored.leftOut.length > 3 ? ' and others' : ''}`;
    return {
      query: (sql) => askRestored(scratch, sql, inside),
      stop: scratch.stop,
      detail: `into a scratch PostgreSQL ${scratch.programs.major}${leftOut}`,
    };
  } catch (thrown) {
    const log = scratch.log();
    await scratch.stop();
    context.signal.throwIfAborted();
    const found =
      thrown instanceof ContentFault
        ? describeContentFault(thrown, 'dump')
        : thrown instanceof DumpDamaged
          ? thrown
          : null;
    if (found !== null) throw new RestoreFailed(found.detail, found.fault);
    if (thrown instanceof ConnectionLost)
      throw (
        postgresLaptopFault(log) ??
        new InconclusiveError(
          'server-ended',
          `The scratch server stopped in the middle of the restore: ${thrown.message}. Check again. If it happens again, close other programs first.`,
        )
      );
    throw thrown;
  }
}

/** The database that the check means: the one that it names, or the only one with content. */
async function chooseRestored(
  scratch: ScratchPostgres,
  { filled }: RestoredDump,
  of: DumpScope,
  wanted: string | undefined,
  { observer }: ProbeContext,
): Promise<string> {
  if (wanted !== undefined && (filled.includes(wanted) || of === 'cluster'))
    return filled.includes(wanted) || !filled.includes(scratch.database) ? wanted : scratch.database;
  const [only] = filled;
  if (of === 'cluster' && (only !== scratch.database || filled.length > 1))
    return chooseRestoredDatabase(scratch, undefined, observer);
  if (filled.length > 1)
    throw new InconclusiveError(
      'refused',
      `The dump contains several databases (${filled.join(', ')}). Name one of them in the check, with \`database\`.`,
    );
  return only ?? scratch.database;
}

/** As the role that owns everything restored, and that can reach nothing else. */
async function askRestored(scratch: ScratchPostgres, sql: string, database: string): Promise<string> {
  try {
    return await scratch.query(sql, database, DUMP_ROLE);
  } catch (thrown) {
    const cause = thrown instanceof QueryFailed ? thrown.cause : null;
    const code = isDatabaseError(cause) ? (cause.code ?? '') : '';
    if ([STAND_IN_CALLED, '55000', '42501'].includes(code) || code.startsWith('HV'))
      throw new InconclusiveError(
        'refused',
        `A query of the check needs rows or programs from outside the dump, which a check does not use: ${cause instanceof Error ? cause.message : ''}.`,
      );
    throw thrown;
  }
}
