/** Writes the scripts of a failback, and reads their answers. A script may contain the replication password. */
import { isIP } from 'node:net';
import { z } from 'zod';
import { scriptFile } from '../../base/shell/script-file.ts';
import { SESSION, UNLOGGED_TABLES } from './sql.ts';
import { formatService, formatStandbyScript, parseConninfo, type StandbyServer } from './standby.ts';

const STEPS = scriptFile(new URL('./failback.sh', import.meta.url));

/** The old primary has this slot on the promoted server, if that one had a slot as a standby. */
export const FAILBACK_SLOT = 'blackstart_failback';

/** The functions of failback.sh. */
export type FailbackStep =
  | 'read_role'
  | 'read_replication'
  | 'read_address'
  | 'try_replication'
  | 'seed'
  | 'query_databases'
  | 'write_checkpoint'
  | 'await_checkpoint'
  | 'create_slot'
  | 'fence'
  | 'read_last_checkpoint'
  | 'unfence'
  | 'promote'
  | 'follow'
  | 'finish_primary';

/** How the promoted server used to stream from the old primary. */
export const Replication = z.object({ conninfo: z.string(), slot: z.string() });
export type Replication = z.infer<typeof Replication>;

const TABLE_NAME = "to_json(format('%s in %s', oid::regclass, current_database()))";

/** The queries for `query_databases` that name unlogged tables. A standby cannot tell which of them have rows. */
export const UNLOGGED_QUERIES = {
  all: `${SESSION} SET search_path = pg_catalog; SELECT ${TABLE_NAME} FROM ${UNLOGGED_TABLES};`,
  withRows: `${SESSION} SET search_path = pg_catalog;
    SELECT format('SELECT %L FROM ONLY %s LIMIT 1', ${TABLE_NAME}, oid::regclass) FROM ${UNLOGGED_TABLES} \\gexec`,
};

interface Endpoint {
  address: string;
  port: number;
}

export const formatFailbackStep = (server: StandbyServer, step: FailbackStep, variables: Record<string, string>) =>
  formatStandbyScript(server, variables, `${STEPS}\n${step}`);

export const readAnswer = (output: string): string => /^blackstart-answer (.*)$/mu.exec(output)?.[1] ?? '';

const quoteOption = (value: string): string =>
  /^[\w./:@-]+$/u.test(value) ? value : `'${value.replace(/['\\]/gu, '\\$&')}'`;

const quoteSetting = (value: string): string => `'${value.replace(/['\\]/gu, '$&$&')}'`;

function toVariables(options: ReadonlyMap<string, string>, slot: string): Record<string, string> {
  const conninfo = [...options].map(([key, value]) => `${key}=${quoteOption(value)}`).join(' ');
  const settings = [`primary_conninfo = ${quoteSetting(conninfo)}`, `primary_slot_name = ${quoteSetting(slot)}`];
  return { service: formatService(options), slot, primary_settings: settings.join('\n') };
}

/** The old primary uses its standby's login, but not its name, by which a primary selects a synchronous standby. */
export function followPromoted({ conninfo, slot }: Replication, { address, port }: Endpoint): Record<string, string> {
  const options = parseConninfo(conninfo);
  options.delete('application_name');
  options.delete('hostaddr');
  options.set('host', address);
  options.set('port', String(port));
  return toVariables(options, slot === '' ? '' : FAILBACK_SLOT);
}

/** A name may still resolve to the promoted server. It stays beside the address, for `.pgpass` and the certificate. */
export function followOldPrimary({ conninfo, slot }: Replication, { address, port }: Endpoint): Record<string, string> {
  const options = parseConninfo(conninfo);
  const [host = ''] = (options.get('host') ?? '').split(',');
  const isName = host !== '' && isIP(host) === 0;
  options.delete('hostaddr');
  options.set('host', isName ? host : address);
  if (isName) options.set('hostaddr', address);
  options.set('port', String(port));
  return toVariables(options, slot);
}
