/** A staged database becomes the files that its client reads: the dump, the roles that it needs, and the counts that must come out. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sqlName, sqlText } from '../../../../contract/quoting.ts';
import type { CreatedRole } from '../../../../contract/run/created-roles.ts';
import type { StageOrder } from '../../../../contract/stage-order.ts';
import { hashWithProgress } from '../../core/hash-with-progress.ts';
import type { BackupContext } from '../../core/context.ts';
import { summarizeTables } from '../../contents/content.ts';
import type { SqlDialect } from '../../contents/sql-dialects.ts';
import type { OwnedDump } from '../../formats/format.ts';
import { countScript } from '../count-script.ts';
import type { Staged, StagedDatabase } from '../staged.ts';
import { DATA_FILE, type PreparedInput } from './prepared-input.ts';

/** What a scratch server has written again. */
const WITHOUT_OWNERS: OwnedDump = { form: 'sql', database: null, encoding: null, roles: new Map(), mainOwner: null };

export async function prepareDatabase(
  staged: Staged & StagedDatabase,
  { order, dialect }: { order: StageOrder; dialect: SqlDialect },
  context: BackupContext,
): Promise<PreparedInput> {
  const into = context.scratchDir;
  const data = join(into, DATA_FILE);
  renameSync(join(staged.folder, staged.file), data);
  const { tables, owned = WITHOUT_OWNERS } = staged;
  const isCounted = tables.length > 0;
  const amount = isCounted
    ? summarizeTables(tables, { group: 'table', item: 'row' }).amount
    : 'a dump that was not counted';
  if (dialect.client === undefined)
    return { facts: { amount, staged_sha256: await hashWithProgress(data, context) }, notes: [] };
  writeFileSync(
    join(into, 'counts.sql'),
    countScript(dialect.client, isCounted ? tables : leastCounts(order, dialect)),
  );
  if (order.into === 'mysql') return { facts: { amount, owners: order.owner === '' ? 'present' : 'place' }, notes: [] };
  const owner = Buffer.from(order.owner).toString('latin1');
  writeFileSync(join(into, 'roles.sql'), roleScript(owned, owner), 'latin1');
  const keepsOwners = owned.mainOwner !== null && (owner === '' || owned.roles.has(owner));
  return {
    facts: {
      amount,
      form: owned.form,
      encoding: owned.encoding ?? '',
      main_owner: Buffer.from(owned.mainOwner ?? '', 'latin1').toString(),
      owners: keepsOwners ? 'backup' : 'place',
    },
    notes:
      owned.mainOwner === null ? ['The backup names no owners, so the owner of the database gets everything.'] : [],
  };
}

/** Of a dump that this laptop could read, but not restore. */
function leastCounts({ backup: { rows = [] } }: StageOrder, { tableCount }: SqlDialect) {
  const quoted = (table: string): string => table.split('.').map(sqlName).join('.');
  return [
    { name: 'The database has no table', rows: 1, query: tableCount },
    ...rows.map(({ table, min }) => ({
      name: table,
      rows: Number(min),
      query: `SELECT count(*) FROM ${quoted(table)}`,
    })),
  ];
}

/** Roles that exist stay as they are. An administrator who is no superuser must be a member of a role to give it anything. */
function roleScript({ roles, encoding, mainOwner }: OwnedDump, owner: string): string {
  const application = owner === '' ? mainOwner : owner;
  const names = new Set([...roles.keys(), ...(application === null ? [] : [application])]);
  const blocks = [...names].map((role) => {
    const login = (roles.get(role) ?? '') || (role === application ? 'LOGIN' : 'NOLOGIN');
    const how = login.includes('PASSWORD')
      ? 'with its old password'
      : login === 'LOGIN'
        ? 'without a password'
        : 'without login';
    // A role whose attributes the dump has is as it was before.
    const noted = (roles.get(role) ?? '') === '' ? noteCreated(role, login === 'LOGIN' ? 'nopassword' : 'nologin') : '';
    return `BEGIN IF to_regrole(${sqlText(sqlName(role))}) IS NULL THEN CREATE ROLE ${sqlName(role)} ${login}; ${noted}
      IF current_setting('is_superuser') = 'off' THEN GRANT ${sqlName(role)} TO CURRENT_USER; END IF;
      RAISE NOTICE 'The role % was created ${how}.', ${sqlText(role)}; END IF; END`;
  });
  const settings = [`SET client_encoding = ${sqlText(encoding ?? 'UTF8')};`, 'SET client_min_messages = notice;'];
  return [...settings, ...blocks.map((block) => `DO ${sqlText(block)};`), `SELECT 'Created:' || ${NOTED};`, ''].join(
    '\n',
  );
}

const NOTED = "coalesce(current_setting('restore.created', true), '')";

/** For `readCreatedRoles`. A capture has a limit, so of very many roles only the first are noted. */
function noteCreated(role: string, how: CreatedRole['how']): string {
  const entry = ` ${how}=${Buffer.from(role, 'latin1').toString('hex')}`;
  return `IF length(${NOTED}) < 3000 THEN PERFORM set_config('restore.created', ${NOTED} || '${entry}', false); END IF;`;
}
