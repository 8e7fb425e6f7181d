/** Stages the level of a backup that is a database. */
import { join } from 'node:path';
import type { BackupContext } from '../core/context.ts';
import type { OpenCopy } from '../core/reading.ts';
import { FORMATS } from '../formats/formats.ts';
import { tableAskedOf } from '../names/selection.ts';
import { type Level, partOf, plainName } from '../plan/opened-path.ts';
import { isWholePart } from './choose-parts.ts';
import { stageDatabase } from './stage-database.ts';
import type { BackupRestoreRequest, StagedContent } from './staged.ts';
import { writePlainCopy } from './write-plain.ts';
import { pathOfInput } from '../core/backup-input.ts';

interface DumpLevel {
  work: { order: BackupRestoreRequest; context: BackupContext };
  way: readonly Level[];
  folder: string;
  keep(content: StagedContent): void;
}

/**
 * For a folder target, stages a database as a file that standard tools can load. A server's data folder is copied
 * during recovery.
 */
export async function stagePlain({ work, folder, keep }: DumpLevel, level: Level, copy: OpenCopy): Promise<void> {
  const format = FORMATS[level.engine];
  const file = plainName(level.name);
  const exported = copy.restored?.exported;
  if (format.isRestoredFirst !== true && copy.input !== null) {
    const own = await format.writeOut?.(await pathOfInput(copy.input, work.context), { folder, name: file }, work.context);
    if (own === undefined) await writePlainCopy(copy.input, join(folder, file), work.context);
    keep({ kind: 'plain', file: own === undefined ? file : own });
  } else if (exported !== undefined && format.content.dialect?.client === undefined) {
    await exported.write(join(folder, file), exported.database, null);
    keep({ kind: 'plain', file });
  }
}

export async function stageDump({ work, way, folder, keep }: DumpLevel, level: Level, copy: OpenCopy): Promise<void> {
  const { order, context } = work;
  const table = order.only === null || isWholePart(order, partOf(way)) ? null : tableAskedOf(order.only, partOf(way));
  const staged = await stageDatabase({ format: FORMATS[level.engine], copy, order, folder, context }, table);
  if (staged !== null) keep(staged);
}
