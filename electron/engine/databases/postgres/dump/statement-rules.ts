/** Classifies dump statements for a restore test: skip them, ignore their errors, or run them as superuser. */
import type { DatabaseError } from 'pg';
import type { Statement } from './statement.ts';

/**
 * Privileges and ownership do not affect whether the data restores, and one role owns everything here. Subscriptions
 * and event triggers would run on their own. Security labels and server settings are specific to the source host.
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

/** These statements only modify the catalog and run no code from the dump. Some of them require a superuser. */
const RUNS_NO_CODE = startsWithOneOf([
  'create (?:or replace )?(?:text search (?:parser|template)|operator (?:class|family)|access method|cast|transform)',
  'create (?:or replace )?(?:aggregate|publication|conversion|function|procedure)',
  'create (?:or replace )?(?:trusted |procedural )*language',
  'alter (?:operator (?:class|family)|publication|(?:procedural )?language|text search|extension)',
  'comment on',
]);

/** ALL includes the system triggers that enforce foreign keys. */
const SWITCHES_TRIGGERS = /^alter table (?:only )?\S+ (?:\. \S+ )?(?:disable|enable) trigger all$/u;

const IGNORABLE = startsWithOneOf([
  'drop',
  'reset',
  // Settings from other versions can be ignored, except the access method, which changes how a table is stored.
  'set (?!default_table_access_method)\\S+',
  'alter database',
  // --clean also drops large objects.
  'select pg_catalog \\. lo_unlink',
  'select \\* from pg_catalog \\. pg_restore_\\w+_stats',
  'comment on (?:extension|database|language|server|foreign data wrapper|access method|cast|large object)',
]);

/** Builds of the same version differ in their support for features such as lz4, ICU and XML. */
export const NOT_SUPPORTED = '0A000';
const MISSING = new Set(['42P01', '42704', '42883', '42703', '3F000', '3D000', '42P02']);
const DUPLICATE = new Set(['42710', '42P04', '42P06']);

export const isLeftOut = ({ head }: Statement): boolean => LEFT_OUT.test(head);

/**
 * Describes a skipped object that the user should know about. Returns null for objects that are irrelevant to a restore
 * test.
 */
export function nameOfLeftOut({ head, words }: Statement): string | null {
  if (head.startsWith('create subscription')) return `subscription ${words[2]?.value ?? ''}`;
  return head.startsWith('create event trigger') ? `event trigger ${words[3]?.value ?? ''}` : null;
}

export const mayHaveAllRights = ({ head }: Statement): boolean =>
  RUNS_NO_CODE.test(head) || SWITCHES_TRIGGERS.test(head);

/** Returns true for "does not exist" errors. */
export const isMissing = ({ code = '' }: DatabaseError): boolean => MISSING.has(code);
/** Returns true for "already exists" errors. */
export const isDuplicate = ({ code = '' }: DatabaseError): boolean => DUPLICATE.has(code);

/**
 * Returns true for errors that the PostgreSQL documentation describes as harmless: dropping a missing object, creating
 * an existing one, or a setting from another version.
 */
export function isIgnorable(fault: DatabaseError, { head, words }: Statement): boolean {
  if (IGNORABLE.test(head)) return true;
  // The compression method does not affect the data.
  if (fault.code === NOT_SUPPORTED && head.startsWith('alter ') && words.at(-2)?.value === 'compression') return true;
  if (head.startsWith('alter ') && isMissing(fault)) {
    return words.some(({ kind, value }) => kind === 'word' && value === 'drop');
  }
  return isDuplicate(fault) && /^create (?:or replace )?(?:trusted |procedural )*(?:language|schema)/u.test(head);
}

/** @param kinds Patterns that match whole words. */
function startsWithOneOf(kinds: readonly string[]): RegExp {
  return new RegExp(`^(?:${kinds.join('|')})(?![\\w$])`, 'u');
}
