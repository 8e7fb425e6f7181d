/**
 * The `mydumper` format: a directory with SQL files for each table. They are restored as one SQL stream, so myloader is
 * not required.
 */
import { createWriteStream, readdirSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { join } from 'node:path';
import { pluralize } from '../../../../contract/wording.ts';
import { isFolder } from '../../../base/files/file-access.ts';
import { MYSQL_TABLES } from '../server/dialect.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { faultTruncated, faultCorrupt, faultEmpty, FaultError } from '../../../backups/core/fault.ts';
import { type FileFormat, notListed } from '../../../backups/formats/format.ts';
import { levelVerified, levelUnverified } from '../../../backups/core/levels.ts';
import { MysqlNotes } from '../dump/read-mysqldump.ts';
import { restoreMysqlText } from '../dump/restore-text.ts';
import { type DumpMetadata, listDumpFiles, readMetadata, type DumpFile } from './dump-folder.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { type RestoredBackup, RestoreFailed } from '../../../backups/core/restored.ts';
import { pathOfInput } from '../../../backups/core/backup-input.ts';
import type { DumpSummary } from '../../../backups/core/dump-summary.ts';
import { requireListed } from '../../../backups/core/inspection.ts';
import { ExportNeeded } from '../../../backups/formats/dump-pass.ts';
import { mysqlPass } from '../dump/mysql-pass.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { ContentFault } from '../../../backups/layers/content-fault.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import { describeContentFault } from '../../../backups/layers/read-compressed.ts';

const CREATES_DATABASE = /\/[^/]+-schema-create\.sql(?:\.(?:gz|zst))?$/u;
const QUOTED_NAME = "concat('`', table_schema, '`.`', table_name, '`')";

export const mydumper: FileFormat = {
  title: () => 'MySQL or MariaDB dump (mydumper)',
  marks: {
    folder: CREATES_DATABASE,
    likeness: (names) =>
      names.some((name) => /^(?:metadata(?:\.partial)?$|[^/.]+\.[^/]+-schema\.sql)/u.test(name)) ? 'sure' : 'chance',
  },
  mayHoldDatabases: true,
  content: MYSQL_TABLES,
  stockCommands: ({ input }) => [{ run: ['myloader', `--directory=${input.file}`] }],

  async inspect(path, context) {
    if (!isFolder(path)) return notListed(faultCorrupt('expected a mydumper folder but found a file'));
    const { finishedAt } = readMetadata(path);
    if (finishedAt === null)
      return notListed(
        faultTruncated('the dump is truncated: the `metadata` file is missing or has no completion marker'),
      );
    if (readdirSync(path).some((name) => /\.dat(?:\.(?:gz|zst))?$/u.test(name)))
      throw new InconclusiveError(
        'unsupported',
        'This mydumper dump stores rows in .dat files (--load-data or --csv), which are not supported. Test it with myloader.',
      );
    const files = listDumpFiles(path);
    const tables = files.filter(({ kind }) => kind === 'table').length;
    if (tables === 0) return notListed(faultEmpty('the dump is empty: it contains no tables'));
    const joined = new JoinedFiles(path, context);
    let restoredSize = 0;
    try {
      for await (const chunk of joined.text(files)) restoredSize += chunk.length;
    } catch (thrown) {
      if (thrown instanceof FaultError) return notListed(thrown);
      throw thrown;
    }
    const content = `${pluralize(files.length, 'file', 'files')}, mydumper completion marker found`;
    const warning = `Some data files are empty: ${listSome(joined.empty)}. mydumper only writes empty files with --build-empty-files`;
    return {
      listed: { ...levelVerified('reading to the end', content), ...(joined.empty.length === 0 ? {} : { warning }) },
      intact: joined.isChecksummed
        ? levelVerified('the compression', 'all compressed files match their checksums')
        : levelUnverified('the format', 'plain SQL has no checksum, so corruption could go undetected'),
      restoredSize,
      facts: { sent_bytes: restoredSize },
      madeAt: { at: finishedAt, by: 'the dump metadata', local: true },
    };
  },

  async transfer(input, context, work) {
    const path = await pathOfInput(input, context);
    const inspection = requireListed(await mydumper.inspect(path, context));
    return work(async (selection) =>
      mysqlPass(new JoinedFiles(path, context).text(listDumpFiles(path)), selection, (_, counted) => {
        requireCountedRows(readMetadata(path), counted);
        return inspection;
      }),
    );
  },

  async restore(path, context, options) {
    const restored = await restoreMysqlText(
      async (file, change) => {
        const notes = new MysqlNotes();
        const noted = async function* (): AsyncGenerator<Buffer> {
          for await (const chunk of new JoinedFiles(path, context).text(listDumpFiles(path))) {
            notes.take(chunk);
            yield chunk;
          }
        };
        await pipeline(noted(), change, createWriteStream(file, { mode: 0o600 }), { signal: context.signal });
        return notes.end();
      },
      context,
      options,
    );
    try {
      const metadata = readMetadata(path);
      await requireStatedRows(metadata, restored);
      const lost = metadata.counts.length === 0 ? await findEmptiedTables(restored) : [];
      if (lost.length === 0) return restored;
      const warning = `These tables once had rows but are now empty: ${listSome(lost)}. Their data files may be missing`;
      return { ...restored, warning: restored.warning === undefined ? warning : `${restored.warning}. ${warning}` };
    } catch (thrown) {
      await restored.stop();
      throw thrown;
    }
  },
};

/**
 * Older versions record no row counts and write no file for an empty table. Only the AUTO_INCREMENT counter shows that
 * a table once had rows.
 */
async function findEmptiedTables(restored: RestoredBackup): Promise<string[]> {
  const answer = await restored.query(
    `SELECT ${QUOTED_NAME} FROM information_schema.tables WHERE auto_increment > 1 AND table_schema <> 'mysql'`,
  );
  const used = answer.split('\n').filter((name) => /^`[\w$-]+`\.`[\w$-]+`$/u.test(name));
  if (used.length === 0) return [];
  const empty = await restored.query(
    used.map((name) => `SELECT '${name}' FROM dual WHERE NOT EXISTS (SELECT 1 FROM ${name})`).join(' UNION ALL '),
  );
  return empty.split('\n').filter((name) => name !== '');
}

/** The recorded row counts are the only reliable way to detect a missing data file. */
async function requireStatedRows({ counts }: DumpMetadata, restored: RestoredBackup): Promise<void> {
  if (counts.length === 0) return;
  const tables = new Set((await restored.query(`SELECT ${QUOTED_NAME} FROM information_schema.tables`)).split('\n'));
  for (const stated of counts) if (!tables.has(stated.table)) requireRows(stated, undefined);
  const sql = counts.map(({ table }, index) => `SELECT ${index}, count(*) FROM ${table}`).join(' UNION ALL ');
  const answer = await restored.query(sql);
  for (const line of answer.split('\n')) {
    const [index = -1, found = 0] = line.split('\t').map(Number);
    const stated = counts[index];
    if (stated !== undefined) requireRows(stated, found);
  }
}

function requireCountedRows({ counts }: DumpMetadata, { databases }: DumpSummary): void {
  for (const stated of counts) {
    const [database = '', table = ''] = stated.table.split('.');
    const tables = databases.get(database.slice(1, -1));
    if (tables?.isExact === false) throw new ExportNeeded();
    requireRows(stated, tables?.byReference.get(table)?.rows);
  }
}

function requireRows({ table, rows }: DumpMetadata['counts'][number], found: number | undefined): void {
  if (found === undefined)
    throw new RestoreFailed(`table ${table} is listed in the metadata, but no file creates it`, 'cut-off');
  if (found < rows)
    throw new RestoreFailed(
      `expected ${rows} rows in ${table} according to the metadata, but found ${found}`,
      'cut-off',
    );
}

const CREATED_DATABASE = /CREATE DATABASE (?:\/\*.*?\*\/ |IF NOT EXISTS )?(`(?:[^`]|``)+`)/u;
const TAIL_BYTES = 16;

/** Concatenates the files of a mydumper directory into one SQL stream. Each file must end with a complete statement. */
class JoinedFiles {
  /** Data files with a size of 0. */
  readonly empty: string[] = [];
  /** True if every file is covered by a compression checksum. */
  isChecksummed = true;
  readonly #folder: string;
  readonly #context: BackupContext;

  constructor(folder: string, context: BackupContext) {
    this.#folder = folder;
    this.#context = { ...context, progress: () => {} };
  }

  /** Throws FaultError if a file is truncated, corrupt or missing. */
  async *text(files: readonly DumpFile[]): AsyncGenerator<Buffer> {
    const databases = new Map<string, string>();
    for (const file of files) {
      if (file.kind === 'create') {
        const sql = await this.#readWhole(file);
        const name = CREATED_DATABASE.exec(sql)?.[1];
        if (name !== undefined) databases.set(file.database, name);
        yield Buffer.from(sql, 'latin1');
        continue;
      }
      const database = databases.get(file.database);
      if (database === undefined)
        throw new FaultError(
          `the dump is incomplete: no file creates the database for ${toDisplayName(file.name)}`,
          'cut-off',
        );
      yield Buffer.from(`\nUSE ${database};\n`, 'latin1');
      if (file.kind !== 'post' && file.kind !== 'triggers') yield* this.#read(file);
      else {
        // Inside a routine body, mydumper adds a space between a semicolon and the newline.
        const sql = (await this.#readWhole(file)).replaceAll(';\n', ';;\n');
        yield Buffer.from(`DELIMITER ;;\n${sql}\nDELIMITER ;\n`, 'latin1');
      }
    }
  }

  async #readWhole(file: DumpFile): Promise<string> {
    let text = '';
    for await (const chunk of this.#read(file)) text += chunk.toString('latin1');
    return text;
  }

  async *#read({ name, kind }: DumpFile): AsyncGenerator<Buffer> {
    const shown = toDisplayName(name);
    let tail = '';
    try {
      const opened = await openContent(join(this.#folder, name), this.#context);
      const chunks: AsyncIterable<Buffer> = opened.content;
      for await (const chunk of chunks) {
        this.#context.signal.throwIfAborted();
        tail = (tail + chunk.toString('latin1', Math.max(0, chunk.length - TAIL_BYTES))).slice(-TAIL_BYTES);
        yield chunk;
      }
      this.isChecksummed &&= opened.checksummed;
    } catch (thrown) {
      if (!(thrown instanceof ContentFault)) throw thrown;
      const { detail, fault } = describeContentFault(thrown, `file ${shown}`);
      throw new FaultError(detail, fault);
    }
    if (tail === '' && kind === 'rows') this.empty.push(name);
    else if (!/;\r?\n\s*$/u.test(tail))
      throw new FaultError(`the dump is truncated: ${shown} ends with an incomplete statement`, 'cut-off');
  }
}
