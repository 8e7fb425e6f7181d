/** The first half of a restore. It takes the way of a proof, and puts what is asked for aside. The target is not touched. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { guardProbe } from '../core/guard-probe.ts';
import type { BackupObserver, BackupContext } from '../core/context.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { FILES } from '../contents/content.ts';
import { moveTree } from '../contents/copy-tree.ts';
import { forPeople } from '../contents/count-tables.ts';
import { backupFailed } from '../core/fault.ts';
import { FORMATS } from '../formats/formats.ts';
import { proveByFormat } from '../open/open-backup.ts';
import { chooseParts, identifyParts, type InnerBackup, isWholePart } from './choose-parts.ts';
import { matchesPath, tableAskedOf } from '../names/selection.ts';
import { type ScratchCopy, stageDatabase } from './stage-database.ts';
import { ownedDumpObserver } from './stage-owned-dump.ts';
import { type Level, partOf, plainName, type RestoreOrder, type Staged, type StagedContent } from './staged.ts';
import { writeDataFolder, writePlainCopy } from './write-plain.ts';
import { RestoreFailed } from '../core/restored.ts';
import type { BackupSpec } from '../core/spec.ts';

/** What was found on the way, of the copy itself (`part` is empty) or of a part. */
export interface LevelFinding extends ProbeResult {
  part: string;
}

export interface Staging {
  staged: Staged[];
  findings: LevelFinding[];
  /** Archives inside it that were not opened. */
  archivesLeft: number;
}

interface Work extends Staging {
  order: RestoreOrder;
  context: BackupContext;
  /** A proof turns every error into a finding. One that a person has to answer is kept here, and thrown afterwards. */
  refusal: EngineError | null;
}

/** One level that is being read. */
interface Reading {
  work: Work;
  way: readonly Level[];
  folder: string;
  keep(content: StagedContent): void;
}

/** What is staged lies in `context.scratchDir`, which the caller removes. @throws EngineError when the order does not fit the backup */
export async function stageBackup(
  spec: BackupSpec,
  level: Level,
  order: RestoreOrder,
  given: BackupContext,
): Promise<Staging> {
  const passwordSecret = spec.cipher?.secret ?? given.passwordSecret;
  const context = { ...given, passwordSecret, keepsFiles: order.target.kind === 'folder' };
  const work: Work = { order, context, staged: [], findings: [], archivesLeft: 0, refusal: null };
  await stageLevel(work, spec, [level], level);
  if (work.refusal !== null) throw work.refusal;
  return { staged: work.staged, findings: work.findings, archivesLeft: work.archivesLeft };
}

async function stageLevel(work: Work, spec: BackupSpec, way: readonly Level[], level: Level): Promise<void> {
  const before = work.staged.length;
  const folder = createTemporaryFolder(work.context.scratchDir);
  const reading: Reading = { work, way, folder, keep: (content) => work.staged.push({ ...content, folder, way }) };
  const { observer, isRestored } = observerFor(reading, level);
  // The database is chosen here, so the scratch server keeps the names that the backup gives.
  const asked: BackupSpec = { ...spec, database: undefined, level: isRestored ? 'restored' : 'listed' };
  const inspected = async (path: string): Promise<void> => {
    level.isFolder = isFolder(path);
    await observer.inspected?.(path);
  };
  const found = await read(work, asked, way, { ...observer, inspected });
  level.evidence = found.evidence;
  if (found.outcome === 'fail' || work.context.signal.aborted) work.staged.length = before;
}

async function read(
  work: Work,
  spec: BackupSpec,
  way: readonly Level[],
  observer: BackupObserver,
): Promise<ProbeResult> {
  const { context } = work;
  const found = await guardProbe(spec, context, () =>
    proveByFormat(spec, { ...context, observer }, way.length > 1).catch((thrown: unknown) => {
      if (thrown instanceof RestoreFailed)
        return backupFailed(thrown.fault, `It cannot be restored: ${thrown.detail}.`, {});
      throw thrown;
    }),
  );
  work.findings.push({ ...found, part: forPeople(partOf(way)) });
  return found;
}

