/** Whether a text begins as a dump in SQL does. If not, what stands there tells the cause better than "no dump". */
import { faultDamaged, faultEmpty, faultQuotingFile, type FoundFault } from '../../core/fault.ts';

const SHOWN = 200;
const SQL =
  /^(?:--|\/\*|\\|(?:alter|analyze|begin|call|comment|commit|copy|create|delete|do|drop|grant|insert|lock|reset|revoke|select|set|start|table|truncate|update|vacuum|with)\b)/iu;
const FIRST_LINES_OF_DUMP = /^--\r?\n-- PostgreSQL database (?:cluster )?dump\r?$/mu;

/** @param head the first bytes of the unpacked content @returns what is wrong with them, or null */
export function faultInBeginning(head: Buffer): FoundFault | null {
  const text = head
    .toString('utf8')
    .replace(/^\ufeff/u, '')
    .trimStart();
  if (text === '') return faultEmpty('the backup is empty: nothing was written into it');
  const message = messageBeforeDump(text);
  if (message !== null)
    return faultQuotingFile(
      'the file begins with the message of a program instead of SQL:',
      shorten(message),
      '. Delete that message, and let pg_dump write the file itself (`--file`)',
    );
  if (SQL.test(text)) return null;
  // A proof keeps the message of a dump program, and rows can follow it.
  const beginning = /^(?:pg_|mysql|mariadb-|mongo)dump.*/u.exec(text)?.[0] ?? text;
  return /[\0\ufffd]/u.test(text.slice(0, SHOWN))
    ? faultDamaged('the file is not a dump of pg_dump: it begins neither with PGDMP nor with SQL')
    : faultQuotingFile('the file is not a dump of pg_dump: it begins with', shorten(beginning));
}

/** What people put before a dump is comments, commands of psql or SQL; only a message lacks the semicolon at its end. */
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
