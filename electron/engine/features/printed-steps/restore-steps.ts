/** The commands of a `restore` step. */
import { posix } from 'node:path';
import type { RestoreTestNode } from '../../../contract/proof-tree.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { WrittenStepOf } from '../../../contract/written-step.ts';
import { FILES, MONGO_COLLECTIONS } from '../../backups/contents/content.ts';
import { hasSystemDumpName } from '../../backups/contents/system-dumps.ts';
import { FORMATS } from '../../backups/formats/formats.ts';
import { matchesPath } from '../../backups/names/selection.ts';
import type { Level } from '../../backups/plan/opened-path.ts';
import { applies, directTarget } from '../../backups/commands/load-commands.ts';
import { feed, type PrintedInput } from '../../backups/commands/stock-command.ts';
import { fillTemplate } from '../../runbooks/format/template.ts';
import { isClaim } from '../../runbooks/system-file/targets/claim.ts';
import { machineOf } from '../../runbooks/system-file/resolved-targets.ts';
import { planLoad } from '../../databases/plan-load.ts';
import { NOTHING_REPLACED } from '../../databases/core/require-empty.ts';
import { databaseKindOf, isDataFolder, patternOfPart, toOnly } from '../system-plan/offer-parts.ts';
import { levelOfName, type OpenLevel } from './backup-shape.ts';
import { withClaimPod } from './claim-pods.ts';
import { loadDatabase, type Restore } from './load-database.ts';
import { BackupOpener } from './open-backup.ts';
import type { Procedure } from './procedure.ts';
import { isPattern, quote, quoteAll, quotePattern, showWord, toIdentifier, variable } from './shell-syntax.ts';
import { NoPrintedCommand, type StepList } from './printed-step.ts';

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
  request: StageRequest,
): void {
  const { values, scene } = procedure;
  const place = scene.place(step.on);
  const { database, path, owner = '' } = place.behaviour.fields;
  const opener = new BackupOpener(procedure, step.backup, request.into);
  const target = values.fill(database ?? path ?? '');
  const short = step.id.replace(/^restore-/u, '');
  const label = procedure.runbook.steps.some(({ id }) => id === short) ? step.id : short;
  const restore = { procedure, list, opener, place, target, owner: values.fill(owner), label, request };
  const only = values.fill(request.backup.only ?? '').replace(/^\.?\/+(?=.)|\/+$/gu, '');
  if (request.into === 'folder') return withClaimPod(procedure, list, place, () => restoreFiles(restore, only));
  const { opened, depth } = openDatabase(restore, only);
  if (request.into !== 'sqlite') return loadDatabase(restore, opened, depth);
  const input = { file: opener.unpack(list, opened, depth), stages: [] };
  withClaimPod(procedure, list, place, () => replaceFiles(restore, input, 'files'));
}

