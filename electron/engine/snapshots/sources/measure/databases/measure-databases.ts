/** Measures the database servers and database files of a system. Its platform says how to reach them. */
import { posix } from 'node:path';
import type { DatabaseId } from '../../../../../contract/databases.ts';
import type { DatabaseServer, DataItem, Deployment } from '../../../../../contract/snapshot.ts';
import {
  type DatabaseEntry,
  type MeasuredDatabases,
  unmeasuredDatabase,
  withinLimits,
} from '../../../../comparison/databases/measured.ts';
import { wholeServerItem } from '../../../../databases/core/database-reading.ts';
import { parseFileTimes } from '../../../../databases/core/evidence.ts';
import type { DatabaseContent } from '../../../../backups/core/measured-content.ts';
import type { DatabaseFile, KeyedDigest, ServerMeasurement } from '../../../../databases/measuring.ts';
import { engineOf, engineOfServer } from '../../../../databases/registry.ts';
import { isOn } from '../../../../runbooks/system-file/rebuild/data-of-target.ts';
import { locateDirectory } from '../../../store/locate-path.ts';
import type { ProductionHost } from '../../production-host.ts';
import type { HostAnswer } from '../../script/read-script.ts';
import type { MeasureRequest } from '../request.ts';
import { shortDigest } from '../../../../comparison/short-digest.ts';
import { CHECK_INTEGRITY, NO_DATABASE } from './verbs.ts';
import { ROOT_HINT } from '../../../../comparison/root-hint.ts';

export interface DatabaseAccess {
  /** Runs the engine's measuring script next to the server. Returns null if the server is not running. */
  ask(
    server: DatabaseServer,
    engine: DatabaseId,
    databases: readonly string[],
    limits: typeof SERVER_ANSWER,
  ): Promise<HostAnswer | null>;
  /** Returns where a volume or folder really is on this host, or null. */
  pathOf(holder: DataItem): string | null;
}

export interface Obstacle {
  reason: string;
}

/** Reaches servers and files that are not all on one host. */
export interface DatabaseSource {
  ask(...request: Parameters<DatabaseAccess['ask']>): Promise<HostAnswer | Obstacle | null>;
  /** @param path Relative to the volume or folder. */
  findFile(holder: DataItem, path: string): Promise<{ host: ProductionHost; path: string } | Obstacle>;
}

type Request = Pick<MeasureRequest, 'deployment' | 'key' | 'now' | 'integrityMs'>;
type Item = Pick<DataItem, 'id' | 'name' | 'is_whole_server'> & { is_in_files?: true };

interface FileReading {
  host: ProductionHost;
  digest: KeyedDigest;
  budget: { bytes: number };
}

/** All database files together must stay well below what one login may receive. */
const FILE_BYTES = 256 * 1024 ** 2;
const SERVER_ANSWER = { maxBytes: 128 * 1024 ** 2, timeoutMs: 300_000 };

/** A client's error is left out, because it can quote a row or a setting. */
const REASONS = {
  stopped: 'Its server is not running.',
  failed: 'Its server could not be queried. Allow the administrator to log in locally.',
  refused: 'The read-only key cannot measure it. To update the key, run: blackstart system access NAME',
  tooLarge: 'The database files of this system are too many or too large to sample.',
  unreadable: `Its file is not readable. ${ROOT_HINT}`,
};
const NOT_MOUNTED: Obstacle = { reason: 'No service has its volume mounted.' };

export function measureDatabasesWith(
  host: ProductionHost,
  request: Request,
  access: DatabaseAccess,
): Promise<MeasuredDatabases> {
  return measureDatabasesFrom(request, {
    ask: (...asked) => access.ask(...asked),
    async findFile(holder, path) {
      const folder = access.pathOf(holder);
      return folder === null ? NOT_MOUNTED : { host, path: `${folder}/${path}` };
    },
  });
}

export async function measureDatabasesFrom(request: Request, access: DatabaseSource): Promise<MeasuredDatabases> {
  const { deployment, key } = request;
  const digest: KeyedDigest = (value) => shortDigest(key, value);
  const entries: DatabaseEntry[] = [];
  for (const server of deployment.database_servers)
    entries.push(...(await measureServer(server, request, access, digest)));
  const budget = { bytes: FILE_BYTES };
  for (const item of deployment.data) {
    if (item.file === undefined) continue;
    const { engine, holder: holderId, path } = item.file;
    const holder = deployment.data.find(({ id }) => id === holderId);
    const file = holder === undefined ? NOT_MOUNTED : await access.findFile(holder, path);
    const content = 'reason' in file ? file : await measureFile({ host: file.host, digest, budget }, file.path, engine);
    if (content === null) continue;
    if ('reason' in content) entries.push(unmeasuredDatabase(item, content.reason));
    else entries.push({ ...content, kind: 'database', item: item.id, name: item.name, engine, at: request.now });
  }
  return entries.map(withinLimits);
}

