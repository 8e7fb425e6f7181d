/**
 * First half of a restore: reads the backup like a restore test and stages the requested data. Live data is not
 * modified.
 */
import { type FetchedFolder, FileDelivery } from './file-delivery.ts';
import { join } from 'node:path';
import { localDestination } from './local-destination.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { EngineError } from '../../../contract/errors.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { concatenate } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { FetchListed } from '../../backups/core/repository-source.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { FILES } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { withUnusedArchive } from '../../databases/postgres/base-backup/unused-archive.ts';
import { pathPattern } from '../../backups/names/selection.ts';
import { type Level, partOf } from '../plan/opened-path.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { isNotTheBackupsFault, type CheckVerdict } from '../../backups/core/outcome.ts';
import { isUnusable } from '../../backups/core/fault.ts';
import { judgeNode } from '../judge/judge-node.ts';
import { openForRestore } from '../open/open-for-restore.ts';
import type { BackupNode } from '../read/node.ts';
import { timeOfPart } from '../../detection/parts/date-parts.ts';
import type { ContentOrigin } from '../../backups/core/content-origin.ts';
import type { Enclosure } from '../open/origin-of.ts';
import { kindOfExtension } from '../../backups/names/extensions.ts';
import { folderOfInput } from '../../backups/core/backup-input.ts';
import { chooseParts, contentOf, type InnerBackup, listParts, needsCheck } from './choose-parts.ts';
import { DumpStaging, stagePlain } from './stage-dump.ts';
import type { BackupRestoreRequest, Staged, StagedContent } from './staged.ts';

/** The verdict for the backup itself (`part` is empty) or for a part. */
export interface LevelFinding extends CheckVerdict {
  part: string;
}

export interface Staging {
  staged: Staged[];
  /** The tree nodes that the restore visited, each with its path in the backup. */
  nodes: { part: string; node: BackupNode }[];
  /** Number of nested archives that were not opened. */
  archivesLeft: number;
}

const judge = (node: BackupNode): CheckVerdict => judgeNode(node, { isCheck: true });

/** Each node is evaluated separately, because a corrupt dump does not make the surrounding files unusable. */
export function judgeStaging({ nodes }: Staging): LevelFinding[] {
  return nodes.map(({ part, node }) => {
    const { outcome, summary, evidence } = judge(node);
    return { outcome, summary, evidence, part: toDisplayName(part) };
  });
}

interface Work extends Staging {
  order: BackupRestoreRequest;
  context: BackupContext;
  extractsAll: boolean;
  /** True if a repository has left out files. */
  isPartial: boolean;
  mayDeferLoad: boolean;
  /** True if a dump was only verified, because a required path might have been missing. */
  isLoadDeferred: boolean;
  /**
   * The reader converts every error to a verdict. Errors that need user action are saved here and rethrown afterwards.
   */
  refusal: EngineError | null;
}

/** State of the level that is currently being read. */
interface LevelInWork {
  work: Work;
  way: readonly Level[];
  folder: string;
  /** Null unless the target is a folder. */
  delivery: FileDelivery | null;
  fetched?: FetchedFolder;
  keep(content: StagedContent, folder?: string): void;
}

/**
 * Stages the data in `context.scratchDir`, which the caller must remove.
 * @throws EngineError if the request does not match the backup
 */
