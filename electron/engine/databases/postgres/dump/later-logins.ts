/** Compares the logins in the dump of a cluster with those that an older snapshot has created. No side effects. */
import { sqlName } from '../../../../contract/quoting.ts';
import type { LaterLogins } from '../../../backups/formats/dump-pass.ts';
import { createRole } from './role-script.ts';

/**
 * @param logins `OwnedDump.logins`. A dump's bytes are read as Latin-1.
 * @param hashes The snapshot's password hashes, by role.
 * @param administrator The restore logs in with this role, so it keeps its password.
 */
export function findLaterLogins(
  logins: ReadonlyMap<string, string>,
  hashes: Readonly<Record<string, string>>,
  administrator: string,
): LaterLogins {
  const known = new Map(Object.entries(hashes).map(([role, hash]) => [Buffer.from(role).toString('latin1'), hash]));
  const isChanged = ([role, options]: [string, string]): boolean =>
    options.includes('PASSWORD') && !options.includes(`'${known.get(role) ?? ''}'`);
  const changed = [...logins].filter(([role]) => role !== administrator).filter(isChanged);
  const gone = [...known.keys()].filter((role) => role !== administrator && !logins.has(role));
  const statements = [
    ...changed.map(([role, options]) => `${createRole(role, options)}\nALTER ROLE ${sqlName(role)} ${options};`),
    ...gone.map((role) => `ALTER ROLE ${sqlName(role)} PASSWORD NULL;`),
  ];
  const roles = [...changed.map(([role]) => role), ...gone].map((role) => Buffer.from(role, 'latin1').toString());
  return { roles, sql: statements.join('\n') };
}