function listParts(nodes: readonly RestoreTestNode[], above: Part = { path: '', way: [] }): Part[] {
  return nodes.flatMap(({ name, engine, parts }) => {
    if (engine === undefined) return [];
    const part = {
      path: posix.join(above.path, name),
      way: [...above.way, levelOfName(engine, patternOfPart(name, nodes))],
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
  const pickLatest = 'PART= && while IFS= read -r found; do [ "$PART" -nt "$found" ] || PART=$found; done < found.txt';
  list.run(`ls -d ${quote(folder)}/${quotePattern(name)} | sort -V | tee found.txt && ${pickLatest}`);
  return variable('PART');
}

function descend({ list, opener }: Restore, way: readonly Level[]): OpenLevel {
  return way.reduce(
    (opened, level, depth) => opener.openPart(level, choosePath(list, opener.unpack(list, opened, depth), level.name)),
    opener.open(list),
  );
}

function openDatabase(restore: Restore, only: string): { opened: OpenLevel; depth: number } {
  const { opener, request, target } = restore;
  const fits = ({ engine }: Level): boolean =>
    request.into === 'mongodb'
      ? FORMATS[engine].content === MONGO_COLLECTIONS
      : databaseKindOf(engine) === request.into;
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

function restoreFiles(restore: Restore, only: string): void {
  const { list, opener } = restore;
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
  const { content, isRestoredFirst = false } = FORMATS[engine];
  if (content === MONGO_COLLECTIONS || (!isArchive && content.dialect !== undefined && !isRestoredFirst))
    throw new NoPrintedCommand(
      `Decrypt and decompress the dump in ${showWord(opener.shape.pattern)} into this folder.`,
    );
  if (engine === 'tar' && isAll && !opener.shape.isChained) return putFiles(restore, opened.places.input, 'folder');
  const folder = opener.unpack(list, opened, way.length);
  if (isDataFolder(engine)) return putDataDirectory(restore, `${folder}/data`);
  if (['zip', '7z'].includes(engine) && restore.owner === '')
    list.say("This archive has no owners. Afterwards, give the files to the application's account with chown.");
  if (!isAll) return putSelected(restore, folder, inner);
  const isFile = folder.endsWith('.db');
  putFiles(restore, isFile ? packed('.', `./${folder}`) : packed(folder, '.'), isFile ? 'files' : 'folder');
}

function putDataDirectory(restore: Restore, data: string): void {
  const { procedure, list, place, target, owner } = restore;
  putFiles(restore, packed(data, '.'), 'folder');
  list.run(procedure.line(procedure.targets.on(machineOf(place), ['chmod', '700', '--', target])));
  list.say(
    `The data directory has WAL archiving off, and no ALTER SYSTEM settings.${owner === '' ? " Give it to the server's account with chown." : ''}`,
  );
}

const packed = (folder: string, member: string): PrintedInput => ({
  file: folder,
  stages: [['tar', '-cf', '-', '--numeric-owner', '-C', folder, member]],
});

/** @param only A path in the unpacked folder. Empty if the system file does not say. */
function putSelected(restore: Restore, folder: string, only: string): void {
  const { list, opener, target } = restore;
  if (only === '') {
    list.run(`find ${quote(folder)} -maxdepth 4 -type d | head -n 50`);
    list.ask('FOLDER', `the folder that has the content of ${showWord(target === '.' ? 'the volume' : target)}`);
    return putFiles(restore, packed(variable('FOLDER'), '.'), 'folder');
  }
  if (!opener.shape.roots.some((root) => !root.endsWith('/') && toOnly(root) === only))
    return putFiles(restore, packed(choosePath(list, folder, only), '.'), 'folder');
  if (isPattern(only))
    throw new NoPrintedCommand(
      `Unpack ${showWord(opener.shape.pattern)}, and copy ${showWord(only)} from it into this folder.`,
    );
  putFiles(restore, packed(posix.join(folder, posix.dirname(only)), `./${posix.basename(only)}`), 'files');
}

/** The target of a rebuild has been checked to be empty, so there is nothing to keep. */
function putFiles(restore: Restore, input: PrintedInput, form: 'folder' | 'files'): void {
  const { procedure, list, place, target, owner } = restore;
  const machine = machineOf(place);
  const on = (...argv: string[]): string[] => procedure.targets.on(machine, argv);
  if (procedure.isRebuild) {
    // BusyBox cannot read concatenated archives.
    const options = machine !== null && isClaim(machine) ? '-xpf' : '-xipf';
    const extract = on('tar', options, '-', '--numeric-owner', ...(target === '.' ? [] : ['-C', target]));
    if (target !== '.') list.run(procedure.line(on('mkdir', '-p', '--', target)));
    list.run(procedure.line(feed(input, extract))).expect('tar prints nothing.');
  } else replaceFiles(restore, input, form);
  if (owner !== '') list.run(procedure.line(on('chown', '-hR', '--', owner, target)));
}

/** Runs the actions of a `restore` step that need nothing from Blackstart, so the previous files are kept the same way. */
function replaceFiles(restore: Restore, input: PrintedInput, form: 'folder' | 'files'): void {
  const { procedure, list, place, target, owner, request } = restore;
  const mode = request.replace === false ? 'new' : 'replace';
  const actions = planLoad({
    ...directTarget({ into: request.into, mode, name: target }),
    owner: request.into === 'sqlite' && owner !== '' ? '{{owner}}' : undefined,
  });
  const values = { form, owner, mode: '', new: 'new', kept: `before-${variable('_time')}`, room: variable('_room') };
  // The other assertions compare with what Blackstart has read from the backup.
  const lines = actions
    .filter((action) => applies(action, values) && (action.verify === undefined || action.title === NOTHING_REPLACED))
    .map(({ run = [], stdin, capture = {}, verify }) => {
      const argv = run.map((word) => fillTemplate(word, values, { in: 'argv' }));
      const line = `${quoteAll(procedure.targets.on(machineOf(place), argv))}${stdin === undefined ? ' </dev/null' : ''}`;
      if (verify !== undefined) return `[ "$(${line})" -eq 0 ] || { echo 'The target is not empty.' >&2; exit 1; }`;
      return 'room' in capture ? `_room=$(${line})` : line;
    });
  const name = procedure.define(`replace_${toIdentifier(restore.label)}`, () => [
    '_time=$(date +%Y%m%d-%H%M%S)',
    ...lines,
  ]);
  list.say(`${name} writes the data next to the target, moves the previous data aside, and swaps the new data in.`);
  list.run(procedure.line(feed(input, [name]))).expect('“Kept:”, and where the previous data is.');
}
