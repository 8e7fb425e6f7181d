/** Commands of stock programs, as a plan prints them. */
import type { BackupSource } from '../../../contract/prove.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

/** As a step of a runbook has it. */
export interface StockProgram {
  run?: string[];
  pipe?: string[][];
  stdin?: { file: string };
}

export type StockCommand =
  (StockProgram & { stdout?: string; cwd?: string }) | { comment: string } | { variables: Record<string, string> };

/** The way to the plain content of a backup. */
export interface StockInput {
  file: string;
  /** Programs that print the content, when `file` cannot be read as it is. */
  stages: string[][];
}

export interface StockPlaces {
  input: StockInput;
  /** The backups that an increment depends on, the oldest first. */
  earlier: StockInput[];
  isFolder: boolean;
  /** An empty folder for files. */
  folder: string;
  /** A new database: its name on a server, or its file. */
  database: string;
  /** The snapshot, archive or set of a repository. */
  copy: string;
  source: Pick<BackupSource, 'endpoint' | 'region' | 'stanza'>;
  /** The file with the passphrase or the key; null where none was needed. */
  keyFile: string | null;
  evidence: BackupFacts;
}

/** Gives the content to programs that read their standard input. */
export function feed({ file, stages }: StockInput, first: string[], ...rest: string[][]): StockProgram {
  if (stages.length > 0) return { pipe: [...stages, first, ...rest] };
  return { ...(rest.length === 0 ? { run: first } : { pipe: [first, ...rest] }), stdin: { file } };
}

export function writePlain(input: StockInput, file: string): StockProgram {
  return input.stages.length === 0 ? { run: ['cp', input.file, file] } : feed(input, ['dd', 'bs=65536', `of=${file}`]);
}

/** For programs that read back and forth in a file. */
export function withPlainFile(
  { input }: Pick<StockPlaces, 'input'>,
  use: (file: string) => StockCommand[],
): StockCommand[] {
  if (input.stages.length === 0) return use(input.file);
  return [writePlain(input, 'unpacked-backup'), ...use('unpacked-backup')];
}

export const copyFolder = (from: string, to: string): StockProgram => ({ run: ['cp', '-a', `${from}/.`, to] });

/** One line for a POSIX shell. */
export function formatStockCommand(command: StockCommand): string {
  if ('comment' in command) return `# ${command.comment}`;
  if ('variables' in command)
    return ['export', ...Object.entries(command.variables).map(([name, value]) => `${name}=${quote(value)}`)].join(' ');
  const { run = [], pipe = [run], stdin, stdout, cwd } = command;
  const stages = pipe.map((argv) => argv.map(quote).join(' '));
  if (stdin !== undefined) stages[0] += ` < ${quote(stdin.file)}`;
  const line = `${stages.join(' | ')}${stdout === undefined ? '' : ` > ${quote(stdout)}`}`;
  return cwd === undefined ? line : `(cd ${quote(cwd)} && ${line})`;
}

function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
