/** A server's message quotes the row that it refuses. The record and its readers get the place and the cause, never the row. */
import type { QueryFailed } from './restored.ts';
import { NoSuchFile } from './restored.ts';

/** Up to where a value could begin. A value can hold quotes itself, so nothing after that is safe. */
function beforeValue(message: string): string {
  return message.replace(/\s*(?:["'\n]|: |(?<= )[-(]?\d).*$/su, ' …');
}

/** SQLSTATEs whose first line names objects only; their values stand in the detail, which is never used. */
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
    ? 'a function of the dump raised an error'
    : NAMES_ONLY.test(code)
      ? message
      : beforeValue(message);
  const place = /^(?:COPY [^:\n]+, line \d+[^:\n]*|PL\/pgSQL function [^:\n]+)/u.exec(where ?? '')?.[0];
  return place === undefined ? cause : `${cause}, in ${place}`;
}

/** Errors that name tables, columns, collations, engines or rights. */
const MYSQL_NAMES_ONLY =
  /^ERROR (?:1005|1044|1045|1048|1049|1050|1115|1136|1142|1146|1193|1227|1231|1264|1273|1286|1290|1305|1406|1449|1452|4025)\b/u;

export function mysqlMessageWithoutValues(complaint: string): string {
  if (MYSQL_NAMES_ONLY.test(complaint)) return complaint;
  const [, place = '', cause = complaint] = /^(ERROR[^:]*: )(.*)$/su.exec(complaint) ?? [];
  return `${place}${place.startsWith('ERROR 1644') ? 'a trigger of the dump raised an error' : beforeValue(cause)}`;
}

/** Of any server, about a query on restored data. */
export function queryFaultWithoutValues(fault: QueryFailed): string {
  const namesOnly = /^(?:(?:relation|column) \S+ does not exist$|no such (?:table|column): )/u;
  return fault instanceof NoSuchFile || namesOnly.test(fault.message)
    ? fault.message
    : mysqlMessageWithoutValues(fault.message);
}

/** In the words of PostgreSQL, SQLite and MariaDB: the copy has no such table or column. */
export function isNoSuchObject(fault: QueryFailed): boolean {
  return /^(?:(?:relation|column|schema) .+ does not exist|no such (?:table|column): |ERROR (?:1146|1054)\b)/u.test(
    fault.message,
  );
}
