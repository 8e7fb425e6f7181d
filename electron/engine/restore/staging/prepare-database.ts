/** Writes the client's input files for a staged database: the dump, the required roles and the expected row counts. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mysqlName, sqlName } from '../../../contract/quoting.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { STAGED, ALL_COUNTED } from '../../databases/core/load-target.ts';
import { engineOf } from '../../databases/registry.ts';
import { type Content, summarizeTables } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { hashWithProgress } from '../../backups/core/hash-with-progress.ts';
import { type OwnedDump, WITHOUT_OWNERS } from '../../backups/formats/dump-pass.ts';
import { writeSelectedOplog } from '../../databases/mongodb/dump/oplog.ts';
import { createdEntry, roleScript } from '../../databases/postgres/dump/role-script.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { ServerClient } from '../../backups/contents/server-client.ts';
import type { PreparedInput } from './prepared-input.ts';
import type { DumpDelivery, Staged, StagedDatabase } from './staged.ts';
import { writeTar } from '../../backups/transfer/write-tar.ts';

/** Captures are size-limited. */
const MAX_NOTED_ROLES = 25;

interface Demands extends Pick<DumpDelivery, 'updateLogins'> {
  content: Content;
  /** Empty to keep the owners from the backup. */
  owner: string;
  /** The database whose oplog entries are replayed. Defaults to all. */
  database?: string;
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
  const source = join(staged.folder, staged.file);
  const data = join(context.scratchDir, STAGED.data);
  if (owned.form === 'folder') await writeTar(source, data, context.signal);
  else if (staged.sent === undefined) renameSync(source, data);
  const { facts: early, notes } = prepareLoad(owned, demands.content, { ...demands, folder: context.scratchDir });
  const amount = tables.length > 0 ? summarizeTables(tables, units).amount : 'a dump with unknown row counts';
  const late = (staged.sent?.lateRoles ?? []).map((role) => createdEntry(owned, role, 'NOLOGIN'));
  const facts = { ...early, amount, late_roles: late.slice(0, MAX_NOTED_ROLES).join('') };
  if (owned.collections !== undefined)
    notes.push(
      ...(await writeSelectedOplog(
        owned.oplog,
        join(context.scratchDir, STAGED.oplog),
        demands.database ?? '',
        context,
      )),
    );
  if (dialect === undefined) return { facts, notes };
  if (dialect.client === undefined)
    return { facts: { ...facts, staged_sha256: await hashWithProgress(data, context) }, notes };
  const least = owned.databases === undefined ? minimumCounts(demands, dialect) : [];
  const counts = countScript(dialect.client, tables.length > 0 ? tables : least);
  writeFileSync(join(context.scratchDir, STAGED.counts), counts);
  return { facts, notes };
}

/** Writes the files and returns the facts that the actions before the load need. */
export function prepareLoad(
  owned: OwnedDump,
  { dialect }: Content,
  demands: Pick<DumpDelivery, 'folder' | 'owner' | 'updateLogins'>,
): PreparedInput {
  const write = (file: string, text: string, encoding?: BufferEncoding): void =>
    writeFileSync(join(demands.folder, file), text, encoding);
  const facts = { form: owned.form, databases: listSome((owned.databases ?? []).map(toDisplayName)) };
  if (dialect === undefined) {
    const lines = (owned.collections ?? []).filter((name) => !/\p{Cc}/u.test(name));
    write(STAGED.collections, lines.map((name) => `${name.replace('.', ' ')}\n`).join(''));
    return { facts, notes: [] };
  }
  const { client } = dialect;
  if (client === undefined) return { facts, notes: [] };
  if (engineOf(client.kind).server?.hasOwners !== true) {
    write(STAGED.roles, definerScript(owned));
    return { facts: { ...facts, owners: demands.owner === '' ? 'present' : 'place' }, notes: [] };
  }
  const owner = Buffer.from(demands.owner).toString('latin1');
  write(STAGED.roles, roleScript(owned, owner, owned.logins && demands.updateLogins?.(owned.logins)), 'latin1');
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

/**
 * Generates SQL that compares a loaded database with its backup. It prints one line per table that has too few rows,
 * followed by an end marker.
 * @param tables a table with a `part` is counted in the database of that name
 */
function countScript(
  client: ServerClient,
  tables: readonly Pick<CountedTable, 'name' | 'rows' | 'query' | 'part'>[],
): string {
  const lines = [...Map.groupBy(tables, ({ part }) => part)].flatMap(([database, own]) => [
    ...(database === undefined ? [] : [client.useDatabase(database)]),
    client.beforeCounting,
    ...own.map(({ name, rows, query }) => {
      const label = `${database === undefined ? '' : `${database}.`}${name}`.replace(/['\\\p{Cc}]/gu, '_');
      return `SELECT '${label}' FROM (SELECT 1) one WHERE (${query}) < ${rows};`;
    }),
  ]);
  return [...lines, `SELECT '${ALL_COUNTED}';`, ''].join('\n');
}
