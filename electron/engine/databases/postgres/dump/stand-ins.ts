/**
 * Stubs for objects that a dump needs but a restore test must not run: functions in untrusted languages, and foreign
 * data wrappers that would contact other servers. Objects that only reference them restore normally.
 */
import type { SqlToken } from './sql-words.ts';

/**
 * SQLSTATE raised when a stub is called. PostgreSQL does not use this class. The message describes the stubbed object.
 */
export const STUB_CALLED = 'BS001';

/** Returns the index of a function clause, or -1. A parameter, column or type can have the same name as the keyword. */
function findClause(words: readonly SqlToken[], keyword: string): number {
  let depth = 0;
  return words.findIndex(({ kind, value }, place) => {
    if (kind === 'sign') depth += Number(value === '(') - Number(value === ')');
    if (kind !== 'word' || value !== keyword || depth > 0) return false;
    const before = words[place - 1];
    const after = words[place + 1];
    return after?.kind !== 'sign' && !/^(?:\.|returns|setof)$/u.test(before?.raw.toLowerCase() ?? '');
  });
}

/** Returns the function's language, or null if it has no LANGUAGE clause (`BEGIN ATOMIC`). */
export function languageOf(words: readonly SqlToken[]): SqlToken | null {
  const place = findClause(words, 'language');
  return place < 0 ? null : (words[place + 1] ?? null);
}

/** Returns the same function with a body that raises an error about the unavailable language. */
export function stubFunction(sql: string, words: readonly SqlToken[]): string {
  const language = languageOf(words);
  const body = findClause(words, 'as');
  const last = words[body + 2]?.value === ',' ? words[body + 3] : words[body + 1]; // A C function has a file and a symbol.
  const first = words[body + 1];
  if (language === null || first === undefined || last === undefined || body < 0) return sql;
  const raise = `$blackstart$ BEGIN RAISE EXCEPTION USING ERRCODE = '${STUB_CALLED}', MESSAGE = 'a function in the language ${language.value.replace(/[^\w]/gu, '')}'; END $blackstart$`;
  const changes = [
    { word: language, by: 'plpgsql', to: language.end },
    { word: first, by: raise, to: last.end },
  ].toSorted((a, b) => b.word.start - a.word.start);
  return changes.reduce((text, { word, by, to }) => text.slice(0, word.start) + by + text.slice(to), sql);
}

/** A wrapper without a handler accepts any server, table and option, but never connects. */
export const stubWrapper = (name: string): string => `CREATE FOREIGN DATA WRAPPER ${name}`;

/** The objects of pg_cron that a dump fills. The real extension would run the jobs, and installs in only one database. */
export const STUB_CRON = `CREATE SCHEMA cron
  CREATE SEQUENCE jobid_seq
  CREATE SEQUENCE runid_seq
  CREATE TABLE job (jobid bigint, schedule text, command text, nodename text, nodeport int, database text,
    username text, active boolean, jobname text)
  CREATE TABLE job_run_details (jobid bigint, runid bigint, job_pid int, database text, username text, command text,
    status text, return_message text, start_time timestamptz, end_time timestamptz)`;

/** Matches extensions that only provide a foreign data wrapper. */
export const isWrapperExtension = (extension: string): boolean => /_fdw$/u.test(extension);
/** Matches procedural languages and their transforms, whose functions are stubbed. `plpgsql` is built in. */
export const isLanguageExtension = (extension: string): boolean =>
  /^pl(?!pgsql)|_pl(?:perl|python|lua|tcl|v8)/u.test(extension);
/**
 * Matches extensions whose functions access the network. They are installed because views may reference them, but they
 * cannot be called.
 */
export const isNetworkExtension = (extension: string): boolean =>
  ['dblink', 'http', 'pg_net', 'pg_curl', 'pgsql_http', 'aws_s3', 'aws_lambda', 'pg_background', 'adminpack'].includes(
    extension,
  );
