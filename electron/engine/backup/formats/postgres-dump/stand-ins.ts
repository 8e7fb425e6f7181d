/**
 * Stand-ins for what a dump needs and a check must not run: code in languages that can do anything, and wrappers that would
 * call on other servers. Everything that only refers to them restores as usual.
 */
import type { SqlWord } from './sql-words.ts';

/** SQLSTATE of a stand-in that was called; no class of PostgreSQL begins with it. Its message names what it stands for. */
export const STAND_IN_CALLED = 'BS001';

/** Where a clause of a function begins, or -1. A parameter, a column or a type may have the same name. */
function findClause(words: readonly SqlWord[], keyword: string): number {
  let depth = 0;
  return words.findIndex(({ kind, value }, place) => {
    if (kind === 'sign') depth += Number(value === '(') - Number(value === ')');
    if (kind !== 'word' || value !== keyword || depth > 0) return false;
    const [before, after] = [words[place - 1], words[place + 1]];
    return after?.kind !== 'sign' && !/^(?:\.|returns|setof)$/u.test(before?.raw.toLowerCase() ?? '');
  });
}

/** The language of a function, or null where it has none of its own (`BEGIN ATOMIC`). */
export function languageOf(words: readonly SqlWord[]): SqlWord | null {
  const place = findClause(words, 'language');
  return place < 0 ? null : (words[place + 1] ?? null);
}

/** The same function, callable from nowhere: its body says that its language is missing. */
export function standInFunction(sql: string, words: readonly SqlWord[]): string {
  const language = languageOf(words);
  const body = findClause(words, 'as');
  const last = words[body + 2]?.value === ',' ? words[body + 3] : words[body + 1]; // C names a file and a symbol
  const first = words[body + 1];
  if (language === null || first === undefined || last === undefined || body < 0) return sql;
  const raise = `$blackstart$ BEGIN RAISE EXCEPTION USING ERRCODE = '${STAND_IN_CALLED}', MESSAGE = 'a function in the language ${language.value.replace(/[^\w]/gu, '')}'; END $blackstart$`;
  const changes = [
    { word: language, by: 'plpgsql', to: language.end },
    { word: first, by: raise, to: last.end },
  ].toSorted((a, b) => b.word.start - a.word.start);
  return changes.reduce((text, { word, by, to }) => text.slice(0, word.start) + by + text.slice(to), sql);
}

/** A wrapper without a handler takes every server, table and option, and reaches none. */
export const standInWrapper = (name: string): string => `CREATE FOREIGN DATA WRAPPER ${name}`;

/** Extensions that only bring a wrapper for foreign servers or files. */
export const isWrapperExtension = (extension: string): boolean => /_fdw$/u.test(extension);
/** Languages and what belongs to them: their functions get stand-ins. `plpgsql` is part of every server. */
export const isLanguageExtension = (extension: string): boolean =>
  /^pl(?!pgsql)|_pl(?:perl|python|lua|tcl|v8)/u.test(extension);
/** Extensions whose functions reach other machines. They are installed, since views may name them, and nobody may call them. */
export const isNetworkExtension = (extension: string): boolean =>
  [
    'dblink',
    'http',
    'pg_net',
    'pg_curl',
    'pgsql_http',
    'aws_s3',
    'aws_lambda',
    'pg_background',
    'pg_cron',
    'adminpack',
  ].includes(extension);
