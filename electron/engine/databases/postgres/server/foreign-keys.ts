/** The foreign keys from and to one table, which an export of that table leaves out. */
import { z } from 'zod';
import { sqlName } from '../../../../contract/quoting.ts';
import type { ForeignKey, ForeignKeyEnd } from '../../../backups/core/restored.ts';

const KeyEnd = z.object({ schema: z.string(), table: z.string(), columns: z.array(z.string()) });
const Row = z.object({ name: z.string(), child: KeyEnd, parent: KeyEnd, definition: z.string() });

export const parseForeignKey = (row: string): ForeignKey => Row.parse(JSON.parse(row));

const describeEnd = (relation: string, columns: string): string => `(
  SELECT json_build_object('schema', nspname, 'table', relname, 'columns', array(
    SELECT attname FROM unnest(k.${columns}) WITH ORDINALITY u (number, place)
    JOIN pg_attribute ON attrelid = c.oid AND attnum = number ORDER BY place))
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = k.${relation})`;

/** Returns one row of JSON for each key of the tables in `tree`. The copies on partitions are left out. */
export const FOREIGN_KEYS = `SELECT json_build_object('name', conname, 'definition', pg_get_constraintdef(k.oid),
    'child', ${describeEnd('conrelid', 'conkey')}, 'parent', ${describeEnd('confrelid', 'confkey')})::jsonb
  FROM pg_constraint k WHERE contype = 'f' AND coalesce(to_jsonb(k) ->> 'conparentid', '0') = '0'
    AND (conrelid IN (SELECT oid FROM tree) OR confrelid IN (SELECT oid FROM tree)) ORDER BY conname`;

export const tableOf = ({ schema, table }: ForeignKeyEnd): string => `${schema}.${table}`;
const quotedTable = ({ schema, table }: ForeignKeyEnd): string => `${sqlName(schema)}.${sqlName(table)}`;

/** Returns an expression for the number of rows that refer to a missing row. */
export function countOrphans({ child, parent }: ForeignKey): string {
  const isSet = child.columns.map((column) => `c.${sqlName(column)} IS NOT NULL`);
  const matches = child.columns.map(
    (column, index) => `c.${sqlName(column)} = p.${sqlName(parent.columns[index] ?? '')}`,
  );
  const hasParent = `EXISTS (SELECT FROM ${quotedTable(parent)} p WHERE ${matches.join(' AND ')})`;
  return `(SELECT count(*) FROM ${quotedTable(child)} c WHERE ${isSet.join(' AND ')} AND NOT ${hasParent})`;
}

/** @param isValid False leaves the existing rows unchecked. */
export function addForeignKey({ name, child, definition }: ForeignKey, isValid: boolean): string {
  const ending = isValid || definition.endsWith(' NOT VALID') ? '' : ' NOT VALID';
  return `ALTER TABLE ${quotedTable(child)} ADD CONSTRAINT ${sqlName(name)} ${definition}${ending};`;
}
