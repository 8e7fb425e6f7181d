/** The files of a folder of mydumper, in the order in which they are restored, and what its metadata says. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { tryReadText } from '../../../base/files/file-access.ts';

/** Triggers come last, so that they do not run for the restored rows. */
const KINDS = ['create', 'sequence', 'table', 'rows', 'post', 'view', 'triggers'] as const;
const SQL_FILE = /^(([^.]+?)(?:\..+?)?)(-schema(?:-(create|sequence|post|view|triggers))?)?\.sql(?:\.(?:gz|zst))?$/u;
/** Their tables belong to the server that was dumped. */
const SYSTEM = new Set(['mysql', 'sys', 'information_schema', 'performance_schema']);

export interface DumpFile {
  name: string;
  kind: (typeof KINDS)[number];
  /** As it stands in the names of files, which is not always its real name. */
  database: string;
}

export function listDumpFiles(folder: string): DumpFile[] {
  return readdirSync(folder)
    .toSorted()
    .flatMap((name): DumpFile[] => {
      const [, , database, schema, named] = SQL_FILE.exec(name) ?? [];
      if (database === undefined || SYSTEM.has(database)) return [];
      const kind = KINDS.find((one) => one === named) ?? (schema === undefined ? 'rows' : 'table');
      return kind === 'rows' && !/^[^.]+\..+\.sql/u.test(name) ? [] : [{ name, kind, database }];
    })
    .toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
}

export interface DumpMetadata {
  /** By the clock of the machine that made it; null when the dump has not finished. */
  finishedAt: number | null;
  /** Newer versions state them. `table` is quoted, with its database. */
  counts: { table: string; rows: number }[];
}

/** mydumper calls the file `metadata.partial` until it has finished. */
export function readMetadata(folder: string): DumpMetadata {
  const text = tryReadText(join(folder, 'metadata')) ?? '';
  const [, day, time] = /^(?:# )?Finished dump at: (\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)/mu.exec(text) ?? [];
  const counts = text.split(/^(?=\[)/mu).flatMap((section) => {
    const [, database, table] = /^\[`([\w$-]+)`\.`([\w$-]+)`\]/u.exec(section) ?? [];
    const rows = Number(/^rows ?= ?(\d+)$/mu.exec(section)?.[1] ?? 0);
    const isAlias = [database, table].some((name) => name?.startsWith('mydumper_'));
    if (database === undefined || SYSTEM.has(database) || isAlias || rows === 0) return [];
    return [{ table: `\`${database}\`.\`${table}\``, rows }];
  });
  return { finishedAt: day === undefined ? null : Date.parse(`${day}T${time}`), counts };
}
