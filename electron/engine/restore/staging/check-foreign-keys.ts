/**
 * Finds the foreign keys that one table from an earlier time would break, because the other tables keep their newer rows.
 * The table is loaded on trial, in a transaction that is rolled back.
 */
import { join } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { addForeignKey, countOrphans, tableOf } from '../../databases/postgres/server/foreign-keys.ts';
import type { ForeignKey } from '../../backups/core/restored.ts';
import type { Staged, StagedDatabase } from './staged.ts';
import { ServerRefused, type TargetServer } from './target-server.ts';

export interface ForeignKeyReport {
  /** One sentence for each key that would break, or could not be checked. */
  problems: string[];
  /** How to add the keys again. */
  notes: string[];
}

export async function checkForeignKeys(
  server: TargetServer,
  { folder, file, names, foreignKeys = [] }: Staged & StagedDatabase,
): Promise<ForeignKeyReport> {
  const present = foreignKeys.length === 0 ? null : await server.listNames();
  const tables = new Set([...names, ...(present ?? [])]);
  const keys = foreignKeys.filter(({ child, parent }) => tables.has(tableOf(child)) && tables.has(tableOf(parent)));
  if (present === null || keys.length === 0) return { problems: [], notes: [] };
  const counts = await tryLoad(server, join(folder, file), keys);
  const isValid = (index: number): boolean => typeof counts !== 'string' && counts[index] === 0;
  const notes = keys.map(
    (key, index) =>
      `The foreign key ${key.name} is not restored. To add it, run: ${addForeignKey(key, isValid(index))}`,
  );
  if (typeof counts === 'string') return { problems: [`The foreign keys could not be checked: ${counts}.`], notes };
  return {
    problems: keys.flatMap((key, index) => (isValid(index) ? [] : describeBreak(key, counts[index] ?? 0))),
    notes,
  };
}

/** Returns the number of violating rows for each key, or the server's error. */
async function tryLoad(server: TargetServer, path: string, keys: readonly ForeignKey[]): Promise<number[] | string> {
  const script = [
    'BEGIN;',
    `\\include '${path.replace(/['\\]/gu, '$&$&')}'`,
    // The dump clears the search path, where extensions have their operators.
    'RESET search_path;',
    `SELECT array_to_string(ARRAY[${keys.map(countOrphans).join(', ')}], ' ');`,
    'ROLLBACK;',
  ];
  try {
    const rows = await server.ask(`${script.join('\n')}\n`);
    const counts = (rows.at(-1) ?? '').trim().split(' ').map(Number);
    return counts.length === keys.length && counts.every(Number.isInteger) ? counts : 'the server gave no counts';
  } catch (thrown) {
    if (thrown instanceof ServerRefused) return thrown.message;
    throw thrown;
  }
}

function describeBreak({ name, child, parent }: ForeignKey, rows: number): string {
  return `The foreign key ${name} breaks: ${tableOf(child)} has ${countOf(rows, 'row', 'rows')} without a match in ${tableOf(parent)}.`;
}