function observerFor(reading: Reading, level: Level): { observer: BackupObserver; isRestored: boolean } {
  const { work, way, folder, keep } = reading;
  const { order, context } = work;
  const format = FORMATS[level.engine];
  if (format.content === FILES) {
    const openParts: BackupObserver['openParts'] = async (files) => {
      await keepRefusal(work, stageFiles(reading, files));
      return { outcome: 'pass' };
    };
    return { observer: { openParts }, isRestored: true };
  }
  const table = order.only === null || isWholePart(order, partOf(way)) ? null : tableAskedOf(order.only, partOf(way));
  if (
    order.step !== undefined &&
    order.target.kind === 'server' &&
    table === null &&
    format.writeWithOwners !== undefined
  )
    return { observer: ownedDumpObserver(format.writeWithOwners, ownedStaging(reading)), isRestored: true };
  if (order.target.kind !== 'folder' || order.only !== null)
    return { observer: databaseObserver(reading, level, table), isRestored: true };
  const file = plainName(level.name);
  if (format.isRestoredFirst !== true) {
    const inspected = async (path: string): Promise<void> => {
      const own = await format.writeOut?.(path, { folder, name: file }, context);
      if (own === undefined) await writePlainCopy(path, join(folder, file), context);
      keep({ kind: 'plain', file: own === undefined ? file : own });
    };
    return { observer: { inspected }, isRestored: false };
  }
  const observer: BackupObserver = {
    chooseDatabase: ([first]) => first?.name,
    async recovered(dataDir) {
      await writeDataFolder(dataDir, folder, context.signal);
      keep({ kind: 'plain', file: null });
    },
    async restored(exported) {
      // A server has given its data folder by now. A database without one is a file.
      if (format.content.dialect?.client !== undefined) return;
      await exported.write(join(folder, file), exported.database, null);
      keep({ kind: 'plain', file });
    },
  };
  return { observer, isRestored: true };
}

function ownedStaging({ work, way, folder }: Reading): Parameters<typeof ownedDumpObserver>[1] {
  return {
    ...{ order: work.order, context: work.context, folder },
    keep(database) {
      const staged = { kind: 'database' as const, ...database, folder, way };
      work.staged.push(staged);
      return staged;
    },
    refuse: (error) => void (work.refusal ??= error),
  };
}

function databaseObserver({ work, folder, keep }: Reading, level: Level, table: string | null): BackupObserver {
  const { content, loadOriginal } = FORMATS[level.engine];
  const { dialect } = content;
  let databases: ScratchCopy['databases'] = [];
  let writeOriginal: ScratchCopy['writeOriginal'] = null;
  return {
    async inspected(path) {
      if (loadOriginal !== undefined) writeOriginal = (file) => writePlainCopy(path, file, work.context);
    },
    chooseDatabase(all) {
      databases = all;
      return all[0]?.name;
    },
    async restored(exported, query) {
      if (dialect === undefined) return;
      work.context.progress('taking the data out of the scratch copy');
      const all = databases.length > 0 ? databases : [{ name: exported.database, query }];
      const copy = { dialect, exported, writeOriginal, databases: all };
      const staged = await keepRefusal(work, stageDatabase(copy, table, work.order, folder));
      if (staged !== null) keep({ kind: 'database', ...staged });
    },
  };
}

/** Files that fit are taken at the outermost level that has any. Only where none does are the parts searched. */
async function stageFiles({ work, way, folder, keep }: Reading, files: RestoredFiles): Promise<void> {
  const { order, context } = work;
  const above = way.length > 1 ? `${partOf(way)}/` : '';
  const isWanted = (path: string): boolean => order.only === null || matchesPath(order.only, `${above}${path}`);
  const parts = await identifyParts(files, way, context);
  order.step?.wanted.see(files.list, above);
  work.archivesLeft += parts.filter(
    (part) => !('level' in part) || FORMATS[part.level.engine].content === FILES,
  ).length;
  if (way.length > 1) work.archivesLeft -= 1;
  const noteClosed = (part: InnerBackup): void => {
    if ('finding' in part) work.findings.push({ ...part.finding, part: forPeople(`${above}${part.name}`) });
  };
  if (order.target.kind === 'folder') {
    // A dump among the files can be damaged although the archive around it is sound.
    for (const part of parts.filter(({ name, isOwn }) => isOwn && isWanted(name)))
      if ('spec' in part) await read(work, { ...part.spec, level: 'listed' }, [...way, part.level], {});
      else noteClosed(part);
    const isAny = order.step !== undefined && files.list.some(({ name }) => isWanted(name));
    const owners = isAny ? await files.owners?.() : undefined;
    const paths = moveTree(await files.onDisk(files.list.map(({ name }) => name)), folder, isWanted);
    if (paths.length > 0) return keep({ kind: 'files', paths: order.only === null ? null : paths, owners });
  }
  const before = work.staged.length;
  for (const group of chooseParts(parts, above, order)) {
    for (const part of group)
      if ('spec' in part) await stageLevel(work, part.spec, [...way, part.level], part.level);
      else noteClosed(part);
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
