/** What a format gives to the conformance suite, and the data that most samples hold. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface Sample {
  /**
   * Makes a backup with `ITEMS` rows, files or commits. Name it with the word "backup", so that an archive takes it for a part.
   * @param into an empty folder for the backup @param work an empty folder for everything else
   */
  make(into: string, work: string): Promise<void> | void;
  /** The file that is cut, emptied or removed, by its path below `into`. Default: the largest. */
  vital?: RegExp;
  /** It starts a server or takes many seconds, so only `test:long` proves it. */
  isSlow?: boolean;
  /** Where a sound one is not `pass` with `ITEMS` counted: its outcomes. */
  sound?: readonly string[];
  /** Nothing in it can tell that one file is damaged. */
  hasNoChecksums?: boolean;
}

export const ITEMS = 30;
/** Every proof is given it. */
export const PASSPHRASE = 'the lamp room key';

/** Text that does not compress well, so that half of a file is half of its data. */
export const noise = (seed: number): string => createHash('sha512').update(String(seed)).digest('hex');

export const LAMPS_SQL = `CREATE TABLE lamps(id int PRIMARY KEY, note text); INSERT INTO lamps VALUES ${Array.from(
  { length: ITEMS },
  (_, id) => `(${id}, '${noise(id)}')`,
).join(',')};`;

/** @returns the folder */
export function writeDocuments(folder: string, count = ITEMS): string {
  mkdirSync(folder, { recursive: true });
  for (let id = 0; id < count; id++) writeFileSync(join(folder, `lamp-${id}.txt`), noise(id));
  return folder;
}

/** Runs a program that makes a backup. @param home where it runs, and keeps its own files */
export function runIn(home: string, [program = '', ...words]: readonly string[], env: object = {}): string {
  return execFileSync(program, words, {
    cwd: home,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { PATH: process.env['PATH'], HOME: dirname(home), LC_ALL: 'C.UTF-8', ...env },
  });
}

/** A repository with `ITEMS` commits. @returns the folder */
export function commitDocuments(folder: string): string {
  const commits = Array.from(
    { length: ITEMS },
    (_, id) =>
      `commit refs/heads/main\ncommitter Kim <kim@example.org> ${1_700_000_000 + id} +0000\ndata 0\nM 644 inline lamp-${id}.txt\ndata 128\n${noise(id)}\n`,
  );
  runIn(folder, ['git', 'init', '--initial-branch=main']);
  execFileSync('git', ['fast-import', '--quiet'], { cwd: folder, input: commits.join('') });
  return folder;
}

export function backUpWithRestic(folder: string, repository: string): void {
  for (const words of [['init'], ['backup', '.']])
    runIn(folder, ['restic', '--no-cache', '-r', repository, ...words], { RESTIC_PASSWORD: PASSPHRASE });
}
