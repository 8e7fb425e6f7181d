/**
 * Query language for a restored folder. `assert` and `key` in a tar or restic check use it instead of SQL.
 *
 *   count PATTERN      number of files
 *   size PATTERN       total size in bytes
 *   files PATTERN      one row per file: path, TAB, bytes
 *   newest PATTERN     latest modification time (RFC 3339)
 *   read PATH          content of a text file
 *   sha256 PATH        hex digest
 *   json PATTERN /A/B  value at the JSON pointer in each file; strings are unquoted, and a missing value is \N
 *
 * Paths are relative to the restored folder. `*` matches within a folder and `**` recurses. Links are not followed.
 */
import { createHash } from 'node:crypto';
import { constants, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { resolveJsonPointer } from '../../base/assertion/json-pointer.ts';
import { readChunks } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { type FileList, findFile } from '../core/file-list.ts';
import type { RestoredFile, RestoredFiles } from '../core/restored-files.ts';
import { QueryFailed, NoSuchFile } from '../core/restored.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY } from '../../base/files/nesting.ts';

const ANSWER_BYTES = 16 * 1024 * 1024;
const VERBS = ['count', 'size', 'files', 'newest', 'read', 'sha256', 'json'] as const;

/** @throws QueryFailed if the query is invalid or refers to a missing file */
export async function queryFolder(files: RestoredFiles, question: string): Promise<string> {
  const { verb, name } = readQuestion(question);
  switch (VERBS.find((one) => one === verb)) {
    case 'count':
      return String(matching(files, name).length);
    case 'size':
      return String(matching(files, name).reduce((sum, file) => sum + file.size, 0));
    case 'files':
      return Array.from(matching(files, name), (file) => `${file.name}\t${file.size}`).join('\n');
    case 'newest':
      return newest(matching(files, name), name);
    case 'read':
      return content(only(files, name), await files.onDisk([name]));
    case 'sha256':
      return digest(only(files, name), await files.onDisk([name]));
    case 'json':
      return queryJsonPointer(files, name);
    case undefined:
      throw new QueryFailed(
        `"${question}" is not a valid folder query: expected one of ${VERBS.join(', ')}, followed by a path or pattern`,
      );
  }
}

/** Returns the file whose content the query reads, or null if it reads none. */
export function fileReadBy(question: string): string | null {
  const { verb, name } = readQuestion(question);
  if (verb === 'json') return name.replace(/\s+\/\S*$/u, '');
  return verb === 'read' || verb === 'sha256' ? name : null;
}

function readQuestion(question: string): { verb: string | undefined; name: string } {
  const [, verb, rest = ''] = /^\s*(\S+)\s+(.+?)\s*$/su.exec(question) ?? [];
  return { verb, name: rest.replace(/^(?:\.?\/)+/u, '') };
}

function matching({ list }: RestoredFiles, pattern: string): FileList {
  return list.filter((file) => file.name === pattern || posix.matchesGlob(file.name, pattern));
}

function only({ list }: RestoredFiles, name: string): RestoredFile {
  const found = findFile(list, name);
  if (found === undefined) throw new NoSuchFile(`the file ${name} was not found in the backup`);
  return found;
}

function newest(files: FileList, pattern: string): string {
  if (files.length === 0) throw new NoSuchFile(`no file in the backup matches ${pattern}`);
  return new Date(files.reduce((latest, file) => Math.max(latest, file.mtimeMs), -Infinity)).toISOString();
}

/** Strips one trailing newline, to match SQL query results. */
function content({ name, size }: RestoredFile, folder: string): string {
  if (size > ANSWER_BYTES) throw new QueryFailed(`${name} is too large to read (over 16 MiB)`);
  return readFileSync(join(folder, name), {
    encoding: 'utf8',
    flag: constants.O_RDONLY | constants.O_NOFOLLOW,
  }).replace(/\r?\n$/u, '');
}

/** Evaluates a JSON pointer (RFC 6901). */
async function queryJsonPointer(all: RestoredFiles, words: string): Promise<string> {
  const [, pattern, pointer] = /^(.+?)\s+(\/\S*)$/u.exec(words) ?? [];
  if (pattern === undefined || pointer === undefined)
    throw new QueryFailed(
      'json requires a pattern and a pointer, for example: json resources/secrets/**/*.json /data/password',
    );
  const files = [...matching(all, pattern)];
  if (files.length === 0) throw new NoSuchFile(`no file in the backup matches ${pattern}`);
  const folder = await all.onDisk(files.map(({ name }) => name));
  return files
    .map((file) => {
      const json = parseJson(content(file, folder));
      if (json === undefined) throw new QueryFailed(`${file.name} is not valid JSON`);
      const found = resolveJsonPointer(json, pointer);
      if (found.found && isNestedTooDeeply(found.value)) throw new QueryFailed(`${file.name} is ${NESTED_TOO_DEEPLY}`);
      return cell(found.found ? found.value : null);
    })
    .join('\n');
}

function cell(value: unknown): string {
  if (value === undefined || value === null) return '\\N';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function digest({ name }: RestoredFile, folder: string): string {
  const hash = createHash('sha256');
  for (const chunk of readChunks(join(folder, name), constants.O_RDONLY | constants.O_NOFOLLOW)) hash.update(chunk);
  return hash.digest('hex');
}
