/** The stock commands that take the same way as a restore, from the copy through its parts into the target. */
import { posix } from 'node:path';
import type { BackupSource } from '../../../contract/prove.ts';
import { FILES } from '../contents/content.ts';
import { joinSplitFiles } from '../copies/split-file.ts';
import { FORMATS, repositoryOf } from '../formats/formats.ts';
import { fetchCommands } from '../stock/fetch-commands.ts';
import { through, throughLayer } from '../stock/layer-commands.ts';
import {
  copyFolder,
  formatStockCommand,
  type StockCommand,
  type StockInput,
  type StockPlaces,
  writePlain,
} from '../stock/stock-command.ts';
import type { RestoreTarget } from './restore-target.ts';
import { type Level, partOf, plainName, type StagedContent } from './staged.ts';

/** More are cut short. */
const MOST_PATHS = 10;
const SPARE_DATABASE = 'restored';

export interface Journey {
  /** Of the copy. */
  at: string;
  source: BackupSource;
  hasPassphrase: boolean;
  target: RestoreTarget;
  /** The database was there before. */
  isTargetPresent: boolean;
  way: readonly Level[];
  /** Null where the restore did not get that far: then the commands open only the copy itself. */
  content: StagedContent | null;
  /** The caller has its own commands that load a dump. */
  isOnlyOpened?: boolean;
}

export function describeWay(journey: Journey): string[] {
  const { at, source, way, hasPassphrase } = journey;
  const keyFile = source.key_file ?? source.passphrase_file ?? (hasPassphrase ? 'PASSPHRASE_FILE' : null);
  const [copy] = way;
  if (copy === undefined) return [];
  const readsRemotes = repositoryOf(copy.engine)?.readsRemotes === true;
  const fetched = readsRemotes ? { commands: [], file: at } : fetchCommands(at, copy.isFolder, source);
  const { commands } = fetched;
  let { file } = fetched;
  for (const [index, level] of way.entries()) {
    const input = openLayers(level, file, { ...source, keyFile }, commands);
    const { isFolder, name, evidence } = level;
    const folder = `unpacked-${index + 1}`;
    const places = {
      input,
      isFolder,
      folder,
      database: SPARE_DATABASE,
      connection: [],
      copy: name,
      source,
      keyFile,
      evidence,
    };
    const next = way[index + 1];
    commands.push(...(next === undefined ? lastCommands(journey, level, places) : intoFolder(level, places)));
    file = posix.join(folder, next?.name ?? '');
  }
  return commands.map(formatStockCommand);
}

/** @param commands gets what has to run before */
function openLayers(
  { engine, layers, cipher }: Level,
  file: string,
  { keyFile, key_file: privateKey }: BackupSource & Pick<StockPlaces, 'keyFile'>,
  commands: StockCommand[],
): StockInput {
  const format = FORMATS[engine];
  if ('repository' in format) return { file, stages: [] };
  return layers.reduce<StockInput>(
    (input, layer) => {
      if (layer === 'split') {
        const pieces = joinSplitFiles([{ at: file, size: 0, mtimeMs: 0 }])[0]?.split?.pieces.map(({ at }) => at);
        if (pieces === undefined) commands.push({ comment: 'Name all pieces of the split file, in their order.' });
        return { file, stages: [['cat', ...(pieces ?? [file])]] };
      }
      if (layer === format.ownLayer || (layer === 'zip' && format.isArchiveLayer === true)) return input;
      if (layer !== 'gpg' || privateKey === undefined) return throughLayer(input, layer, cipher, keyFile ?? '');
      commands.push({ run: ['gpg', '--import', privateKey] });
      return through(input, ['gpg', '--decrypt']);
    },
    { file, stages: [] },
  );
}

const makeFolder = (path: string): StockCommand => ({ run: ['mkdir', '-p', '-m', '700', path] });

function intoFolder({ engine }: Level, places: StockPlaces): StockCommand[] {
  const commands = FORMATS[engine].stockCommands(places);
  const isUsed = commands.some((command) => formatStockCommand(command).includes(places.folder));
  return isUsed ? [makeFolder(places.folder), ...commands] : commands;
}

function lastCommands(journey: Journey, level: Level, places: StockPlaces): StockCommand[] {
  const { target, content, way } = journey;
  const format = FORMATS[level.engine];
  if (content?.kind === 'database') return databaseCommands(journey, level, places, content);
  if (target.kind !== 'folder') return intoFolder(level, places);
  if (content?.kind === 'files' && content.paths !== null) {
    const folder = posix.join(target.at, partOf(way));
    const more = content.paths.length - MOST_PATHS;
    return [
      ...intoFolder(level, places),
      makeFolder(folder),
      { cwd: places.folder, run: ['cp', '-a', '--parents', '--', ...content.paths.slice(0, MOST_PATHS), folder] },
      ...(more > 0 ? [{ comment: `Copy the ${more} further paths in the same way.` }] : []),
    ];
  }
  if (format.content === FILES || 'repository' in format || (content?.kind === 'plain' && content.file === null))
    return intoFolder(level, { ...places, folder: target.at });
  const file = posix.join(target.at, plainName(level.name));
  if (format.isRestoredFirst === true)
    return [makeFolder(target.at), ...intoFolder(level, { ...places, database: file })];
  const opened = [
    makeFolder(target.at),
    level.isFolder ? copyFolder(places.input.file, file) : writePlain(places.input, file),
  ];
  if (journey.isOnlyOpened === true) return opened;
  return [
    ...opened,
    { comment: 'Blackstart stops here. To load it:' },
    ...intoFolder(level, { ...places, input: { file, stages: [] }, folder: 'restored-data' }),
  ];
}

function databaseCommands(
  { target, isTargetPresent }: Journey,
  level: Level,
  places: StockPlaces,
  { database, table, file, roles }: Extract<StagedContent, { kind: 'database' }>,
): StockCommand[] {
  const format = FORMATS[level.engine];
  const client = format.content.dialect?.client;
  const output = target.kind === 'folder' ? posix.join(target.at, file) : file;
  const start = target.kind === 'folder' ? [makeFolder(target.at)] : [];
  if (client === undefined) {
    const into = target.kind === 'folder' ? output : target.at;
    if (table === null) return intoFolder(level, { ...places, database: into });
    const pipe = [
      ['sqlite3', places.database, `.dump ${JSON.stringify(table)}`],
      ['sqlite3', into],
    ];
    return [...start, ...intoFolder(level, places), { pipe }];
  }
  const exported: StockCommand[] = [
    ...start,
    { comment: 'On a spare server:' },
    ...intoFolder(level, places),
    { run: client.dump(database ?? SPARE_DATABASE, table), stdout: output },
  ];
  if (target.kind !== 'server') return exported;
  const { options, variables } = client.connect(target.address);
  const name = target.address.database;
  const connect = Object.keys(variables).length === 0 ? [] : [{ variables }];
  const create = { run: client.create(options, name) };
  const isNeeded = (command: StockCommand): boolean =>
    !isTargetPresent || formatStockCommand(command) !== formatStockCommand(create);
  if (table !== null || database !== null)
    return [
      ...exported,
      { comment: 'On the real server:' },
      ...connect,
      create,
      client.load(options, name, file),
    ].filter(isNeeded);
  const owners =
    format.loadOriginal?.keepsOwners === true && roles.length > 0 ? client.roles?.create(roles) : undefined;
  const load = format.stockCommands({ ...places, database: name, connection: options });
  return [...connect, ...(owners === undefined ? [] : [{ run: owners }]), ...load].filter(isNeeded);
}
