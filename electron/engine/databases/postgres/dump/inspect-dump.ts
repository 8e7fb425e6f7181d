/** Judges a PostgreSQL dump by reading it, without a server. */
import { CorruptDump, majorVersion, readToEnd } from './dump-item.ts';
import { type OpenedDump, isLocal, openDump, sizeOfDump } from './open-dump.ts';
import { withDump } from './pg-restore-fallback.ts';
import type { Archive } from './read-archive.ts';
import type { SqlDumpNotes } from './sql-dump-notes.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { levelVerified, levelUnverified, type LevelResult } from '../../../backups/core/levels.ts';
import { type BackupInspection, notListed } from '../../../backups/formats/format.ts';
import {
  intactByCompression,
  readOrDescribeFault,
  type CompressionFacts,
} from '../../../backups/layers/read-compressed.ts';
import {
  faultTruncated,
  faultCorrupt,
  faultEmpty,
  faultQuotingFile,
  type FoundFault,
} from '../../../backups/core/fault.ts';
import { listedXormText } from '../../../backups/formats/xorm-text.ts';
import { RestoreFailed, type ServerVersion } from '../../../backups/core/restored.ts';
import type { BackupInput } from '../../../backups/core/backup-input.ts';
import { PREVIEW_FROM_BYTES, previewOf } from '../../../backups/formats/dump-preview.ts';

/** A single database, or a whole cluster including its roles. */
export type DumpScope = 'database' | 'cluster';

/** In a cluster dump, the roles precede the version. */
const HEAD_STATEMENTS = 10_000;

/** Reads only the source version from the start of the dump. The restore returns the full inspection. */
export async function previewDump(input: BackupInput, context: BackupContext): Promise<BackupInspection | null> {
  if (sizeOfDump(input) < PREVIEW_FROM_BYTES) return null;
  // Ignore errors here. The full read reports them.
  const opened = await openDump(input, context).catch(() => null);
  if (opened === null || 'fault' in opened) return null;
  try {
    if ('notes' in opened)
      for await (const [item] of opened.items)
        if (opened.notes.writtenBy !== null || item?.type === 'rows' || opened.notes.statements > HEAD_STATEMENTS)
          break;
  } catch {
    return null;
  } finally {
    opened.close?.();
  }
  return previewOf(serverOf(opened));
}

export function serverOf(opened: OpenedDump): ServerVersion {
  const major = 'notes' in opened ? opened.notes.writtenBy : majorVersion(opened.archive.head.server ?? '');
  return { name: 'PostgreSQL', series: major?.toString() ?? null };
}

/** Reads the whole dump once to detect truncation or corruption before a server is started. */
export async function inspectDump(
  input: BackupInput,
  of: DumpScope,
  context: BackupContext,
): Promise<BackupInspection> {
  const found = await readOrDescribeFault(async () => {
    try {
      return await withDump(input, context, async (open) =>
        inspectOpened(await open({ isParallel: isLocal(input) }), of),
      );
    } catch (thrown) {
      if (thrown instanceof CorruptDump) return thrown;
      throw thrown;
    }
  }, context.signal);
  return 'fault' in found ? notListed(found) : found;
}

async function inspectOpened(opened: OpenedDump | FoundFault, of: DumpScope): Promise<BackupInspection | FoundFault> {
  if ('fault' in opened) return opened;
  await readToEnd(opened.items);
  return judgeRead(opened, of);
}

/**
 * Returns the inspection of a dump whose items have been read.
 * @throws RestoreFailed
 */
export function requireIntact(opened: OpenedDump, of: DumpScope): BackupInspection {
  const found = judgeRead(opened, of);
  if ('fault' in found) throw new RestoreFailed(found.detail, found.fault);
  return found;
}

function judgeRead(opened: OpenedDump, of: DumpScope): BackupInspection | FoundFault {
  const found = judgeContent(opened, of);
  if ('fault' in found) return found;
  const size = opened.bytesRead === undefined ? {} : { sent_bytes: opened.bytesRead() };
  return { ...found, dumpedFrom: serverOf(opened), facts: { ...found.facts, ...size } };
}

