/** Decides which dump belongs to a database. Whether it is complete is for the comparison with production to say. */
import { countOf } from '../../../contract/wording.ts';
import type { MeasuredDatabases } from './measured.ts';

export interface DataMatch {
  /** If false, the backup is only not ruled out, and a person must select it. */
  isMatch: boolean;
  /** Completes the sentence "The backup …". */
  evidence: string;
  /** The number of tables that only one side has. Among several matches, the lowest is the right one. */
  distance?: number;
}

/** Returns null if the item was not measured. */
export function tablesOf(measured: MeasuredDatabases, item: string): string[] | null {
  const entry = measured.find((candidate) => candidate.item === item);
  return entry?.kind === 'database' ? entry.tables.map(({ name }) => name) : null;
}

/**
 * @param dump `name` is the database name that the dump itself records.
 * @param tables Those of the database in production, or null if it was not measured.
 * @returns null if the evidence rules the dump out.
 */
export function matchDatabase(
  dump: { name: string | null; tables: readonly string[] },
  name: string,
  tables: readonly string[] | null,
  unit = 'table',
): DataMatch | null {
  const other = dump.name === null || dump.name === name ? '' : `is a dump of the database ${dump.name}`;
  if (tables === null || tables.length === 0) {
    const why = tables === null ? `production was not asked for its ${unit}s` : `it has no ${unit}s in production`;
    if (dump.name === name) return { isMatch: true, evidence: `contains the database ${name} (${why})` };
    return { isMatch: false, evidence: other || `was not compared, because ${why}` };
  }
  const held = new Set(dump.tables);
  const shared = tables.filter((table) => held.has(table)).length;
  const missing = tables.length - shared;
  const surplus = held.size - shared;
  if (shared < missing && shared <= surplus) return null;
  const evidence = `has ${shared} of ${countOf(tables.length, unit, `${unit}s`)}`;
  // A staging database has the same tables as production.
  if (other !== '') return { isMatch: false, evidence: `${evidence}, but ${other}` };
  const distance = missing + surplus;
  // Two applications can share the tables of a framework, but each then has tables that the other lacks.
  const isSameSchema = Math.min(missing, surplus) === 0 && distance <= shared;
  return { isMatch: dump.name === name || isSameSchema, evidence, distance };
}
