/** Concatenates the files of a mydumper directory into one SQL stream. Each file must end with a complete statement. */
import { join } from 'node:path';
import type { BackupContext } from '../../../backups/core/context.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { ContentFault } from '../../../backups/layers/content-fault.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import { describeContentFault } from '../../../backups/layers/read-compressed.ts';
import type { DumpFile } from './dump-folder.ts';

const CREATED_DATABASE = /CREATE DATABASE (?:\/\*.*?\*\/ |IF NOT EXISTS )?(`(?:[^`]|``)+`)/u;
const TAIL_BYTES = 16;

export class JoinedFiles {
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
