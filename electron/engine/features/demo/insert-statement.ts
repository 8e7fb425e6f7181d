import { sqlText } from '../../../contract/quoting.ts';

export type SampleRow = Readonly<Record<string, string | number>>;

/** Returns a statement that SQLite and PostgreSQL both accept. The fields must be in column order. */
export function insertStatement(table: string, rows: readonly SampleRow[]): string {
  const literal = (value: string | number): string => (typeof value === 'number' ? String(value) : sqlText(value));
  const tuples = rows.map((row) => `(${Object.values(row).map(literal).join(', ')})`);
  return `INSERT INTO ${table} VALUES\n${tuples.join(',\n')};\n`;
}
