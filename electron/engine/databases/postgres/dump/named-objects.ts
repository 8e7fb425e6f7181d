/** Extracts the roles and tablespaces that a statement references, because the restore must create them first. */
import { sqlName } from '../../../../contract/quoting.ts';
import type { SqlToken } from './sql-words.ts';

/** Keywords that can appear instead of a role name, and roles that exist on every server. */
const NO_ROLES = new Set([
  'public',
  'current_user',
  'session_user',
  'current_role',
  'default',
  'none',
  'group',
  'postgres',
]);

/** Returns the roles that the statement requires, as written in the statement. */
export function rolesNamedBy(head: string, words: readonly SqlToken[]): string[] {
  const found: SqlToken[] = [];
  if (/^(?:create|alter|drop|comment on) (?:role|user|group) (?!mapping )/u.test(head))
    found.push(...listFrom(words, words[0]?.value === 'comment' ? 3 : 2).slice(0, 1));
  if (/^(?:create|alter|drop) user mapping/u.test(head)) found.push(...listAfter(words, ['for']));
  if (/^(?:grant|revoke) /u.test(head))
    found.push(...listAfter(words, [head.startsWith('grant') ? 'to' : 'from'], 'last'));
  if (/^(?:create|alter) policy /u.test(head)) found.push(...listAfter(words, ['to']));
  if (head.startsWith('alter default privileges'))
    found.push(...listAfter(words, ['role', 'user']), ...listAfter(words, ['to', 'from'], 'last'));
  if (/^set (?:session |local )?(?:role|session authorization) /u.test(head))
    found.push(...listAfter(words, ['role', 'authorization']));
  if (/^create schema /u.test(head)) found.push(...listAfter(words, ['authorization']));
  if (isOwnerChange(words)) found.push(...listAfter(words, ['to'], 'last'));
  return [...new Set(found.map(asRole))].filter(
    (role) => !NO_ROLES.has(role.toLowerCase()) && !/^"?pg_/u.test(role) && role !== '"postgres"',
  );
}

/** Matches `ALTER … OWNER TO role`. */
export function isOwnerChange(words: readonly SqlToken[]): boolean {
  return words[0]?.value === 'alter' && words.at(-3)?.value === 'owner' && words.at(-2)?.value === 'to';
}

/** Returns the tablespaces in a clause or setting. An empty name means the database default. */
export function tablespacesNamedBy(words: readonly SqlToken[]): string[] {
  return words.flatMap((word, place) => {
    if (word.kind !== 'word' || (word.value !== 'tablespace' && word.value !== 'default_tablespace')) return [];
    const next = words[place + 1];
    const named = next?.value === '=' || next?.value === 'to' ? words[place + 2] : next;
    return named === undefined ||
      named.kind === 'sign' ||
      named.value === '' ||
      named.value === 'pg_default' ||
      named.value === 'default'
      ? []
      : [asRole(named)];
  });
}

/** Returns the list of names after the first (or last) unquoted occurrence of one of the `after` keywords. */
function listAfter(
  words: readonly SqlToken[],
  after: readonly string[],
  which: 'first' | 'last' = 'first',
): SqlToken[] {
  const fits = (word: SqlToken): boolean => word.kind === 'word' && after.includes(word.value);
  const place = which === 'first' ? words.findIndex(fits) : words.findLastIndex(fits);
  return place < 0 ? [] : listFrom(words, place + 1);
}

function listFrom(words: readonly SqlToken[], from: number): SqlToken[] {
  const found: SqlToken[] = [];
  for (let place = from; place < words.length; place += 2) {
    let word = words[place];
    if (word?.value === 'group' && word.kind === 'word') word = words[(place += 1)];
    if (word === undefined || word.kind === 'sign') break;
    found.push(word);
    if (words[place + 1]?.value !== ',') break;
  }
  return found;
}

/** `SET SESSION AUTHORIZATION 'name'` gives the role as a string literal. */
function asRole({ kind, raw, value }: SqlToken): string {
  return kind === 'text' ? sqlName(value) : raw;
}

/** @param words Tokens of a CREATE EXTENSION statement. */
export function extensionCreatedBy(words: readonly SqlToken[]): SqlToken | undefined {
  return words.slice(2).find(({ value }) => !['if', 'not', 'exists'].includes(value));
}