export async function stageBackup(
  spec: BackupSpec,
  level: Level,
  order: BackupRestoreRequest,
  given: BackupContext,
): Promise<Staging> {
  const passwordSecret = spec.cipher?.secret ?? given.passwordSecret;
  const context: BackupContext = {
    ...withUnusedArchive(spec, given),
    passwordSecret,
    needsData: true,
    keepsFiles: order.target.kind === 'folder',
  };
  const stage = async (extractsAll: boolean, mayDeferLoad = true): Promise<Work> => {
    const work: Work = {
      order,
      context,
      extractsAll,
      isPartial: false,
      mayDeferLoad,
      isLoadDeferred: false,
      staged: [],
      nodes: [],
      archivesLeft: 0,
      refusal: null,
    };
    await stageLevel(work, spec, [level], level);
    return work;
  };
  let work = await stage(false);
  const hasFailed = work.nodes.some(({ node }) => node.state === 'opened' && isUnusable(judge(node)));
  // Some dumps are only recognised by the application's files around them.
  const hasDump =
    order.target.kind !== 'folder' &&
    work.nodes.some(({ node }) => node.state === 'opened' && FORMATS[node.engine].transfer !== undefined);
  if (work.isPartial && !hasFailed && !hasDump && work.staged.length === 0 && !context.signal.aborted)
    work = await stage(true);
  const lacksPath = work.archivesLeft === 0 && (order.step?.wanted.missing ?? []).length > 0;
  if (work.isLoadDeferred && work.staged.length === 1 && !lacksPath) work = await stage(work.extractsAll, false);
  if (work.refusal !== null) throw work.refusal;
  return { staged: work.staged, nodes: work.nodes, archivesLeft: work.archivesLeft };
}

async function stageLevel(
  work: Work,
  spec: BackupSpec,
  way: readonly Level[],
  level: Level,
  enclosure?: Enclosure,
): Promise<BackupNode> {
  const { order, context } = work;
  const before = work.staged.length;
  const folder = createTemporaryFolder(context.scratchDir);
  const keep: LevelInWork['keep'] = (content, at = folder) => void work.staged.push({ ...content, folder: at, way });
  const delivery = deliveryOf(work, way, folder);
  const inWork = { work, way, folder, delivery, keep };
  const format = FORMATS[level.engine];
  const isCopied = format.content !== FILES && order.target.kind === 'folder' && order.only === null;
  const dataFolderTo = isCopied ? join(folder, 'data') : undefined;
  // The database is selected later, so the temporary server keeps the names from the backup.
  const wanted = isCopied && format.isRestoredFirst !== true ? 'listed' : 'restored';
  const asked: BackupSpec = { ...spec, database: undefined, level: wanted };
  const dump = new DumpStaging(inWork, level);
  const request = {
    spec: asked,
    context: { ...context, dataFolderTo },
    isPart: way.length > 1,
    sendDump: dump.send,
    onOpened: order.onOpened,
    corruptFiles: order.corruptFiles,
  };
  const replacesData = order.step !== undefined && order.target.kind === 'folder' && order.only === null;
  const isSelective = order.step !== undefined || order.destination !== undefined;
  const paths = isSelective && order.only !== null ? [order.only] : [];
  const only = work.extractsAll ? undefined : paths[0];
  // A repository's own program writes straight to a local folder. Borg would fail for an attribute that it cannot set.
  const extractsItself = order.destination === undefined && 'repository' in format && level.engine !== 'borg';
  const isTapped = format.content === FILES && !extractsItself;
  const tapped = delivery !== null && isTapped ? { tap: delivery.tap, accept: () => delivery.accept() } : {};
  level.isFolder ||= level.engine === 'folder';
  const fetchListed = way.length === 1 ? noteFetched(inWork) : undefined;
  const opening = { ...request, ...tapped, replacesData, paths, only, enclosure, fetchListed };
  const node = await openForRestore(opening, async (copy, origin) => {
    const { input, restored } = copy;
    if (input !== null) level.isFolder = folderOfInput(input) !== null;
    if (restored?.files !== undefined) await keepRefusal(work, stageFiles(inWork, restored.files, origin));
    else if (isCopied) await stagePlain(inWork, level, copy);
    else if (format.content !== FILES) await keepRefusal(work, dump.stage(copy));
  });
  await delivery?.close();
  const found = judge(node);
  if (dataFolderTo !== undefined && isFolder(dataFolderTo) && mayDeliverDataFolder(found, spec))
    keep({ kind: 'plain', file: null }, dataFolderTo);
  work.nodes.push({ part: partOf(way), node });
  level.evidence = found.evidence;
  if (isUnusable(found) || context.signal.aborted) work.staged.length = before;
  return node;
}