/** A server that only a copy of its files can restore has no data item of its own, but must still come back with its data. */
function itemsOf(server: DatabaseServer, deployment: Deployment): Item[] {
  const items = deployment.data.filter((item) => item.file === undefined && isOn(item, server.id));
  if (items.length > 0 || server.persistence === 'none' || server.load_obstacle === 'replica') return items;
  const holder = locateDirectory(deployment, server).stored?.holder;
  return holder === undefined ? [] : [{ ...wholeServerItem(server.id), id: holder.id, is_in_files: true }];
}

async function measureServer(
  server: DatabaseServer,
  { deployment, integrityMs }: Request,
  access: DatabaseSource,
  digest: KeyedDigest,
): Promise<DatabaseEntry[]> {
  const { id: engine, measuring } = engineOfServer(server);
  // A standby has what its primary has, and that is measured there.
  if (measuring.kind !== 'server' || server.standby_of !== undefined) return [];
  const items = itemsOf(server, deployment);
  const unmeasured = (reason: string): DatabaseEntry[] => items.map((item) => unmeasuredDatabase(item, reason));
  const names = items.filter(({ is_whole_server }) => is_whole_server !== true).map(({ name }) => name);
  const answer = await access.ask(server, engine, names, SERVER_ANSWER);
  if (answer === null) return unmeasured(REASONS.stopped);
  if ('reason' in answer) return unmeasured(answer.reason);
  const measured = answer.status === 0 ? measuring.parse(answer.stdout.toString(), digest) : null;
  if (measured === null) return unmeasured(answer.isRefused ? REASONS.refused : REASONS.failed);
  const { at, accounts, settings } = measured;
  const databases = items.flatMap((item): DatabaseEntry[] => {
    const content = item.is_whole_server === true ? wholeServer(measured) : measured.databases.get(item.name);
    if (content === undefined && measured.isPartial !== true) return [];
    if (content == null) return [unmeasuredDatabase(item, REASONS.failed)];
    return [
      { ...content, kind: 'database', item: item.id, name: item.name, engine, at, is_in_files: item.is_in_files },
    ];
  });
  const checked = integrityMs === undefined ? {} : { integrity: await checkIntegrity(server, access, integrityMs) };
  return [
    ...databases,
    { kind: 'server', item: `server:${server.id}`, name: server.id, engine, accounts, settings, ...checked },
  ];
}

async function checkIntegrity(server: DatabaseServer, access: DatabaseSource, timeoutMs: number) {
  const answer = await access.ask(server, engineOfServer(server).id, [CHECK_INTEGRITY], {
    ...SERVER_ANSWER,
    timeoutMs,
  });
  const lines = answer === null || 'reason' in answer ? [] : answer.stdout.toString().trim().split('\n');
  return {
    intact: lines.filter((line) => line === 'ok').length,
    corrupt: [...new Set(lines.flatMap((line) => /^corrupt (.+)/u.exec(line)?.[1] ?? []))],
    is_complete: lines.at(-1) === 'done',
  };
}

function wholeServer({ databases }: ServerMeasurement): DatabaseContent {
  const tables = [...databases].flatMap(([database, content]) =>
    (content?.tables ?? []).map((table) => ({ ...table, name: `${database}.${table.name}` })),
  );
  return databases.get('') ?? { tables, objects: [] };
}

/** Returns null if the file does not exist. */
async function measureFile(
  { host, digest, budget }: FileReading,
  path: string,
  engine: DatabaseId,
): Promise<DatabaseContent | Obstacle | null> {
  const { measuring, file: { companions = [] } = {} } = engineOf(engine);
  const answers = await Promise.all(['', ...companions].map((suffix) => host.ask('database_stat', [path, suffix])));
  if (answers[0]?.status === NO_DATABASE || measuring.kind !== 'file') return null;
  // Without its log, the database would seem to have fewer rows.
  const failed = answers.find(({ status }) => status !== 0 && status !== NO_DATABASE);
  if (failed !== undefined) return { reason: failed.isRefused ? REASONS.refused : REASONS.unreadable };
  const file: DatabaseFile = {
    async stat(suffix) {
      const { stdout } = await host.ask('database_stat', [path, suffix]);
      return parseFileTimes(stdout.toString()).get('.') ?? null;
    },
    async createdAt(suffix) {
      const { stdout } = await host.ask('file_times', [posix.dirname(path), `./${posix.basename(path)}${suffix}`]);
      return Number.parseFloat(stdout.toString()) * 1000 || undefined;
    },
    async read(suffix, blockBytes, blocks) {
      if (budget.bytes <= 0) return Buffer.of();
      const { stdout } = await host.ask('database_blocks', [path, suffix, String(blockBytes), ...blocks.map(String)]);
      budget.bytes -= stdout.length;
      return stdout;
    },
  };
  const content = await measuring.measure(file, digest);
  return budget.bytes > 0 ? content : { reason: REASONS.tooLarge };
}
