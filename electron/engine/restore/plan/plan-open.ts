/**
 * Plans the standard commands that download a backup and unpack it level by level, down to the content of the last
 * level.
 */
import { posix } from 'node:path';
import type { BackupSource } from '../../../contract/restore-test.ts';
import { joinSplitFiles } from '../../detection/restore-points/split-file.ts';
import { FORMATS, repositoryOf } from '../../detection/formats/registry.ts';
import { fetchCommands } from '../../backups/commands/fetch-commands.ts';
import { through, throughLayer } from '../../backups/commands/layer-commands.ts';
import {
  formatStockCommand,
  type StockCommand,
  type PrintedInput,
  type StockCommandInputs,
} from '../../backups/commands/stock-command.ts';
import type { Level, OpenedPath } from './opened-path.ts';

export const SPARE_DATABASE = 'restored';

export interface LastLevel {
  /** Commands that must run first. */
  commands: StockCommand[];
  level: Level;
  places: StockCommandInputs;
}

/** Returns null for an empty path. */
export function planOpen({ at, source: given, way, hasPassphrase }: OpenedPath): LastLevel | null {
  // The endpoint may have come from the environment, which not every tool reads.
  const source = { ...given, endpoint: given.endpoint ?? way[0]?.evidence.endpoint ?? undefined };
  const keyFile = source.key_file ?? source.passphrase_file ?? (hasPassphrase ? 'PASSPHRASE_FILE' : null);
  const [first] = way;
  const repository = repositoryOf(first?.engine);
  const isReadInPlace =
    repository?.readsRemotes ?? repository?.isReadInPlace?.(at, source.endpoint, first?.evidence ?? {}) ?? false;
  const isFetched = first !== undefined && !isReadInPlace;
  const fetched = isFetched ? fetchCommands(at, first.isFolder, source) : { commands: [], file: at };
  const { commands } = fetched;
  let { file } = fetched;
  for (const [index, level] of way.entries()) {
    const { isFolder, name: copy, evidence } = level;
    const open = (path: string): PrintedInput => openLayers(level, path, { ...source, keyFile }, commands);
    const earlier = (evidence.depends_on ?? []).map((link, number) => {
      // A part's chain links were found in a temporary folder, so their paths must be rebased.
      if (index > 0) return open(posix.join(file, posix.relative(evidence.path ?? link, link)));
      const local = fetchCommands(link, isFolder, source, `${number + 1}-`);
      commands.push(...local.commands);
      return open(local.file);
    });
    const input = open(file);
    const folder = `unpacked-${index + 1}`;
    const places = { input, earlier, isFolder, folder, database: SPARE_DATABASE, copy, source, keyFile, evidence };
    const next = way[index + 1];
    if (next === undefined) return { commands, level, places };
    commands.push(...unpack(level, places));
    file = posix.join(folder, next.name);
  }
  return null;
}

/** @param commands prerequisite commands are appended to this list */
function openLayers(
  { engine, layers, cipher }: Level,
  file: string,
  { keyFile, key_file: privateKey }: BackupSource & Pick<StockCommandInputs, 'keyFile'>,
  commands: StockCommand[],
): PrintedInput {
  const format = FORMATS[engine];
  if ('repository' in format) return { file, stages: [] };
  return layers.reduce<PrintedInput>(
    (input, layer) => {
      if (layer === 'split') {
        const pieces = joinSplitFiles([{ at: file, size: 0, mtimeMs: 0 }])[0]?.split?.pieces.map(({ at }) => at);
        if (pieces === undefined) commands.push({ comment: 'List all pieces of the split file in order.' });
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

export const makeFolder = (path: string): StockCommand => ({ run: ['mkdir', '-p', '-m', '700', path] });

/** Returns the format's own commands, preceded by one that creates their output folder. */
export function unpack({ engine }: Level, places: StockCommandInputs): StockCommand[] {
  const commands = FORMATS[engine].stockCommands(places);
  const isUsed = commands.some((command) => formatStockCommand(command).includes(places.folder));
  return isUsed ? [makeFolder(places.folder), ...commands] : commands;
}
