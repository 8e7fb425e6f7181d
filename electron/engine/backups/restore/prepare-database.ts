/** Writes the client's input files for a staged database: the dump, the required roles and the expected row counts. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mysqlName, sqlName, sqlText } from '../../../contract/quoting.ts';
import { type CreatedRole, AS_BEFORE } from '../../../contract/run/created-roles.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { STAGED } from '../../databases/core/load-target.ts';
import { engineOf } from '../../databases/registry.ts';
import { type Content, summarizeTables } from '../contents/content.ts';
import { toDisplayName } from '../contents/count-tables.ts';
import { listSome } from '../contents/list-some.ts';
import type { SqlDialect } from '../contents/sql-dialects.ts';
import type { BackupContext } from '../core/context.ts';
import { hashWithProgress } from '../core/hash-with-progress.ts';
import type { OwnedDump } from '../formats/format.ts';
import { countScript } from './count-script.ts';
import type { PreparedInput } from './prepared-input.ts';
import type { Staged, StagedDatabase } from './staged.ts';
import { writeTar } from './write-tar.ts';

/** Describes a dump that was re-exported from a temporary server. */
const WITHOUT_OWNERS: OwnedDump = {
  form: 'sql',
  database: null,
  encoding: null,
  roles: new Map(),
  owners: [],
  mainOwner: null,
};

interface Demands {
  content: Content;
  /** Empty to keep the owners from the backup. */
  owner: string;
  rows?: StageRequest['backup']['rows'];
}

/** The files are written to `context.scratchDir`. */
export async function prepareDatabase(
  staged: Staged & StagedDatabase,
  demands: Demands,
  context: BackupContext,
): Promise<PreparedInput> {
  const { tables, owned = WITHOUT_OWNERS } = staged;
  const { dialect, units } = demands.content;
  const write = (file: string, text: string, encoding?: BufferEncoding): void =>
    writeFileSync(join(context.scratchDir, file), text, encoding);
  const source = join(staged.folder, staged.file);
  const data = join(context.scratchDir, STAGED.data);
  if (owned.form !== 'folder') renameSync(source, data);
  else await writeTar({ top: source, names: null, ownerOf: () => PRIVATE }, data, context.signal);
  const facts = {
    amount: tables.length > 0 ? summarizeTables(tables, units).amount : 'a dump with unknown row counts',
    form: owned.form,
    databases: listSome((owned.databases ?? []).map(toDisplayName)),
  };
  if (dialect === undefined) {
    const lines = (owned.collections ?? []).filter((name) => !/\p{Cc}/u.test(name));
    write(STAGED.collections, lines.map((name) => `${name.replace('.', ' ')}\n`).join(''));
    return { facts, notes: [] };
  }
  const { client } = dialect;
  if (client === undefined)
    return { facts: { ...facts, staged_sha256: await hashWithProgress(data, context) }, notes: [] };
  const least = owned.databases === undefined ? minimumCounts(demands, dialect) : [];
  write(STAGED.counts, countScript(client, tables.length > 0 ? tables : least));
  if (engineOf(client.kind).server?.hasOwners !== true) {
    write(STAGED.roles, definerScript(owned));
    return { facts: { ...facts, owners: demands.owner === '' ? 'present' : 'place' }, notes: [] };
  }
  const owner = Buffer.from(demands.owner).toString('latin1');
  write(STAGED.roles, roleScript(owned, owner), 'latin1');
  const keepsOwners = owned.mainOwner !== null && (owner === '' || owned.roles.has(owner));
  const hasCron = owned.extensions?.has('pg_cron') === true;
  const notes: string[] = [];
  if (owned.mainOwner === null)
    notes.push('The backup does not record owners, so all objects are assigned to the database owner.');
  if (hasCron) notes.push('The dump uses pg_cron. If its jobs do not resume after the restore, restart the server.');
  return {
    facts: {
      ...facts,
      encoding: owned.encoding ?? '',
      timescale: String(owned.extensions?.has('timescaledb') === true),
      cron: String(hasCron),
      main_owner: Buffer.from(owned.mainOwner ?? '', 'latin1').toString(),
      owners: keepsOwners ? 'backup' : 'place',
    },
    notes,
  };
}

const PRIVATE = { uid: 0, gid: 0, mode: 0o700 };

/** Returns minimum row counts for a dump that this laptop could read but not restore. */
function minimumCounts({ rows = [] }: Demands, { tableCount }: SqlDialect) {
  const quoted = (table: string): string => table.split('.').map(sqlName).join('.');
  return [
    { name: 'The database has no tables', rows: 1, query: tableCount },
    ...rows.map(({ table, min }) => ({
      name: table,
      rows: Number(min),
      query: `SELECT count(*) FROM ${quoted(table)}`,
    })),
  ];
}

/**
 * Creating a view on another view fails if that view's definer does not exist. The account names are already quoted.
 */
function definerScript({ roles, databases = [] }: OwnedDump): string {
  const privileges = 'SELECT, INSERT, UPDATE, DELETE, EXECUTE, TRIGGER';
  return [...roles.keys()]
    .flatMap((account) => [
      `CREATE USER IF NOT EXISTS ${account} ACCOUNT LOCK;\n`,
      ...databases.map((name) => `GRANT ${privileges} ON ${mysqlName(name)}.* TO ${account};\n`),
    ])
    .join('');
}

/** Returns the options for creating each missing role. The application's role must be able to log in. */
export function loginsOf({ roles, mainOwner }: OwnedDump, owner = ''): Map<string, string> {
  const application = owner === '' ? mainOwner : owner;
  const names = [...roles.keys(), ...(application === null ? [] : [application])];
  return new Map(names.map((role) => [role, (roles.get(role) ?? '') || (role === application ? 'LOGIN' : 'NOLOGIN')]));
}

/** Existing roles are left unchanged. A non-superuser must be a member of a role to assign objects to it. */
function roleScript(dump: OwnedDump, owner: string): string {
  const { roles, encoding } = dump;
  const blocks = [...loginsOf(dump, owner)].map(([role, login]) => {
    const how = login.includes('PASSWORD')
      ? 'with its original password'
      : login.startsWith('LOGIN')
        ? 'without a password'
        : 'without login';
    const withoutLogin = login === 'LOGIN' ? 'nopassword' : 'nologin';
    const noted = noteCreated(role, (roles.get(role) ?? '') === '' ? withoutLogin : AS_BEFORE);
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

/** Records a created role for `readCreatedRoles`. Captures are size-limited, so a very long list is truncated. */
function noteCreated(role: string, how: CreatedRole['how'] | typeof AS_BEFORE): string {
  const entry = ` ${how}=${Buffer.from(role, 'latin1').toString('hex')}`;
  return `IF length(${NOTED}) < 3000 THEN PERFORM set_config('restore.created', ${NOTED} || '${entry}', false); END IF;`;
}
