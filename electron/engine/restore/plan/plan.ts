/** Builds a restore plan as a pure function of the opened backup and the target. */
import { posix } from 'node:path';
import type { StepAction } from '../../../contract/step.ts';
import { planLoad } from '../../databases/plan-load.ts';
import { FILES } from '../../backups/contents/content.ts';
import type { ServerAddress, ServerClient } from '../../backups/contents/server-client.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { directTarget, loadCommands, type Values } from '../../databases/load-commands.ts';
import {
  copyFolder,
  formatStockCommand,
  type StockCommand,
  writePlain,
  type StockDump,
} from '../../backups/commands/stock-command.ts';
import { type OpenedPath, partOf, plainName, type RestoreTarget, type TakenDatabase } from './opened-path.ts';
import { type LastLevel, makeFolder, planOpen, SPARE_DATABASE, unpack } from './plan-open.ts';
import { engineOf } from '../../databases/registry.ts';

/** Paths beyond this limit are only mentioned in a comment. */
const MAX_PATHS = 10;

export interface Plan {
  /**
   * Standard commands equivalent to what Blackstart does internally: download, decrypt, unpack and write a local folder
   * or file.
   */
  open: StockCommand[];
  /** For a server target: the actions to run against it, and how `open` provides their input dump. */
  load?: { actions: StepAction[]; dump: Pick<StockDump, 'input' | 'form'> };
  /** For a dump restored to a folder: the commands that the user can run to load it. */
  next?: StockCommand[];
}

/** @param isPresent whether the target database exists */
export function plan(path: OpenedPath, target: RestoreTarget, isPresent = false): Plan {
  const last = planOpen(path);
  if (last === null) return { open: [] };
  const { open, ...rest } = planLastLevel(last, path, target, isPresent);
  return { open: [...last.commands, ...open], ...rest };
}

/**
 * Formats the plan as POSIX shell lines.
 * @param captured values captured by the actions that ran
 * @param roles roles that were missing on the target, with their options
 */
export function printPlan(
  { open, load, next }: Plan,
  captured?: Values,
  roles?: ReadonlyMap<string, string>,
): string[] {
  return [
    ...open,
    ...(load === undefined ? [] : loadCommands(load.actions, load.dump, captured, roles)),
    ...(next === undefined ? [] : [{ comment: 'Blackstart stops here. To load the dump:' }, ...next]),
  ].map(formatStockCommand);
}

/** Returns the shell lines that extract a whole backup to a folder. */
export const printOpening = (path: Omit<OpenedPath, 'taken'>, folder: string): string[] =>
  printPlan({ open: plan({ ...path, taken: null }, { kind: 'folder', at: folder }).open });

function planLastLevel(last: LastLevel, path: OpenedPath, target: RestoreTarget, isPresent: boolean): Plan {
  const { level, places } = last;
  const { taken } = path;
  if (taken?.kind !== 'database')
    return target.kind === 'folder' ? intoFolder(last, path, target.at) : { open: unpack(level, places) };
  const client = FORMATS[level.engine].content.dialect?.client;
  const file = target.kind === 'folder' ? posix.join(target.at, taken.file) : taken.file;
  const start = target.kind === 'folder' ? [makeFolder(target.at)] : [];
  if (client === undefined)
    return { open: [...start, ...intoSqlite(last, taken, target.kind === 'folder' ? file : target.at)] };
  const exported = [...start, ...throughSpareServer(last, taken, client, file)];
  if (target.kind !== 'server') return { open: exported };
  const { variables } = client.connect(target.address);
  const connect = Object.keys(variables).length === 0 ? [] : [{ variables }];
  const actions = planServerLoad(client, target.address, isPresent);
  const { stockDump } = FORMATS[level.engine];
  const losesOwners = engineOf(client.kind).server?.hasOwners === true && taken.owned === undefined;
  if (stockDump !== undefined && taken.table === null && taken.database === null && !losesOwners) {
    const dump = stockDump(places);
    const caution = dump.caution === undefined || taken.owned !== undefined ? [] : [{ comment: dump.caution }];
    return { open: [...connect, ...caution], load: { actions, dump } };
  }
  return {
    open: [...exported, { comment: 'On the target server:' }, ...connect],
    load: { actions, dump: { form: 'sql', input: { file, stages: [] } } },
  };
}

export function planServerLoad(client: ServerClient, address: ServerAddress, isPresent: boolean): StepAction[] {
  const mode = isPresent ? 'add' : 'create';
  return planLoad(directTarget({ into: client.kind, mode, name: address.database }, client.connect(address).options));
}

function throughSpareServer(
  { level, places }: LastLevel,
  { database, table, owned }: TakenDatabase,
  client: ServerClient,
  file: string,
): StockCommand[] {
  const dump = client.dump(database ?? SPARE_DATABASE, table, { keepsOwners: owned !== undefined });
  return [{ comment: 'On a spare server:' }, ...unpack(level, places), { run: dump, stdout: file }];
}

function intoSqlite({ level, places }: LastLevel, { table }: TakenDatabase, file: string): StockCommand[] {
  if (table === null) return unpack(level, { ...places, database: file });
  const pipe = [
    ['sqlite3', places.database, `.dump ${JSON.stringify(table)}`],
    ['sqlite3', file],
  ];
  return [...unpack(level, places), { pipe }];
}

function intoFolder({ level, places }: LastLevel, { way, taken }: OpenedPath, target: string): Plan {
  const format = FORMATS[level.engine];
  if (taken?.kind === 'files' && taken.paths !== null) {
    const folder = posix.join(target, partOf(way));
    const more = taken.paths.length - MAX_PATHS;
    const copy = ['cp', '-a', '--parents', '--', ...taken.paths.slice(0, MAX_PATHS), folder];
    const rest = more > 0 ? [{ comment: `Copy the remaining ${more} paths the same way.` }] : [];
    return { open: [...unpack(level, places), makeFolder(folder), { cwd: places.folder, run: copy }, ...rest] };
  }
  const isDataFolder = taken?.kind === 'plain' && taken.file === null;
  if (format.content === FILES || 'repository' in format || isDataFolder || places.earlier.length > 0)
    return { open: unpack(level, { ...places, folder: target }) };
  const file = posix.join(target, plainName(level.name));
  if (format.isRestoredFirst === true)
    return { open: [makeFolder(target), ...unpack(level, { ...places, database: file })] };
  return {
    open: [makeFolder(target), level.isFolder ? copyFolder(places.input.file, file) : writePlain(places.input, file)],
    next: unpack(level, { ...places, input: { file, stages: [] }, folder: 'restored-data' }),
  };
}
