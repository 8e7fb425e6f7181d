/** Commands for standard tools, as printed in a plan. */
import type { BackupSource } from '../../../contract/restore-test.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { shellWord } from '../../../contract/quoting.ts';
import type { DatabaseId } from '../../../contract/databases.ts';

/** Has the same shape as a runbook step. */
export interface PrintedProgram {
  run?: string[];
  pipe?: string[][];
  stdin?: { file: string };
}

export type StockCommand =
  | (PrintedProgram & { stdout?: string; cwd?: string })
  | { comment: string }
  | { variables: Record<string, string> };

/** Describes how to read a backup's decrypted and decompressed content. */
export interface PrintedInput {
  file: string;
  /** Pipeline that writes the content to stdout. Empty if `file` can be read directly. */
  stages: string[][];
}

export interface StockCommandInputs {
  input: PrintedInput;
  /** Backups that an incremental backup depends on, oldest first. */
  earlier: PrintedInput[];
  isFolder: boolean;
  /** An empty folder to extract files to. */
  folder: string;
  /** Name of a new database on a server, or path of a new database file. */
  database: string;
  /** The snapshot, archive or backup set in a repository. */
  copy: string;
  source: Pick<BackupSource, 'endpoint' | 'region' | 'ca' | 'wal' | 'stanza'>;
  /** File with the passphrase or key, or null if none is needed. */
  keyFile: string | null;
  evidence: BackupFacts;
}

/** Pipes the content to programs that read from stdin. */
export function feed({ file, stages }: PrintedInput, first: string[], ...rest: string[][]): PrintedProgram {
  if (stages.length > 0) return { pipe: [...stages, first, ...rest] };
  return { ...(rest.length === 0 ? { run: first } : { pipe: [first, ...rest] }), stdin: { file } };
}

export function writePlain(input: PrintedInput, file: string): PrintedProgram {
  return input.stages.length === 0 ? { run: ['cp', input.file, file] } : feed(input, ['dd', 'bs=65536', `of=${file}`]);
}

/** Provides a plain file for programs that need to seek. */
export function withPlainFile(
  { input }: Pick<StockCommandInputs, 'input'>,
  use: (file: string) => StockCommand[],
): StockCommand[] {
  if (input.stages.length === 0) return use(input.file);
  return [writePlain(input, 'unpacked-backup'), ...use('unpacked-backup')];
}

export const copyFolder = (from: string, to: string): PrintedProgram => ({ run: ['cp', '-a', `${from}/.`, to] });

/** Formats a command as one POSIX shell line. */
export function formatStockCommand(command: StockCommand): string {
  if ('comment' in command) return `# ${command.comment}`;
  if ('variables' in command)
    return ['export', ...Object.entries(command.variables).map(([name, value]) => `${name}=${shellWord(value)}`)].join(
      ' ',
    );
  const { run = [], pipe = [run], stdin, stdout, cwd } = command;
  const stages = pipe.map((argv) => argv.map(shellWord).join(' '));
  if (stdin !== undefined) stages[0] += ` < ${shellWord(stdin.file)}`;
  const line = `${stages.join(' | ')}${stdout === undefined ? '' : ` > ${shellWord(stdout)}`}`;
  return cwd === undefined ? line : `(cd ${shellWord(cwd)} && ${line})`;
}

/** Describes how the database client reads a dump. */
export interface StockDump {
  into: DatabaseId;
  form: 'sql' | 'archive';
  input: PrintedInput;
  /** True if the dump creates its own databases. */
  isWholeServer?: boolean;
  /** Warning to show before the dump is loaded unmodified. */
  caution?: string;
}
