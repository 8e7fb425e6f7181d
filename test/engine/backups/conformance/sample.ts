/** The interface that each format implements for the conformance suite, and the data that most samples contain. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { resticInitStandIn } from '../../../support/restic.ts';

export interface Sample {
  /**
   * Creates a backup with `ITEMS` rows, files or commits. Its name must contain "backup" so that it is detected as a
   * part inside an archive.
   * @param into empty folder for the backup
   * @param work empty folder for everything else
   */
  make(into: string, work: string): Promise<void> | void;
  /** Matches the path, relative to `into`, of the file to truncate, empty or remove. Defaults to the largest file. */
  vital?: RegExp;
  /** True if the sample starts a server or takes many seconds. It is then only tested by `test:long`. */
  isSlow?: boolean;
  /** Accepted outcomes for an intact backup, if it does not simply `pass` with a count of `ITEMS`. */
  sound?: readonly string[];
  /** True if the format cannot detect a corrupt file. */
  hasNoChecksums?: boolean;
}

export const ITEMS = 30;
/** Passed to every restore test. */
export const PASSPHRASE = 'the lamp room key';

/** Returns text that compresses poorly, so that half of a file holds half of its data. */
export const noise = (seed: number): string => createHash('sha512').update(String(seed)).digest('hex');

export const LAMPS_SQL = `CREATE TABLE lamps(id int PRIMARY KEY, note text); INSERT INTO lamps VALUES ${Array.from(
  { length: ITEMS },
  (_, id) => `(${id}, '${noise(id)}')`,
).join(',')};`;

/** Writes `count` text files and returns the folder. */
export function writeDocuments(folder: string, count = ITEMS): string {
  mkdirSync(folder, { recursive: true });
  for (let id = 0; id < count; id++) writeFileSync(join(folder, `lamp-${id}.txt`), noise(id));
  return folder;
}

/**
 * Runs a program that creates a backup.
 * @param home working directory and home folder of the program
 */
export function runIn(home: string, [program = '', ...words]: readonly string[], env: object = {}): string {
  return execFileSync(program, words, {
    cwd: home,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { PATH: process.env['PATH'], HOME: dirname(home), LC_ALL: 'C.UTF-8', ...env },
  });
}

/** Creates a repository with `ITEMS` commits and returns its folder. */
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
  resticInitStandIn(repository, PASSPHRASE);
  runIn(folder, ['restic', '--no-cache', '-r', repository, 'backup', '.'], { RESTIC_PASSWORD: PASSPHRASE });
}
