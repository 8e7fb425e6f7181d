/** Classifies a failed dump statement as a local problem or a bad backup, based on SQLSTATE and server versions. */
import type { DatabaseError } from 'pg';
import { installPostgresAdvice, postgresAdvice, postgresImageAdvice } from '../../../backups/servers/install-advice.ts';
import { postgresMessageWithoutValues } from '../../../backups/core/without-values.ts';
import { STUB_CALLED } from './stand-ins.ts';
import { formatDumpPosition } from './statement.ts';
import { NOT_SUPPORTED } from './statement-rules.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import type { MissingExtension } from './missing-extensions.ts';

export interface StatementRefusal {
  fault: DatabaseError;
  /** A line number in an SQL dump, or an object description in an archive. */
  at: string | number;
  head: string;
  /** Source server version, or null if the dump does not record it. */
  writtenBy: number | null;
  server: number;
  /** A locale that is not installed locally and was replaced by the C locale. */
  missingLocale: string | null;
  /** An extension that could not be created, if it could be the cause. */
  missingExtension: MissingExtension | null;
  /** An object that the statement references but the dump omits, as happens with single-table dumps. */
  leftOut: string | null;
}

/** SQLSTATEs for unknown syntax, or for built-in objects that exist only in other versions. */
const OTHER_VERSION = new Set(['42601', NOT_SUPPORTED, '42883', '42704', '42P13', '22023', '42P17', '42809']);

export function explainRefusal(refusal: StatementRefusal): InconclusiveError | RestoreFailed {
  const { fault, at, writtenBy, server, missingLocale, missingExtension, leftOut } = refusal;
  const code = fault.code ?? '';
  const place = formatDumpPosition(at);
  const message = code === STUB_CALLED ? fault.message : postgresMessageWithoutValues(fault);
  if (code.startsWith('53') || code === '58030') return noRoom(code, message);
  if (code === STUB_CALLED)
    return new InconclusiveError(
      'extension-missing',
      `The restore requires ${message}, which is not run in a restore test (${place}). To test the dump, restore it on a separate server.`,
    );
  if (code === '42501')
    return new InconclusiveError(
      'refused',
      `The dump attempts an operation that is not allowed in a restore test, such as reading files or running programs (${place}: ${message}). Inspect that statement, and restore the dump manually on a separate machine.`,
    );
  if (missingExtension !== null) {
    const { name: extension, refusal: why } = missingExtension;
    const problem =
      why === null
        ? `The backup requires the PostgreSQL extension ${extension}, which is not installed on this laptop (${place}: ${message}). Install it and try again.`
        : `${why}, so PostgreSQL rejected ${place}: ${message}.`;
    return new InconclusiveError('extension-missing', `${problem}${postgresImageAdvice(writtenBy ?? server)}`, {
      extension,
    });
  }
  if (missingLocale !== null && /^23|^22P/u.test(code))
    return new InconclusiveError(
      'locale-missing',
      `The backup requires the locale ${missingLocale}, which is not installed on this laptop (${place}: ${message}). Install it and try again.`,
      { locale: missingLocale },
    );
  if (leftOut !== null)
    return new InconclusiveError(
      'incomplete',
      `The dump references ${leftOut} but does not contain it (${place}). A partial or data-only dump cannot be restored on its own. Test a dump of the whole database.`,
    );
  if (writtenBy !== null && writtenBy !== server && OTHER_VERSION.has(code)) {
    return new InconclusiveError(
      'version',
      `The dump is from PostgreSQL ${writtenBy}, but this laptop has PostgreSQL ${server}, which rejected ${place}: ${message}. ${postgresAdvice(writtenBy)} Then try again.`,
      { postgres: writtenBy },
    );
  }
  if (code === NOT_SUPPORTED)
    return new InconclusiveError(
      'version',
      `The PostgreSQL ${server} build on this laptop lacks a feature that the dump requires (${place}: ${message}). Another build may support it. ${installPostgresAdvice(server)} Then try again.`,
      { postgres: server },
    );
  const advice = adviseOnRefusal(fault, refusal.head);
  return new RestoreFailed(`PostgreSQL rejected ${place}: ${message}${advice === null ? '' : `. ${advice}`}`);
}

