/** Reads backup_label, which pg_basebackup writes as the first member of base.tar. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { isFile } from '../../../base/files/file-access.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { timelineOf } from '../replay/wal-names.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { readCompressed } from '../../../backups/layers/read-compressed.ts';
import type { BackupLocation } from '../../../backups/sources/location.ts';

const LABEL_BYTES = 4096;
const LABEL_FILES = ['backup_label', ...['', '.gz', '.zst', '.lz4', '.bz2', '.xz'].map((end) => `base.tar${end}`)];
/** Enough for one block of every compression. */
const HEAD_BYTES = 5 * 2 ** 20;

interface WalPosition {
  lsn: string;
  timeline: number;
}

export interface BackupLabel {
  start: WalPosition;
  /** The WAL segment at which recovery starts. */
  firstSegment: string;
  /** For an incremental backup, the start of the backup that it builds on. */
  parent: WalPosition | null;
}

/** Returns null if the text has no label. */
export function parseBackupLabel(text: string): BackupLabel | null {
  const [, lsn, firstSegment] = /START WAL LOCATION: (\S+) \(file ([0-9A-F]{24})\)/u.exec(text) ?? [];
  if (lsn === undefined || firstSegment === undefined) return null;
  const [, parentLsn, parentTimeline] = /^INCREMENTAL FROM LSN: (\S+)\nINCREMENTAL FROM TLI: (\d+)$/mu.exec(text) ?? [];
  return {
    start: { lsn, timeline: Number(/^START TIMELINE: (\d+)$/mu.exec(text)?.[1] ?? timelineOf(firstSegment)) },
    firstSegment,
    parent: parentLsn === undefined ? null : { lsn: parentLsn, timeline: Number(parentTimeline) },
  };
}

export const isParentOf = ({ start }: BackupLabel, { parent }: BackupLabel): boolean =>
  start.lsn === parent?.lsn && start.timeline === parent.timeline;

/** @param head the first bytes of a decompressed tar archive */
export const isBaseTar = (head: string): boolean => head.startsWith('backup_label\0');

/** Returns the first decompressed bytes of a label or an archive, or an empty string if the file is unreadable. */
export async function readLabelText(path: string, context: BackupContext): Promise<string> {
  let text = '';
  const take = (chunk: Buffer): void => {
    text += chunk.toString('latin1', 0, LABEL_BYTES);
    if (text.length >= LABEL_BYTES) throw new Error('The label has been read.');
  };
  // The file may be only the beginning of an archive, so errors are expected.
  await readCompressed(path, { take }, context).catch(() => context.signal.throwIfAborted());
  return text;
}

const labelFilesOf = (backup: string): string[] => [...LABEL_FILES.map((name) => `${backup}/${name}`), backup];

export async function readLocalLabel(path: string, context: BackupContext): Promise<string> {
  const file = labelFilesOf(path).find((one) => isFile(one));
  return file === undefined ? '' : readLabelText(file, context);
}

/** Returns an empty string for a copied data directory, or if the label is unreadable. */
export function readStoredLabel(at: string, place: BackupLocation, context: BackupContext): Promise<string> {
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const head = join(folder, 'head');
    for (const file of labelFilesOf(at)) {
      // Only one of the files exists, so errors are expected.
      const text = await place.copyBeginning(file, HEAD_BYTES, head).then(
        () => readLabelText(head, context),
        () => '',
      );
      context.signal.throwIfAborted();
      rmSync(head, { force: true });
      if (text !== '') return text;
    }
    return '';
  });
}
