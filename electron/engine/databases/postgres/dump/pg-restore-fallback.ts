/**
 * Falls back to pg_restore for an archive that the built-in reader rejects. pg_restore never connects to a server. It
 * only converts the archive to SQL, which is validated and loaded with the same restrictions as a plain dump.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import { POSTGRES_CLIENT } from '../server/postgres-client.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { withUnpackedFile } from '../../../backups/layers/read-compressed.ts';
import { DataLost, CorruptDump, UnknownLayout } from './dump-item.ts';
import { type DumpOpener, openDump, type OpenedDump } from './open-dump.ts';
import { readSqlDump } from './read-sql.ts';
import { type SqlPiece, SqlSplitter } from './split-sql.ts';
import { SqlDumpNotes } from './sql-dump-notes.ts';
import { type BackupInput, folderOfInput } from '../../../backups/core/backup-input.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { findErrorLine, requireProgram } from '../../../backups/core/run-program.ts';
import { setAnswerTimeout } from '../../../base/platform/answer-timeout.ts';

/** pg_restore loops forever on some truncated tar archives. */
const SILENCE_MS = 15_000;

const NOT_WRAPPED = { wrapping: 'none', checksummed: false };

type PgRestore = (option: string) => AsyncGenerator<Buffer>;

/**
 * Runs `work` with the built-in reader. Retries with pg_restore if the reader rejects an archive that pg_restore can
 * read completely.
 */
export async function withDump<T>(
  input: BackupInput,
  context: BackupContext,
  work: (open: DumpOpener) => Promise<T>,
): Promise<T> {
  try {
    return await work((options) => openDump(input, context, options));
  } catch (objection) {
    const isDamage = objection instanceof CorruptDump && !(objection instanceof DataLost);
    if (!isDamage && !(objection instanceof UnknownLayout)) throw objection;
    const program = POSTGRES_CLIENT.find('pg_restore', context.env);
    const folder = folderOfInput(input);
    if (program === null || (folder !== null && (await mayLeaveFolder(folder)))) throw objection;
    const copy = { exists: false };
    const retry: Parameters<typeof withUnpackedFile<T>>[2] = async ({ path: archive, ...wrapped }) => {
      copy.exists = true;
      const pgRestore: PgRestore = (option) => readOutput(program, [option, '--', archive], context);
      if (!(await isComplete(pgRestore))) throw objection;
      const warning = isDamage ? { warning: describeOverruled(objection) } : {};
      return work(async () => {
        const notes = new SqlDumpNotes();
        return { items: readSqlDump(pgRestore('--file=-'), notes), notes, wrapped, ...warning };
      });
    };
    if (folder !== null) return retry({ path: folder, ...NOT_WRAPPED });
    return withUnpackedFile(input, context, retry).catch((thrown: unknown) => {
      // Without room for a copy, the built-in reader has the last word.
      throw !copy.exists && thrown instanceof InconclusiveError && thrown.reason === 'no-space' ? objection : thrown;
    });
  }
}

/** Converts a directory dump to SQL. The built-in reader has verified it, so a failure is this laptop's. */
export function convertFolder(folder: string, context: BackupContext): OpenedDump & { notes: SqlDumpNotes } {
  const program = POSTGRES_CLIENT.find('pg_restore', context.env) ?? requireProgram('pg_restore', context);
  const sql = async function* (): AsyncGenerator<Buffer> {
    const args = ['--no-tablespaces', '--file=-', '--', folder];
    const options = { cwd: context.scratchDir, env: { LC_ALL: 'C' }, host: context };
    const { exitCode, words } = yield* pipeThroughProgram({ next: async () => null }, program, args, options);
    if (exitCode === 0) return;
    const error = findErrorLine(words) ?? 'no error message';
    throw new InconclusiveError('not-exported', `pg_restore failed on this laptop: ${error}.`);
  };
  const notes = new SqlDumpNotes();
  return { items: readSqlDump(sql(), notes), notes, wrapped: NOT_WRAPPED };
}

const describeOverruled = ({ detail }: CorruptDump): string =>
  `pg_restore can restore the dump completely, but the file differs from normal pg_dump output (${detail}). Check the backup job and the storage`;

/** pg_restore opens any path in the table of contents, including paths outside the directory. */
async function mayLeaveFolder(folder: string): Promise<boolean> {
  const contents = await readFile(join(folder, 'toc.dat'));
  return contents.includes('../') || contents.includes('..\\');
}

/** A warning counts as a failure, because pg_restore only warns when it cannot decompress the data. */
async function* readOutput(program: string, args: readonly string[], context: BackupContext): AsyncGenerator<Buffer> {
  const noInput = { next: async () => null };
  const silent = new AbortController();
  const host = { ...context, signal: AbortSignal.any([context.signal, silent.signal]) };
  const output = pipeThroughProgram(noInput, program, args, { cwd: context.scratchDir, env: { LC_ALL: 'C' }, host });
  const failure = new CorruptDump('pg_restore cannot read the dump');
  try {
    for (;;) {
      const timer = setAnswerTimeout(() => silent.abort(failure), SILENCE_MS);
      const next = await output.next().finally(() => clearTimeout(timer));
      if (next.done !== true) yield next.value;
      else if (next.value.exitCode === 0 && next.value.words === '') return;
      else throw failure;
    }
  } finally {
    await output.return({ exitCode: null, words: '' });
  }
}

/** The exit code is not enough, because pg_restore ignores missing large objects and truncated rows. */
async function isComplete(pgRestore: PgRestore): Promise<boolean> {
  try {
    const list = await text(Readable.from(pgRestore('--list')));
    const splitter = new SqlSplitter();
    const notes = new SqlDumpNotes();
    const data = new ScriptData();
    for await (const chunk of pgRestore('--file=-'))
      for (const piece of splitter.push(chunk)) {
        notes.take(piece);
        data.take(piece);
      }
    notes.end();
    const hasEnded = notes.dumps.length === 1 && notes.cutOff === null && !splitter.isOpen;
    return hasEnded && notes.command === null && data.satisfies(list);
  } catch (thrown) {
    if (thrown instanceof CorruptDump) return false;
    throw thrown;
  }
}

/**
 * Tracks which tables and large objects have data in a script. Rows without a terminator swallow the next table's
 * header.
 */
class ScriptData {
  #tables = 0;
  readonly #unwrittenObjects = new Set<string>();

  take(piece: SqlPiece): void {
    if (piece.type === 'comment' && /^-- Data for Name: .*; Type: TABLE DATA; /u.test(piece.text)) this.#tables += 1;
    if (piece.type !== 'statement') return;
    const [, call, oid = ''] =
      /^SELECT pg_catalog\.lo_(create|open)\('(\d+)'/u.exec(piece.sql.toString('latin1', 0, 60)) ?? [];
    if (call === 'create') this.#unwrittenObjects.add(oid);
    if (call === 'open') this.#unwrittenObjects.delete(oid);
  }

  /** @param list The output of `pg_restore --list`. */
  satisfies(list: string): boolean {
    const listed = list.match(/^\d+; \d+ \d+ TABLE DATA /gmu)?.length ?? 0;
    return this.#tables === listed && this.#unwrittenObjects.size === 0;
  }
}
