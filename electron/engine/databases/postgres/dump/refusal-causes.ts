/** Maps PostgreSQL errors during a restore to their usual cause and fix. */
import type { DatabaseError } from 'pg';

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

export function adviseOnRefusal({ code = '', where = '' }: DatabaseError, head: string): string | null {
  const found = CAUSES.find(
    (cause) => cause.code.test(code) && cause.head?.test(head) !== false && cause.where?.test(where) !== false,
  );
  return found?.advice ?? null;
}
