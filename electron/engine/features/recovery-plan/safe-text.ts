/** Keeps secrets, and files that are lost with the laptop, out of the text that the plan takes from elsewhere. */
import { homedir } from 'node:os';
import { dirname, resolve, sep } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';

/** Digits before a slash are a port, not a password. */
const URL_PASSWORD = /(?<=:\/\/[^\s/:@]*):(?!\d+\/)(\S*)@/gu;
/** A signed URL carries its token in the query. Without "=", a question mark is part of a file pattern. */
const URL_QUERY = /(?<=:\/\/[^\s?]*)\?[^\s=]*=\S*/gu;
/** Punctuation at the end belongs to the sentence. */
const PATH = /(?<![\w:/.~-])(?:~|[A-Za-z]:)?[\\/][^\s"“”']*[^\s"“”'.,;:)]/gu;

export const withoutCredentials = (text: string): string => text.replace(URL_PASSWORD, '@').replace(URL_QUERY, '');

/** Returns the data folder, the home folder and the folders of the runbooks. */
export function listLaptopFolders(dataDir: string, runbooks: readonly Pick<Runbook, 'path'>[]): string[] {
  const folders = [dataDir, homedir(), ...runbooks.map(({ path }) => dirname(resolve(path)))];
  return folders.filter((folder) => dirname(folder) !== folder);
}

export const isInFolders = (path: string, folders: readonly string[]): boolean =>
  path.startsWith('~') || folders.some((folder) => `${path}${sep}`.startsWith(`${folder}${sep}`));

/** For messages of checks and rehearsals, which were written for someone who has the laptop. */
export function withoutLaptopPaths(text: string, folders: readonly string[]): string {
  // A folder name may contain spaces, which would end the match of a path.
  const marked = folders
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, folder) => rest.replaceAll(`${folder}${sep}`, `~${sep}`), withoutCredentials(text));
  return marked.replace(PATH, (path) => (isInFolders(path, folders) ? '(a file on this laptop)' : path));
}
