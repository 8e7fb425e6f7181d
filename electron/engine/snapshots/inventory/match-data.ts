/** Compares the data of production with the contents of a backup. A similar name alone is never a match. */
import { posix } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import type { RestoredFile } from '../../backups/core/restored-files.ts';

/** Files of a volume or folder in production. Their names are relative to it. */
export interface FolderSample {
  files: readonly (RestoredFile & { createdMs?: number })[];
  isComplete: boolean;
}

export interface DataMatch {
  /** If false, the backup is only not ruled out, and a person must select it. */
  isMatch: boolean;
  /** Completes the sentence "The backup …". */
  evidence: string;
}

export interface FolderMatch extends DataMatch {
  /** The folder in the backup, or empty for its root. */
  folder: string;
}

/** Production's old files are all in a backup of it, apart from a few that the job skips, such as locks. */
const WHOLE = 0.9;
/** A migration since the backup adds or drops a few tables. */
const SAME_SCHEMA = 0.8;

/** Backup jobs skip these on purpose. */
const TRANSIENT = /\.(?:log|pid|lock)$|-(?:wal|shm|journal)$/u;

const count = ({ length }: readonly unknown[]): string => length.toLocaleString('en-US');
const below = (folder: string, name: string): string => (folder === '' ? name : `${folder}/${name}`);

/**
 * @param sample Null if production could not be listed.
 * @returns null if the evidence rules the backup out.
 */
export function matchFolder(
  backup: { files: readonly RestoredFile[]; madeMs: number },
  path: string | null,
  sample: FolderSample | null,
): FolderMatch | null {
  // A path such as /data is only a name, which any backup may contain.
  const atPath = path?.includes('/', 1) === true ? findByPath(backup.files, path) : null;
  if (sample === null || sample.files.length === 0) {
    const why = sample === null ? 'production was not listed' : 'it is empty in production';
    if (atPath !== null) return { folder: atPath, isMatch: true, evidence: `has files at ${path ?? ''} (${why})` };
    return { folder: findByName(backup.files, path), isMatch: false, evidence: `was not compared, because ${why}` };
  }
  const folder = atPath ?? findByContent(backup.files, sample);
  if (folder === null) return null;
  const held = new Map(backup.files.map((file) => [file.name, file]));
  const found = sample.files.filter(({ name }) => held.has(below(folder, name)));
  // A file that has only been modified since the backup must be in it. Such files hold the live data.
  const isLeftOut = ({ name, createdMs = Infinity }: FolderSample['files'][number]): boolean =>
    createdMs + 1000 <= backup.madeMs && !held.has(below(folder, name)) && !TRANSIENT.test(name);
  const old = sample.files.filter((file) => file.mtimeMs <= backup.madeMs || isLeftOut(file));
  const same = old.filter(({ name, size }) => held.get(below(folder, name))?.size === size);
  const inside = backup.files.filter(({ name }) => folder === '' || name.startsWith(`${folder}/`)).length;
  // Unrelated folders can share a boilerplate file, so most files of each side must be on the other.
  const isMutual = !sample.isComplete || found.length * 2 >= inside;
  const isIdentified =
    atPath !== null ||
    (isMutual && (old.length === 0 ? found.length * 2 > sample.files.length : same.some(({ size }) => size > 0)));
  const isMatch = isIdentified && same.length >= old.length * WHOLE;
  const files = `${countOf(sample.files.length, 'file', 'files')}${sample.isComplete ? '' : ' sampled'}`;
  if (!isMatch) return { folder, isMatch, evidence: `has only ${count(same)} of ${files} unchanged, among ${inside}` };
  const absent = sample.files.filter(({ name }) => !held.has(below(folder, name)));
  const since = absent.every(({ createdMs = 0 }) => createdMs > backup.madeMs) ? 'are newer' : 'were written since';
  const rest = absent.length > 0 && same.length === old.length ? `; the rest ${since}` : '';
  return { folder, isMatch, evidence: `has ${count(found)} of ${files}${rest}` };
}

/** A volume's path ends in NAME/_data wherever the engine stores it. A copy of a folder is deeper than the original. */
function findByPath(files: readonly RestoredFile[], path: string | null): string | null {
  if (path === null) return null;
  const ending = `${/\/[^/]+\/_data$/u.exec(path)?.[0] ?? path}/`;
  let shortest: string | null = null;
  for (const { name } of files) {
    const at = `/${name}`.indexOf(ending);
    const length = at + ending.length - 2;
    if (at >= 0 && length < (shortest?.length ?? Infinity)) shortest = name.slice(0, length);
  }
  return shortest;
}

function findByName(files: readonly RestoredFile[], path: string | null): string {
  if (path === null) return '';
  // Every volume's folder is named _data, so only the folder above it tells them apart.
  return findByPath(files, `/${posix.basename(path.replace(/\/_data$/u, ''))}`) ?? '';
}

/** Returns the folder under which the most files of the sample appear. */
function findByContent(files: readonly RestoredFile[], sample: FolderSample): string | null {
  const sizes = new Map(sample.files.map(({ name, size }) => [name, size]));
  const votes = new Map<string, number>();
  for (const { name, size } of files)
    for (let at = 0; at >= 0; at = name.indexOf('/', at) + 1 || -1) {
      const known = sizes.get(name.slice(at));
      const folder = name.slice(0, Math.max(0, at - 1));
      if (known !== undefined) votes.set(folder, (votes.get(folder) ?? 0) + (known === size ? 2 : 1));
    }
  return [...votes].toSorted(([, a], [, b]) => b - a)[0]?.[0] ?? null;
}

/**
 * @param dump `name` is the database name that the dump itself records.
 * @param tables Those of the database in production, or null if it could not be asked.
 * @returns null if the evidence rules the dump out.
 */
export function matchDatabase(
  dump: { name: string | null; tables: readonly string[] },
  name: string,
  tables: readonly string[] | null,
  { unit = 'table', mayListDropped = false } = {},
): DataMatch | null {
  const other = dump.name === null || dump.name === name ? '' : `is a dump of the database ${dump.name}`;
  if (tables === null || tables.length === 0) {
    const why = tables === null ? `production was not asked for its ${unit}s` : `it has no ${unit}s in production`;
    if (dump.name === name) return { isMatch: true, evidence: `contains the database ${name} (${why})` };
    return { isMatch: false, evidence: other || `was not compared, because ${why}` };
  }
  const held = new Set(dump.tables);
  const shared = tables.filter((table) => held.has(table)).length;
  if (shared * 2 < tables.length) return null;
  const evidence = `has ${shared} of ${countOf(tables.length, unit, `${unit}s`)}`;
  // A staging database has the same tables as production.
  if (other !== '') return { isMatch: false, evidence: `${evidence}, but ${other}` };
  return { isMatch: shared >= Math.max(mayListDropped ? 0 : tables.length, held.size) * SAME_SCHEMA, evidence };
}
