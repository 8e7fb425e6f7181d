/** Lists the files of a mydumper directory in restore order and parses its metadata. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { tryReadText } from '../../../base/files/file-access.ts';
import { SYSTEM_DATABASES } from '../dump/statement-filter.ts';

/** Triggers come last so they do not fire for the restored rows. */
const KINDS = ['create', 'sequence', 'table', 'rows', 'post', 'view', 'triggers'] as const;
const SQL_FILE = /^(([^.]+?)(?:\..+?)?)(-schema(?:-(create|sequence|post|view|triggers))?)?\.sql(?:\.(?:gz|zst))?$/u;

export interface DumpFile {
  name: string;
  kind: (typeof KINDS)[number];
  /** Database name as it appears in file names, which can differ from the real name. */
  database: string;
}

export function listDumpFiles(folder: string): DumpFile[] {
  return readdirSync(folder)
    .toSorted()
    .flatMap((name): DumpFile[] => {
      const [, , database, schema, named] = SQL_FILE.exec(name) ?? [];
      if (database === undefined || SYSTEM_DATABASES.has(database)) return [];
      const kind = KINDS.find((one) => one === named) ?? (schema === undefined ? 'rows' : 'table');
      return kind === 'rows' && !/^[^.]+\..+\.sql/u.test(name) ? [] : [{ name, kind, database }];
    })
    .toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
}

export interface DumpMetadata {
  /** End time in the source host's local time, or null if the dump did not finish. */
  finishedAt: number | null;
  /** Row counts, which only newer versions record. `table` is quoted and qualified with its database. */
  counts: { table: string; rows: number }[];
}

/** The file is named `metadata.partial` until mydumper finishes. */
export function readMetadata(folder: string): DumpMetadata {
  const text = tryReadText(join(folder, 'metadata')) ?? '';
  const [, day, time] = /^(?:# )?Finished dump at: (\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)/mu.exec(text) ?? [];
  const counts = text.split(/^(?=\[)/mu).flatMap((section) => {
    const [, database, table] = /^\[`([\w$-]+)`\.`([\w$-]+)`\]/u.exec(section) ?? [];
    const rows = Number(/^rows ?= ?(\d+)$/mu.exec(section)?.[1] ?? 0);
    const isAlias = [database, table].some((name) => name?.startsWith('mydumper_'));
    if (database === undefined || SYSTEM_DATABASES.has(database) || isAlias || rows === 0) return [];
    return [{ table: `\`${database}\`.\`${table}\``, rows }];
  });
  return { finishedAt: day === undefined ? null : Date.parse(`${day}T${time}`), counts };
}
