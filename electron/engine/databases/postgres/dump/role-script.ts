/** Creates the roles that a dump refers to. */
import { sqlName, sqlText } from '../../../../contract/quoting.ts';
import { AS_BEFORE } from '../../../../contract/run/created-roles.ts';
import type { OwnedDump } from '../../../backups/formats/dump-pass.ts';

const NOTED = "coalesce(current_setting('restore.created', true), '')";

/** Returns the options for creating each missing role. The application's role must be able to log in. */
export function loginsOf({ roles, mainOwner }: OwnedDump, owner = ''): Map<string, string> {
  const application = owner === '' ? mainOwner : owner;
  const names = [...roles.keys(), ...(application === null ? [] : [application])];
  return new Map(names.map((role) => [role, (roles.get(role) ?? '') || (role === application ? 'LOGIN' : 'NOLOGIN')]));
}

/** An existing role is left unchanged. A non-superuser must be a member of a role to assign objects to it. */
export function createRole(role: string, login: string, afterwards = ''): string {
  const block = `BEGIN IF to_regrole(${sqlText(sqlName(role))}) IS NULL THEN CREATE ROLE ${sqlName(role)} ${login};
    IF current_setting('is_superuser') = 'off' THEN GRANT ${sqlName(role)} TO CURRENT_USER; END IF;
    ${afterwards} END IF; END`;
  return `DO ${sqlText(block)};`;
}

/** Returns the entry that `readCreatedRoles` reads. */
export function createdEntry({ roles }: OwnedDump, role: string, login: string): string {
  const withoutLogin = login === 'LOGIN' ? 'nopassword' : 'nologin';
  const how = (roles.get(role) ?? '') === '' ? withoutLogin : AS_BEFORE;
  return ` ${how}=${Buffer.from(role, 'latin1').toString('hex')}`;
}

export function roleScript(dump: OwnedDump, owner: string, updates = ''): string {
  const blocks = [...loginsOf(dump, owner)].map(([role, login]) => {
    const withoutPassword = login.startsWith('LOGIN') ? 'without a password' : 'without login';
    const how = login.includes('PASSWORD') ? 'with its original password' : withoutPassword;
    // Captures are size-limited, so a very long list is truncated.
    const note = `IF length(${NOTED}) < 3000 THEN PERFORM set_config('restore.created', ${NOTED} || '${createdEntry(dump, role, login)}', false); END IF;`;
    return createRole(role, login, `${note} RAISE NOTICE 'The role % was created ${how}.', ${sqlText(role)};`);
  });
  const settings = [`SET client_encoding = ${sqlText(dump.encoding ?? 'UTF8')};`, 'SET client_min_messages = notice;'];
  return [...settings, ...(updates === '' ? [] : [updates]), ...blocks, `SELECT 'Created:' || ${NOTED};`, ''].join(
    '\n',
  );
}
