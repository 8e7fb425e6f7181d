/** Identifies the application behind a restored database from its table names. */
import type { CountedTable } from '../../../contract/restore-test.ts';
import { faultTruncated, type FoundFault } from '../../backups/core/fault.ts';
import type { Application } from '../../applications/application.ts';
import { APPLICATIONS } from '../../applications/catalogue.ts';

export interface RecognisedDatabase {
  application: Application;
  /** Table prefix, such as `wp_`. Safe to use unquoted in SQL. */
  prefix: string;
}

const PREFIX = /^(?:\w+\.)?(?:\w*_)?$/u;

/** @param copy file name of the dump */
export function recogniseDatabase(tables: readonly string[], copy: string): RecognisedDatabase | null {
  for (const application of APPLICATIONS) {
    for (const [first = '', ...others] of application.database?.tables ?? []) {
      const prefix = tables
        .flatMap((name) => (name.endsWith(first) ? [name.slice(0, -first.length)] : []))
        .toSorted((a, b) => a.length - b.length)
        .find((one) => PREFIX.test(one) && others.every((other) => tables.includes(one + other)));
      if (prefix !== undefined) return { application, prefix };
    }
    if (application.database?.dump?.name.test(copy) === true) return { application, prefix: '' };
  }
  return null;
}

/** Detects truncation in a dump without an end marker by checking the table that the application writes last. */
export function findDumpTruncation(tables: readonly CountedTable[], copy: string): FoundFault | null {
  const rowsOf = (table: string): number | undefined =>
    tables.find(({ name }) => name.split('.').at(-1) === table)?.rows;
  for (const { name, database: { dump } = {} } of APPLICATIONS)
    if (dump?.name.test(copy) === true && dump.early.some((one) => rowsOf(one) !== undefined) && !rowsOf(dump.last))
      return faultTruncated(
        `the dump is truncated: the table ${dump.last}, which ${name} writes last, is missing or empty`,
      );
  return null;
}
