/**
 * Generates the tables of a demo. A column is `number` (the row number), `time`, `encrypted` (with the master key),
 * `row-hash` (the SHA-256 of the columns before it), `previous-hash`, or a text in which `#` is the row number.
 */
import { hash, randomBytes } from 'node:crypto';
import { iso } from '../../../../contract/wording.ts';
import { insertStatement, type SampleRow } from '../insert-statement.ts';
import { sealValue } from '../seal-value.ts';
import type { DemoFile } from './demo-file.ts';

type Table = DemoFile['tables'][string];

const LATEST_ROW_AGE_MS = 2 * 60_000;
const ROW_EVERY_MS = 5 * 60_000;

export interface SampleTables {
  /** An SQL script that creates and fills the tables. */
  sql: string;
  /** One of the encrypted values in the script. */
  encrypted: string;
}

/** @param now Unix time in milliseconds. */
export function createSampleTables({ tables, backup }: DemoFile, masterKey: Uint8Array, now: number): SampleTables {
  const types: Readonly<Record<string, string>> = {
    number: 'integer',
    time: backup.format === 'sqlite' ? 'text' : 'timestamptz',
  };
  const encrypted: string[] = [];
  const encrypt = (): string => {
    const value = sealValue(randomBytes(16).toString('hex'), masterKey);
    encrypted.push(value);
    return value;
  };
  const statements = Object.entries(tables).map(([name, table]) => {
    const columns = Object.entries(table.columns).map(([column, kind]) => `${column} ${types[kind] ?? 'text'}`);
    return `CREATE TABLE ${name} (${columns.join(', ')});\n${insertStatement(name, createRows(table, now, encrypt))}`;
  });
  return { sql: statements.join(''), encrypted: encrypted[0] ?? '' };
}

function createRows({ rows, columns }: Table, now: number, encrypt: () => string): SampleRow[] {
  let lastHash = 'genesis';
  return Array.from({ length: rows }, (_, index) => {
    const row: Record<string, string | number> = {};
    const valueOf = (kind: string): string | number => {
      switch (kind) {
        case 'number':
          return index + 1;
        case 'time':
          return iso(now - LATEST_ROW_AGE_MS - (rows - 1 - index) * ROW_EVERY_MS);
        case 'encrypted':
          return encrypt();
        case 'previous-hash':
          return lastHash;
        case 'row-hash':
          return (lastHash = hash('sha256', Object.values(row).join('\u001f')));
        default:
          return kind.replaceAll('#', String(index + 1));
      }
    };
    for (const [column, kind] of Object.entries(columns)) row[column] = valueOf(kind);
    return row;
  });
}

/** Returns the query for the time of the latest row, from which the data loss is measured. */
export function latestRowQuery({ tables }: DemoFile): string | undefined {
  return Object.entries(tables).flatMap(([table, { columns }]) =>
    Object.keys(columns).flatMap((name) => (columns[name] === 'time' ? `SELECT max(${name}) FROM ${table}` : [])),
  )[0];
}
