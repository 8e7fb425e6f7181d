/** What a check does with the statements of a dump, by their kind: leave them out, ignore that they fail, or run them with all rights. */
import type { DatabaseError } from 'pg';
import type { Statement } from './statement.ts';

/**
 * Rights and owners do not matter for whether the content restores, and all of it belongs to one role here. Subscriptions
 * and event triggers would act by themselves, labels and settings of the server belong to its machine.
 */
const LEFT_OUT = startsWithOneOf([
  'grant',
  'revoke',
  'alter default privileges',
  'security label',
  'alter system',
  'reassign owned',
  'load',
  '(?:create|alter|drop|comment on) (?:subscription|event trigger|user mapping)',
  '(?:re)?set (?:session |local )?(?:role|session authorization)',
  '(?:drop|alter|comment on) (?:role|user|group|tablespace)',
  'drop extension',
  '(?:update|delete from|insert into) pg_catalog',
  'alter foreign data wrapper',
]);

/** These make or change entries of the catalogue and run no code of the dump; servers keep some of them for their superuser. */
const RUNS_NO_CODE = startsWithOneOf([
  'create (?:or replace )?(?:text search (?:parser|template)|operator (?:class|family)|access method|cast|transform)',
  'create (?:or replace )?(?:aggregate|publication|conversion|function|procedure)',
  'create (?:or replace )?(?:trusted |procedural )*language',
  'alter (?:operator (?:class|family)|publication|(?:procedural )?language|text search|extension)',
  'comment on',
]);

/** All triggers, those of foreign keys among them, which belong to the server. */
const SWITCHES_TRIGGERS = /^alter table (?:only )?\S+ (?:\. \S+ )?(?:disable|enable) trigger all$/u;

const IGNORABLE = startsWithOneOf([
  'drop',
  'reset',
  // settings of other versions; but without its way to store rows a table would not be the same
  'set (?!default_table_access_method)\\S+',
  'alter database',
  // --clean also removes large objects
  'select pg_catalog \\. lo_unlink',
  'select \\* from pg_catalog \\. pg_restore_\\w+_stats',
  'comment on (?:extension|database|language|server|foreign data wrapper|access method|cast|large object)',
]);

/** Builds of one version differ in what they support, such as lz4, ICU and XML. */
export const NOT_SUPPORTED = '0A000';
const MISSING = new Set(['42P01', '42704', '42883', '42703', '3F000', '3D000', '42P02']);
const DUPLICATE = new Set(['42710', '42P04', '42P06']);

export const isLeftOut = ({ head }: Statement): boolean => LEFT_OUT.test(head);

/** What people should know to be left out; nobody misses the rest in a check. */
export function nameOfLeftOut({ head, words }: Statement): string | null {
  if (head.startsWith('create subscription')) return `the subscription ${words[2]?.value ?? ''}`;
  return head.startsWith('create event trigger') ? `the event trigger ${words[3]?.value ?? ''}` : null;
}

export const mayHaveAllRights = ({ head }: Statement): boolean =>
  RUNS_NO_CODE.test(head) || SWITCHES_TRIGGERS.test(head);

/** The fault says only that something is not there. */
export const isMissing = ({ code = '' }: DatabaseError): boolean => MISSING.has(code);
/** The fault says only that something is there already. */
export const isDuplicate = ({ code = '' }: DatabaseError): boolean => DUPLICATE.has(code);

/** PostgreSQL's documentation calls it harmless: dropping what is not there, making what is there, settings of other versions. */
export function isIgnorable(fault: DatabaseError, { head, words }: Statement): boolean {
  if (IGNORABLE.test(head)) return true;
  // the rows are the same, however the server compresses them
  if (fault.code === NOT_SUPPORTED && head.startsWith('alter ') && words.at(-2)?.value === 'compression') return true;
  if (head.startsWith('alter ') && isMissing(fault)) {
    return words.some(({ kind, value }) => kind === 'word' && value === 'drop');
  }
  return isDuplicate(fault) && /^create (?:or replace )?(?:trusted |procedural )*(?:language|schema)/u.test(head);
}

/** @param kinds patterns of whole words */
function startsWithOneOf(kinds: readonly string[]): RegExp {
  return new RegExp(`^(?:${kinds.join('|')})(?![\\w$])`, 'u');
}
