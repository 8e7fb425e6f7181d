/** Queries names from the catalogue of a temporary MariaDB or MySQL server. */
import { z } from 'zod';
import type { TempMariaDb } from './temp-mariadb.ts';

export const SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema')";
export const IS_OF_A_TABLE =
  "(table_schema, table_name) IN (SELECT table_schema, table_name FROM information_schema.tables WHERE table_type <> 'VIEW')";

const Names = z.tuple([z.string(), z.string(), z.string()], z.string());

/** @param sql must return a JSON array of at least three strings per row */
export async function askNames(scratch: TempMariaDb, sql: string): Promise<z.infer<typeof Names>[]> {
  const rows = (await scratch.query(sql, 'mysql')).split('\n').filter((row) => row !== '');
  return rows.map((row) => Names.parse(JSON.parse(row)));
}