function noteFetched(level: LevelInWork): FetchListed | undefined {
  const { fetchListed } = level.work.order;
  if (fetchListed === undefined) return undefined;
  return async (source, facts) => {
    level.fetched = await fetchListed(source, facts);
    return level.fetched;
  };
}

function deliveryOf({ order, context }: Work, way: readonly Level[], folder: string): FileDelivery | null {
  if (order.target.kind !== 'folder') return null;
  const part = partOf(way);
  const pattern = order.only === null ? null : pathPattern(order.only);
  const isWanted = (path: string): boolean => pattern?.test(part === '' ? path : `${part}/${path}`) ?? true;
  return new FileDelivery(order.destination ?? localDestination, { part, folder, isWanted }, context);
}

/**
 * A data folder is copied before it is checked. Like a dump, it is still delivered if this laptop cannot run the checks,
 * unless they had to confirm a point in time.
 */
function mayDeliverDataFolder({ outcome, evidence }: CheckVerdict, { restore }: BackupSpec): boolean {
  return outcome !== 'unknown' || (restore?.target === undefined && isNotTheBackupsFault('backup', evidence));
}

/** Of a part that was not kept on this laptop, only the first bytes are known. */
function mayBeArchive(part: InnerBackup): boolean {
  if ('spec' in part) return contentOf(part) === FILES;
  return part.found.named === 'archive' || !['text', 'dump', 'database'].includes(part.found.sniffed);
}

/** Takes matching files from the outermost level that has any. Parts are searched only if nothing matches. */
async function stageFiles(
  { work, way, delivery, fetched, keep }: LevelInWork,
  files: RestoredFiles,
  outer: ContentOrigin,
): Promise<void> {
  const { order, context } = work;
  const above = way.length > 1 ? `${partOf(way)}/` : '';
  work.isPartial ||= files.omitted !== undefined;
  const parts = await listParts(files, way, order, context);
  order.step?.wanted.see(concatenate(files.list, files.omitted ?? []), above);
  work.archivesLeft += parts.filter(mayBeArchive).length;
  work.archivesLeft += files.omitted?.filter(({ name }) => kindOfExtension(name) === 'archive').length ?? 0;
  if (way.length > 1) work.archivesLeft -= 1;
  const note = ({ found }: InnerBackup, node: BackupNode): void =>
    void work.nodes.push({ part: `${above}${found.name}`, node });
  if (delivery !== null) {
    for (const part of parts.filter(({ found }) => needsCheck(found, above, order)))
      if ('node' in part) note(part, part.node);
      else
        note(
          part,
          await openForRestore({
            spec: { ...part.spec, level: 'listed' },
            context,
            isPart: true,
            onOpened: order.onOpened,
            enclosure: { outer, found: part.found },
          }),
        );
    const { paths, ...delivered } = fetched?.delivered ?? (await delivery.complete(files, outer.savedPaths));
    if (paths.length > 0) return keep({ kind: 'files', paths: order.only === null ? null : paths, ...delivered });
  }
  const before = work.staged.length;
  for (const group of chooseParts(parts, above, order)) {
    for (const part of group) {
      if ('node' in part) note(part, part.node);
      else {
        const { spec, found, layers, cipher } = part;
        const isFolder = found.folder !== undefined;
        const level: Level = { engine: spec.engine, name: found.name, isFolder, layers, cipher, evidence: {} };
        const node = await stageLevel(work, spec, [...way, level], level, { outer, found });
        level.madeMs = timeOfPart(found, node.state === 'opened' ? node.timing : null)?.at;
        if (found.rank > 0) level.successor = `${above}${found.series}`;
      }
    }
    if (work.staged.length > before) return;
  }
}

async function keepRefusal<T>(work: Work, doing: Promise<T>): Promise<T | null> {
  try {
    return await doing;
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code === 'disk') throw thrown;
    work.refusal ??= thrown;
    return null;
  }
}
