/** Measures a Redis or Valkey server. Keys that expire are left out, because no backup keeps them for long. */
import { scriptFile } from '../../base/shell/script-file.ts';
import { decilesOf, endOfSecond, marksOf, sharesByTime } from '../core/evidence.ts';
import { exactly, type MeasuredTable } from '../../backups/core/measured-content.ts';
import type { KeyedDigest, ServerMeasurement, ServerMeasuring } from '../measuring.ts';
import { REDIS_LOGIN } from './connect.ts';

/** Each call of these commands can remove a key. */
const REMOVALS = /^cmdstat_(?:\w*del|unlink|\w*pop\w*|\w*move|[lsz]rem\w*):calls=(\d+)/gmu;
/** The clock of idle times is updated ten times a second. */
const CLOCK_LAG_MS = 100;

function parse(output: string, digest: KeyedDigest): ServerMeasurement | null {
  const seconds = /^now:(\d+)$/mu.exec(output)?.[1];
  if (seconds === undefined || !output.startsWith('# Keyspace')) return null;
  const sampled = Map.groupBy(output.matchAll(/^key:(db\d+) (\w+) (\d+)$/gmu), ([, keyspace]) => keyspace);
  const removals = [...output.matchAll(REMOVALS)].reduce((sum, [, calls]) => sum + Number(calls), 0);
  const keyspaces = [...output.matchAll(/^(db\d+):keys=(\d+),expires=(\d+)/gmu)];
  const tables = keyspaces.map(([, name = '', all, expiring]): MeasuredTable => {
    const rows = Number(all) - Number(expiring);
    const keys = sampled.get(name) ?? [];
    const lastUses = keys.map(([, , , idle]) => endOfSecond(Number(seconds) - Number(idle)) + CLOCK_LAG_MS);
    const hashes = keys.map(([, , hash = '']) => Number.parseInt(hash, 16));
    const existed = sharesByTime(decilesOf(lastUses), keys.length < rows);
    return { name, rows: exactly(rows), existed, marks: marksOf(hashes, digest), deleted: { rows: removals } };
  });
  const settings = [...output.matchAll(/^setting:([^=]+)=(.*)$/gmu)];
  const microseconds = /^server_time_usec:(\d+)/mu.exec(output)?.[1];
  return {
    at: microseconds === undefined ? endOfSecond(Number(seconds)) : Math.ceil(Number(microseconds) / 1000),
    databases: new Map([['', { tables, objects: [], deleted: removals }]]),
    accounts: [...(output.match(/(?<=^account:).+/gmu) ?? [])],
    settings: settings.map(([, name = '', value = '']) => ({ name, value, is_digest: false, is_persisted: false })),
  };
}

export const REDIS_MEASURING: ServerMeasuring = {
  kind: 'server',
  searchScript: [REDIS_LOGIN, scriptFile(new URL('./search.sh', import.meta.url))].join('\n'),
  units: { group: 'keyspace', item: 'persistent key' },
  hasImplicitTables: true,
  script: [REDIS_LOGIN, scriptFile(new URL('./measure.sh', import.meta.url))].join('\n'),
  parse,
  countExpiring: async (query, keyspace) => Number(await query(`expiring ${keyspace}`)),
  isRestored: () => true,
};
