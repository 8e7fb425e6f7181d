/** Reads where a streaming standby gets its data, and seeds a new one from there. */
import { z } from 'zod';
import { ADDRESSING } from '../../../contract/databases.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { decodePercent } from '../../base/platform/attempt.ts';
import { formatAssignments } from '../../base/shell/assignments.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DatabaseReading } from '../core/database-reading.ts';
import type { PackagedServer } from '../server-engine.ts';

const FUNCTIONS = scriptFile(new URL('./standby.sh', import.meta.url));
const SEED = scriptFile(new URL('./seed-standby.sh', import.meta.url));
const PAIR = /(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s\\]|\\.)*))/gsu;

/** The first two are null before version 12, which has them in a file of its own. */
export const StandbySettings = z.object({
  conninfo: z.string().nullable(),
  slot: z.string().nullable(),
  /** postgresql.auto.conf, in Base64. */
  auto_conf: z.string().nullable(),
});
type StandbySettings = z.infer<typeof StandbySettings>;

function parseUri(url: URL): Map<string, string> {
  const parts = {
    host: url.hostname.replace(/^\[|\]$/gu, ''),
    port: url.port,
    user: url.username,
    password: url.password,
  };
  const given = Object.entries(parts).filter(([, value]) => value !== '');
  const decoded = given.map(([key, value]) => [key, decodePercent(value)] as const);
  return new Map([...decoded, ...url.searchParams]);
}

export function parseConninfo(conninfo: string): Map<string, string> {
  const url = /^postgres(?:ql)?:\/\//u.test(conninfo) ? URL.parse(conninfo) : null;
  if (url !== null) return parseUri(url);
  const pairs = [...conninfo.matchAll(PAIR)];
  return new Map(pairs.map(([, key = '', quoted, plain = '']) => [key, (quoted ?? plain).replace(/\\(.)/gsu, '$1')]));
}

/** Returns undefined for a standby that only reads an archive. */
export function describeStandby(settings: StandbySettings): DatabaseReading['standby'] {
  const options = parseConninfo(settings.conninfo ?? '');
  const [host = ''] = (options.get('hostaddr') || (options.get('host') ?? '')).split(',');
  const port = Number.parseInt(options.get('port') ?? '', 10) || (ADDRESSING.postgres.port ?? 0);
  if (settings.conninfo === null || settings.conninfo === '') return undefined;
  // A socket leads to a primary on the same server.
  const primary = { host: host === '' || host.startsWith('/') ? 'localhost' : host.toLowerCase(), port };
  return { primary, settings: JSON.stringify(settings) };
}

export type StandbyServer = Pick<DatabaseServer, 'id' | 'data_directory' | 'version' | 'port'>;

/** Returns the content of a service file with these connection options. */
export function formatService(options: ReadonlyMap<string, string>): string {
  const lines = [...options].map((pair) => pair.join('='));
  return ['[primary]', ...lines.filter((line) => !line.includes('\n'))].join('\n');
}

/** Returns a script that can call the functions of standby.sh. */
export function formatStandbyScript(server: StandbyServer, variables: Record<string, string>, script: string): string {
  const assignments = formatAssignments({
    unit: server.id,
    folder: server.data_directory ?? '',
    major: String(Number.parseInt(server.version ?? '', 10)),
    port: String(server.port),
    ...variables,
  });
  return [...assignments, FUNCTIONS, script].join('\n');
}

export const seedStandby: NonNullable<PackagedServer['seedStandby']> = (server, stored, adapt) => {
  const { conninfo, slot, auto_conf: autoConf } = StandbySettings.parse(JSON.parse(stored));
  const variables = {
    slot: slot ?? '',
    service: formatService(parseConninfo(adapt(conninfo ?? ''))),
    auto_conf: adapt(Buffer.from(autoConf ?? '', 'base64').toString()),
  };
  return formatStandbyScript(server, variables, SEED);
};
