/** The commands of a `restore` step on paper. They open the backup, and pass it to the kit's function. */
import { posix } from 'node:path';
import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { WrittenStepOf } from '../../../contract/written-step.ts';
import { FILES } from '../../backups/contents/content.ts';
import { hasSystemDumpName } from '../../backups/contents/system-dumps.ts';
import { FORMAT_IDS, FORMATS } from '../../detection/formats/registry.ts';
import { matchesPath } from '../../backups/names/selection.ts';
import type { Level } from '../../restore/plan/opened-path.ts';
import type { PrintedInput } from '../../backups/commands/stock-command.ts';
import { manualStagingOf } from '../../databases/plan-load.ts';
import { isDataFolder, patternOfPart, toOnly } from '../system-plan/offer-parts.ts';
import { DATA_DIRECTORY_NOTE, dumpDatabase, manualDumpCommand } from '../../restore/plan/physical-backups.ts';
import { type OpenLevel, unpacksToFile } from '../../restore/plan/plan-open.ts';
import { defineRestore, type Restore } from './restore-function.ts';
import { levelOfName } from '../../script-writer/backup-shape.ts';
import { BackupOpener } from './open-backup.ts';
import type { Procedure } from '../../script-writer/procedure.ts';
import { isPattern, quote, quotePattern, showWord, variable } from '../../script-writer/shell-syntax.ts';
import { NoPrintedCommand, type StepList } from '../../script-writer/printed-step.ts';
import { guardRoot } from '../../snapshots/checks/guard-root.ts';
import { restoredTargetOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';

/** The file or folder that the stage script reads. */
type OpenedBackup = PrintedInput & { hasOwners?: boolean };

const atPath = (file: string): OpenedBackup => ({ file, stages: [] });

/** A nested backup, with the archives that contain it. */
interface Part {
  path: string;
  way: Level[];
}

/** @throws NoPrintedCommand */
export function addRestore(
  procedure: Procedure,
  list: StepList,
  step: WrittenStepOf<'restore'>,
  { request, isCopy }: { request: StageRequest; isCopy: boolean },
): void {
  const { values, resolver } = procedure;
  const place = resolver.place(step.on);
  const staging = manualStagingOf(request.into);
  const opener = new BackupOpener(procedure, step.backup, staging, { database: step.database, isCopy });
  list.mark({ backup: opener.use });
  const restore = { procedure, list, opener, step, request, staging, place, target: values.fill(request.target) };
  const only = values.fill(request.backup.only ?? '').replace(/^\.?\/+(?=.)|\/+$/gu, '');
  const {
    file,
    stages,
    hasOwners = true,
  } = request.into === 'folder' ? openFiles(restore, only) : openDump(restore, only);
  const name = defineRestore(restore, hasOwners);
  const existing = request.replace === false ? 'refuses to replace data' : 'keeps the previous data';
  list.say(
    `${name} reads the whole backup before it changes anything, and ${existing}.${request.into === 'folder' ? '' : ' It does not compare row counts.'}`,
  );
  if (stages.length === 0) list.run(procedure.line([name, file]));
  else {
    // In a pipe, the restore could not see that an earlier program has failed. The subshell makes bash report that.
    list.run(`(${procedure.line({ pipe: stages, stdout: 'dump.tmp' })} && ${name} dump.tmp)`);
  }
}

function listParts(nodes: readonly RestoreTestNode[], above: Part = { path: '', way: [] }): Part[] {
  return nodes.flatMap(({ name, engine, cipher, parts }) => {
    if (engine === undefined) return [];
    const part = {
      path: posix.join(above.path, name),
      way: [...above.way, { ...levelOfName(engine, patternOfPart(name, nodes)), cipher }],
    };
    return [part, ...listParts(parts, part)];
  });
}

const patternOf = (way: readonly Level[]): string => way.map(({ name }) => name).join('/');

/** A name with a date differs in each restore point. */
function choosePath(list: StepList, folder: string, name: string): string {
  if (!isPattern(name)) return posix.join(folder, name);
  list.say('If ls prints several paths, the one that was modified last is used.');
  // Names only break ties, because dates such as 30-11-2026 and rotation numbers do not sort by time.
  const pickLatest = 'while IFS= read -r found; do [ "$PART" -nt "$found" ] || PART=$found; done < found.txt';
  list.run(`PART=; ls -d ${quote(folder)}/${quotePattern(name)} | sort -V | tee found.txt && ${pickLatest}`);
  return variable('PART');
}

function descend({ list, opener }: Restore, way: readonly Level[]): OpenLevel {
  return way.reduce(
    (opened, level, depth) => opener.openPart(level, choosePath(list, opener.unpack(list, opened, depth), level.name)),
    opener.open(list),
  );
}

function findDatabase(restore: Restore, only: string): { opened: OpenLevel; depth: number } {
  const { opener, staging, target } = restore;
  const kindOf = (engine: Level['engine']): object => FORMATS[engine].content.dialect ?? FORMATS[engine].content;
  const kinds = new Set(FORMAT_IDS.filter((engine) => engine in staging.formats).map(kindOf));
  const fits = ({ engine }: Level): boolean => kinds.has(kindOf(engine));
  if (fits(opener.shape.level)) return { opened: descend(restore, []), depth: 0 };
  const all = listParts(opener.shape.parts).filter(
    ({ path, way }) => way.slice(-1).every(fits) && (['', '.'].includes(only) || matchesPath(only, path)),
  );
  const [part, other] = [
    ({ path }: Part) => path.includes(opener.database ?? target),
    ({ path }: Part) => !hasSystemDumpName(posix.basename(path)),
  ]
    .reduce((parts, isBetter) => (parts.some(isBetter) ? parts.filter(isBetter) : parts), all)
    .filter(({ way }, index, parts) => parts.findIndex((one) => patternOf(one.way) === patternOf(way)) === index);
  if (part === undefined || other !== undefined)
    throw new NoPrintedCommand(
      `The restore tests of ${showWord(opener.shape.pattern)} do not show which of its files is this database. Unpack the backup, and load the dump with the database's own client.`,
    );
  return { opened: descend(restore, part.way), depth: part.way.length };
}

/** @throws NoPrintedCommand */
function openDump(restore: Restore, only: string): OpenedBackup {
  const { list, opener, staging, request } = restore;
  const { opened, depth } = findDatabase(restore, only);
  const { level, places } = opened;
  if (level.engine in staging.formats) {
    const converted = level.isFolder ? FORMATS[level.engine].stockDump?.(places) : undefined;
    return converted?.input ?? places.input;
  }
  if (unpacksToFile(level)) return atPath(opener.unpack(list, opened, depth));
  if (request.all_databases === true)
    throw new NoPrintedCommand(
      'Copy the backup to the new database server, and restore it with the tool that created it.',
    );
  return dumpFromFiles(restore, opened, depth);
}

/**
 * A physical backup is not a dump, and cannot be loaded into a server that runs.
 * @throws NoPrintedCommand
 */
function dumpFromFiles(
  { procedure, list, opener, place, target }: Restore,
  opened: OpenLevel,
  depth: number,
): OpenedBackup {
  const name = opener.database ?? target;
  const { engine } = opened.level;
  if (isDataFolder(engine)) {
    const folder = opener.unpack(list, opened, depth);
    const user = procedure.values.fill(place.behaviour.fields['user'] ?? '');
    list.say(`The last command starts that server again, and dumps the database ${showWord(name)} from it.`);
    return { file: folder, stages: [dumpDatabase(procedure, folder, user, name)] };
  }
  const command = manualDumpCommand(opened);
  if (command === null)
    throw new NoPrintedCommand(
      `Load the database ${showWord(name)} from this ${engine} backup with the tool that created it.`,
    );
  list.say(
    `This backup is not a dump. After these commands, start a temporary server of the same major version on its files, as an account other than root. Wait until it has recovered, and dump the database ${showWord(name)} from it with ${command}.`,
  );
  opener.unpack(list, opened, depth);
  list.ask('DUMP', 'the path of that dump', null, { scope: 'step' });
  return atPath(variable('DUMP'));
}

/** @throws NoPrintedCommand */
function requireOwnRoot({ procedure: { system, facts }, step, request, opener }: Restore): void {
  if (!system || !facts.snapshot) return;
  const backup = { at: opener.shape.pattern, only: request.backup.only };
  const guard = guardRoot(facts.store.dataDir, system.system, restoredTargetOf(system, step.on), backup);
  // A backup has the paths that its restore tests require.
  const problem = guard?.findProblem(backup.only === '.' ? (request.backup.holds ?? []) : []);
  if (problem != null) throw new NoPrintedCommand(problem);
}

/** @throws NoPrintedCommand */
function openFiles(restore: Restore, only: string): OpenedBackup {
  const { list, opener } = restore;
  requireOwnRoot(restore);
  const isInside = ({ path, way }: Part): boolean =>
    way.every(({ engine }) => FORMATS[engine].content === FILES) &&
    [toOnly(path), patternOf(way)].some((start) => only.startsWith(`${start}/`));
  const part = listParts(opener.shape.parts).findLast(isInside);
  const { way = [] } = part ?? {};
  const inner = (part === undefined ? only : only.split('/').slice(part.path.split('/').length).join('/')).replace(
    /^\*$|\/[.*]$/u,
    '',
  );
  const opened = descend(restore, way);
  const { engine } = opened.level;
  const isArchive = FORMATS[engine].content === FILES;
  const isAll = !isArchive || inner === '.' || (inner === '' && only !== '');
  const { content, writeAllDatabases, isRestoredFirst = false } = FORMATS[engine];
  // A snapshot of a key-value store is also the file that its server starts from.
  const isOwnFile = content.isLoose === true;
  const isDump = (content.dialect ?? writeAllDatabases) !== undefined && !isRestoredFirst && !isOwnFile;
  if (!isArchive && isDump)
    throw new NoPrintedCommand(
      `Decrypt and decompress the dump in ${showWord(opener.shape.pattern)} into this folder.`,
    );
  const folder = opener.unpack(list, opened, way.length);
  if (isDataFolder(engine)) {
    list.say(DATA_DIRECTORY_NOTE);
    if (restore.request.owner === '')
      list.say("ACTION NEEDED: give the restored data directory to the database's account with chown.");
    return atPath(`${folder}/data`);
  }
  const path = isAll ? folder : selectPath(restore, folder, inner);
  return { ...atPath(path), hasOwners: isArchive && !['zip', '7z'].includes(engine) };
}

/** @param only A path in the unpacked folder. Empty if the system file does not say. */
function selectPath({ list, opener, target }: Restore, folder: string, only: string): string {
  if (only === '') {
    list.run(`find ${quote(folder)} -maxdepth 4 -type d | head -n 50`);
    list.ask('FOLDER', `the folder that has the content of ${showWord(target === '.' ? 'the volume' : target)}`, null, {
      scope: 'step',
    });
    return variable('FOLDER');
  }
  const isFile = opener.shape.roots.some((root) => !root.endsWith('/') && toOnly(root) === only);
  if (isFile && isPattern(only))
    throw new NoPrintedCommand(
      `Unpack ${showWord(opener.shape.pattern)}, and copy ${showWord(only)} from it into this folder.`,
    );
  return choosePath(list, folder, only);
}
