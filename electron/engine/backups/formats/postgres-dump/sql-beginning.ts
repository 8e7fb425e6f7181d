/**
 * Checks that a file starts like an SQL dump. If not, its first bytes usually explain the problem better than "not a
 * dump".
 */
import { faultCorrupt, faultEmpty, faultQuotingFile, type FoundFault } from '../../core/fault.ts';

const SHOWN = 200;
const SQL =
  /^(?:--|\/\*|\\|(?:alter|analyze|begin|call|comment|commit|copy|create|delete|do|drop|grant|insert|lock|reset|revoke|select|set|start|table|truncate|update|vacuum|with)\b)/iu;
const FIRST_LINES_OF_DUMP = /^--\r?\n-- PostgreSQL database (?:cluster )?dump\r?$/mu;

/**
 * Returns the fault, or null if the start is valid.
 * @param head The first bytes of the decompressed content.
 */
export function faultInBeginning(head: Buffer): FoundFault | null {
  const text = head
    .toString('utf8')
    .replace(/^\ufeff/u, '')
    .trimStart();
  if (text === '') return faultEmpty('the backup is empty: no data was written to it');
  const message = messageBeforeDump(text);
  if (message !== null)
    return faultQuotingFile(
      'the file starts with program output instead of SQL:',
      shorten(message),
      '. Delete that output, and have pg_dump write the file directly (`--file`)',
    );
  if (SQL.test(text)) return null;
  // A dump tool's message is stored in the test result, so cut it before any rows that follow.
  const beginning = /^(?:pg_|mysql|mariadb-|mongo)dump.*/u.exec(text)?.[0] ?? text;
  return /[\0\ufffd]/u.test(text.slice(0, SHOWN))
    ? faultCorrupt('the file is not a pg_dump file: it does not start with PGDMP or SQL')
    : faultQuotingFile('the file is not a pg_dump file: it starts with', shorten(beginning));
}

/** Users may prepend comments, psql commands or SQL to a dump. Only stray tool output lacks a terminating semicolon. */
function messageBeforeDump(text: string): string | null {
  const before = text
    .slice(0, Math.max(0, text.search(FIRST_LINES_OF_DUMP)))
    .replace(/\/\*.*?\*\//gsu, '')
    .split('\n')
    .map((line) => line.replace(/--.*$/u, '').trim())
    .filter((line) => line !== '' && !line.startsWith('\\'));
  return before.at(-1)?.endsWith(';') === false ? (before[0] ?? null) : null;
}

function shorten(text: string): string {
  const line = text
    .slice(0, 4 * SHOWN)
    .replace(/\s+/gu, ' ')
    .trim();
  return line.length > SHOWN ? `${line.slice(0, SHOWN)}…` : line;
}