function noRoom(code: string, message: string): InconclusiveError {
  if (code === '53200')
    return new InconclusiveError(
      'no-memory',
      'The restore ran out of memory on this laptop. Close other programs and try again.',
    );
  if (code === '53100' || code === '58030')
    return new InconclusiveError(
      'no-space',
      'The restore stopped because the disk on this laptop is full. Free up space and try again.',
    );
  return new InconclusiveError(
    'no-room',
    `The temporary server ran out of resources: ${message}. Close other programs and try again.`,
  );
}

interface Cause {
  /** SQLSTATE. */
  code: RegExp;
  /** Matches the first tokens of the statement. */
  head?: RegExp;
  /** Matches the error context, which includes the name of the running function. */
  where?: RegExp;
  /** One or more sentences, without a trailing full stop. */
  advice: string;
}

const UNDEFINED_OBJECT = /^(?:42704|42883|42P01)$/u;

/** The first match wins. */
const CAUSES: readonly Cause[] = [
  {
    code: UNDEFINED_OBJECT,
    where: /SQL function "(?:ll_to_earth|earth_\w+|latitude|longitude)"/u,
    advice:
      'A restore runs with an empty search_path, so earthdistance 1.1 cannot find its own types. The rows are intact. Restore into an up-to-date PostgreSQL 16 or later, or set search_path to "public, pg_catalog" in the set_config line at the top of the SQL',
  },
  {
    code: UNDEFINED_OBJECT,
    where: /SQL function /u,
    advice:
      'A function called by an index, constraint or view uses a name that is not schema-qualified, and a restore runs with an empty search_path. On the source, run ALTER FUNCTION … SET search_path, and dump again. To load this dump, set search_path in the set_config line at the top of the SQL',
  },
  {
    code: /^23505$/u,
    head: /^(?:create unique index|alter table) /u,
    advice:
      'The table has duplicate rows, so this unique index is probably corrupt on the source, often after an operating system upgrade changed the collation. Delete the duplicates there, run REINDEX, and dump again. To recover from this dump, load it without stopping on errors, then delete the duplicates and create the index',
  },
  {
    code: /^23505$/u,
    advice: 'The file loads the same rows twice. Check that the backup job does not append to an existing dump',
  },
  {
    code: /^23503$/u,
    advice:
      'Some rows reference rows that are not in the dump. Either the job excludes table data (--exclude-table-data), or the source has orphaned rows from writes with triggers disabled. Fix the cause, and dump again',
  },
  {
    code: /^23514$/u,
    advice:
      'The source probably has rows that now violate this constraint, because it depends on the current time, other tables or a modified function. On the source, fix the rows or mark the constraint NOT VALID, and dump again',
  },
  {
    code: /^(?:22021|22P05)$/u,
    advice:
      'The text does not match the encoding declared in the dump. Either the file was re-encoded, or the source contains invalid text. Have pg_dump write the file directly (--file)',
  },
  {
    code: /^22(?:P04|P02|007|008)$/u,
    head: /^copy /u,
    advice:
      'This row is not valid pg_dump output, so the file was modified or has other output mixed in. Have pg_dump write the file directly (--file), without 2>&1 or docker exec -t',
  },
  {
    code: /^42P07$/u,
    advice: 'The file creates the same object twice. Check that the backup job does not append to an existing dump',
  },
];

/** Maps PostgreSQL errors during a restore to their usual cause and fix. */
function adviseOnRefusal({ code = '', where = '' }: DatabaseError, head: string): string | null {
  const found = CAUSES.find(
    (cause) => cause.code.test(code) && cause.head?.test(head) !== false && cause.where?.test(where) !== false,
  );
  return found?.advice ?? null;
}