function judgeContent(opened: OpenedDump, of: DumpScope): BackupInspection | FoundFault {
  if ('archive' in opened) return inspectArchive(opened.archive, opened.wrapped);
  const fault = faultOf(opened.notes, of);
  if (fault !== null) return fault;
  const { madeAt } = opened.notes;
  return {
    ...(opened.notes.isOfXorm
      ? listedXormText(`${opened.notes.statements} statements`)
      : { listed: listedBy(opened.notes) }),
    ...(opened.notes.dropsFirst ? { facts: { drops_first: true } } : {}),
    intact: intactByCompression(opened.wrapped, 'plain SQL has no checksum'),
    ...(madeAt === null ? {} : { madeAt: { at: madeAt, by: 'the timestamp in the dump', local: true } }),
  };
}

const ONLY_GLOBALS = 'only roles and tablespaces, as written by `pg_dumpall --globals-only`';

function listedBy(notes: SqlDumpNotes): LevelResult {
  const listed = listedByMarker(notes);
  if (notes.filteredTables.length === 0) return listed;
  const tables = listSome(notes.filteredTables.map((name) => toDisplayName(name)));
  const loss = `The dump was taken with --enable-row-security, so it only contains the rows of ${tables} that were visible to the dumping role. Dump without that option, as a role with BYPASSRLS`;
  return { ...listed, loss };
}

function listedByMarker({ statements, dumps, hasDatabase, hasLastKey, adminer }: SqlDumpNotes): LevelResult {
  const by = 'reading to the end';
  if (adminer.isSeen)
    return {
      ...levelVerified(by, `${statements} statements, Adminer completion marker found`),
      ...adminer.caveats,
    };
  const [first] = dumps;
  if (first !== undefined) {
    const intact = levelVerified(by, `${statements} statements, ${first.writer} completion marker found`);
    return hasDatabase ? intact : { ...intact, warning: `The dump contains no database, ${ONLY_GLOBALS}` };
  }
  if (hasLastKey) return levelVerified(by, `${statements} statements, closing pg_dump \\unrestrict key found`);
  return {
    ...levelUnverified(by, `${statements} statements, no pg_dump completion marker`),
    warning: 'The dump has no completion marker, so truncation could go undetected. Do not strip the pg_dump comments',
  };
}

/** Returns the fault found by reading the whole SQL dump, or null if there is none. */
function faultOf({ command, cutOff, dumps, statements, hasDatabase }: SqlDumpNotes, of: DumpScope): FoundFault | null {
  if (command !== null)
    return faultQuotingFile(
      `line ${command.line} contains the psql command`,
      command.text,
      ', which could run programs and is never written by pg_dump',
    );
  const isOfServer = dumps.some(({ writer }) => writer === 'pg_dumpall');
  if (of === 'cluster' && !isOfServer)
    return faultCorrupt(
      'the file is not a pg_dumpall dump: unrecognised header. For a single-database dump, use the postgres-plain engine',
    );
  if (cutOff !== null) return faultTruncated(`the dump is truncated: ${cutOff}`);
  if (of === 'database' && isOfServer && !hasDatabase)
    return faultEmpty(`the file contains no database, ${ONLY_GLOBALS}`);
  return statements === 0 ? faultEmpty('the dump is empty: it contains no statements') : null;
}

function inspectArchive({ format, head, entries }: Archive, wrapped: CompressionFacts): BackupInspection | FoundFault {
  if (entries.every(({ type }) => ['ENCODING', 'STDSTRINGS', 'SEARCHPATH', 'DATABASE'].includes(type)))
    return faultEmpty('the dump is empty: its table of contents lists no objects');
  return {
    listed: levelVerified('reading to the end', `${entries.length} entries in ${format} format, read in full`),
    intact: wrapped.checksummed ? intactByCompression(wrapped, '') : intactByBlocks(head.compression, format),
    ...(head.madeAt === null
      ? {}
      : { madeAt: { at: head.madeAt.getTime(), by: 'the timestamp in the dump', local: true } }),
  };
}

function intactByBlocks(compression: Archive['head']['compression'], format: Archive['format']): LevelResult {
  if (compression === 'zlib' && format !== 'tar')
    return levelVerified('zlib checksums', 'all compressed blocks match their checksums');
  const why =
    compression === 'none' || format === 'tar'
      ? 'the dump is not compressed'
      : `${compression} blocks in a dump have no checksum`;
  return levelUnverified('the format', `${why}, so corruption could go undetected; set \`sums\` or \`sha256\``);
}
