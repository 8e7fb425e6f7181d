/** Stages the level of a backup that is a database. */
import { join } from 'node:path';
import { mkdirSync } from 'node:fs';
import type { BackupContext } from '../../backups/core/context.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { OpenBackupFile, SendDump } from '../../backups/core/reading.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { tableAskedOf } from '../../backups/names/selection.ts';
import { type Level, partOf, plainName } from '../plan/opened-path.ts';
import { pathOfInput, type BackupInput, folderOfInput } from '../../backups/core/backup-input.ts';
import { EngineError } from '../../../contract/errors.ts';
import { ExportNeeded } from '../../backups/formats/dump-pass.ts';
import { copyTree } from '../../backups/contents/copy-tree.ts';
import { readCompressed } from '../../backups/layers/read-compressed.ts';
import { isWholePart } from './choose-parts.ts';
import { stageDatabase } from './stage-database.ts';
import type { BackupRestoreRequest, DumpDelivery, StagedContent, StagedDatabase } from './staged.ts';
import { outlinedDumpOf, sendDump } from './send-dump.ts';

interface DumpLevel {
  work: {
    order: BackupRestoreRequest;
    context: BackupContext;
    staged: readonly StagedContent[];
    archivesLeft: number;
    mayDeferLoad: boolean;
    isLoadDeferred: boolean;
    refusal: EngineError | null;
  };
  way: readonly Level[];
  folder: string;
  keep(content: StagedContent): void;
}

/**
 * For a folder target, stages a database as a file that standard tools can load. A server's data folder is copied
 * during recovery.
 */
export async function stagePlain({ work, folder, keep }: DumpLevel, level: Level, copy: OpenBackupFile): Promise<void> {
  const format = FORMATS[level.engine];
  const file = plainName(level.name);
  const exported = copy.restored?.exported;
  if (format.isRestoredFirst !== true && copy.input !== null) {
    const own = await format.writeOut?.(
      await pathOfInput(copy.input, work.context),
      { folder, name: file },
      work.context,
    );
    if (own === undefined) await writePlainCopy(copy.input, join(folder, file), work.context);
    keep({ kind: 'plain', file: own === undefined ? file : own });
  } else if (exported !== undefined && format.content.dialect?.client === undefined) {
    await exported.write(join(folder, file), exported.database, null);
    keep({ kind: 'plain', file });
  }
}

/** The dump is only verified, so the caller must not treat it as loaded. */
export const withoutLoad = (delivery: DumpDelivery): DumpDelivery => ({
  ...delivery,
  undo: 'impossible',
  accepts: () => false,
});

/** The archives around a dump have been listed before it is opened, so a missing `holds` path is known before the load. */
function restrictDelivery({ work, way }: DumpLevel, delivery: DumpDelivery): DumpDelivery {
  // A dump in a further archive must not replace the one that is staged. If it is intact, the request is ambiguous.
  if (work.staged.length > 0) return withoutLoad(delivery);
  if ((work.order.step?.wanted.missing ?? []).length === 0) return delivery;
  if (work.archivesLeft === 0) return withoutLoad(delivery);
  // Archives next to the dump stay closed, so the path may be in one of them.
  if (way.length <= 2 || !work.mayDeferLoad) return delivery;
  // Those next to an enclosing archive are opened later, so a load that must be accepted first has to wait for them.
  return {
    ...delivery,
    accepts() {
      work.isLoadDeferred = true;
      return false;
    },
  };
}

/** Stages a dump for a database target. It is streamed if possible, and otherwise exported from a temporary server. */
export class DumpStaging {
  readonly #at: DumpLevel;
  readonly #level: Level;
  readonly #table: string | null;
  #sent: StagedDatabase | null = null;

  constructor(at: DumpLevel, level: Level) {
    const { order } = at.work;
    const part = partOf(at.way);
    this.#at = at;
    this.#level = level;
    this.#table = order.only === null || isWholePart(order, part) ? null : tableAskedOf(order.only, part);
  }

  /** A temporary server must never load an outline. */
  readonly send: SendDump = (input, dateOf) =>
    this.#send(input, dateOf).catch((thrown: unknown) => {
      if (!(thrown instanceof ExportNeeded) || outlinedDumpOf(this.#at.work.order.delivery) === null) throw thrown;
      throw new InconclusiveError('unsupported', 'The dump must be exported from a temporary server.');
    });

  readonly #send: SendDump = async (input, dateOf) => {
    const { work, way } = this.#at;
    const { order, context } = work;
    const { delivery, target } = order;
    const { engine, name } = this.#level;
    const format = FORMATS[engine];
    const isWhole = target.kind === 'all-databases' || (target.kind === 'server' && this.#table === null);
    if (!isWhole || format.transfer === undefined || delivery === undefined) throw new ExportNeeded();
    const date = way.length === 1 ? dateOf : () => null;
    const own = restrictDelivery(this.#at, delivery);
    const transfer = { engine, name, order, delivery: own, context, date };
    try {
      const sent = await format.transfer(input, context, (open) => sendDump({ ...transfer, open }));
      this.#sent = sent.staged;
      return sent;
    } catch (thrown) {
      if (thrown instanceof EngineError && thrown.code !== 'disk') work.refusal ??= thrown;
      throw thrown;
    }
  };

  async stage(copy: OpenBackupFile): Promise<void> {
    const { work, folder } = this.#at;
    const format = FORMATS[this.#level.engine];
    const staged = this.#sent ?? (await stageDatabase({ ...work, format, copy, folder }, this.#table));
    if (staged !== null) this.#at.keep(staged);
  }
}

/**
 * Writes a database backup in a form that standard tools accept: decrypted, decompressed, and with any server log
 * replayed.
 * @param input an already decrypted file or folder
 */
async function writePlainCopy(input: BackupInput, copy: string, context: BackupContext): Promise<void> {
  const folder = folderOfInput(input);
  if (folder === null) return void (await readCompressed(input, { unpackTo: copy }, context));
  mkdirSync(copy, { mode: 0o700 });
  await copyTree(folder, copy, context.signal);
}
