/**
 * Server errors can quote the rejected row. These functions keep the location and cause but strip row data, so that it
 * never reaches the audit log.
 */
import type { QueryFailed } from './restored.ts';
import { NoSuchFile } from './restored.ts';

/** Truncates the message where a value could start. Values can contain quotes, so nothing after that point is safe. */
function beforeValue(message: string): string {
  return message.replace(/\s*(?:["'\n]|: |(?<= )[-(]?\d).*$/su, ' …');
}

/**
 * SQLSTATEs whose primary message contains only object names. Values appear in the detail field, which is never used.
 */
const NAMES_ONLY = /^(?:0A|2B|23|25|3[DF]|42(?!601)|5[3578]|22P04|22001|22021)/u;

export function postgresMessageWithoutValues(fault: {
  code?: string | undefined;
  message: string;
  where?: string | undefined;
  routine?: string | undefined;
}): string {
  const { code = '', message, where, routine } = fault;
  const isRaised = routine === 'exec_stmt_raise' || code.startsWith('P0');
  const cause = isRaised
    ? 'a function in the dump raised an error'
    : NAMES_ONLY.test(code)
      ? message
      : beforeValue(message);
  const place = /^(?:COPY [^:\n]+, line \d+[^:\n]*|PL\/pgSQL function [^:\n]+)/u.exec(where ?? '')?.[0];
  return place === undefined ? cause : `${cause}, in ${place}`;
}

/** Errors that mention only tables, columns, collations, engines or privileges. */
const MYSQL_NAMES_ONLY =
  /^ERROR (?:1005|1044|1045|1048|1049|1050|1115|1136|1142|1146|1193|1227|1231|1264|1273|1286|1290|1305|1406|1449|1452|4025)\b/u;

export function mysqlMessageWithoutValues(complaint: string): string {
  if (MYSQL_NAMES_ONLY.test(complaint)) return complaint;
  const [, place = '', cause = complaint] = /^(ERROR[^:]*: )(.*)$/su.exec(complaint) ?? [];
  return `${place}${place.startsWith('ERROR 1644') ? 'a trigger in the dump raised an error' : beforeValue(cause)}`;
}

/** Strips values from a query error, for any database type. */
export function queryFaultWithoutValues(fault: QueryFailed): string {
  const namesOnly = /^(?:(?:relation|column) \S+ does not exist$|no such (?:table|column): )/u;
  return fault instanceof NoSuchFile || namesOnly.test(fault.message)
    ? fault.message
    : mysqlMessageWithoutValues(fault.message);
}

/** Matches the PostgreSQL, SQLite and MariaDB errors for a missing table or column. */
export function isNoSuchObject(fault: QueryFailed): boolean {
  return /^(?:(?:relation|column|schema) .+ does not exist|no such (?:table|column): |ERROR (?:1146|1054)\b)/u.test(
    fault.message,
  );
}
