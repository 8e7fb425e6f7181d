/**
 * Backup formats that Blackstart detects but cannot open. They are reported with advice and never count as verified.
 */
import { findStoredTables, TABLE_FILE } from '../contents/mariadb/table-files.ts';
import type { FoundFault } from '../core/fault.ts';
import type { Marks } from './format.ts';
import { findWalGFault } from './wal-g.ts';
import type { BackupLocation } from '../sources/location.ts';

export interface UnopenedKind {
  title: string;
  marks: Pick<Marks, 'bytes' | 'folder' | 'members'>;
  isDatabase: boolean;
  advice: string;
  /** True if it may not be a backup at all, so it only causes a warning. */
  isDoubtful?: boolean;
  /**
   * For a directory that is usually part of another format. It only counts if it is outside any other backup and this
   * returns true.
   */
  isLoosePiece?(marks: readonly string[]): boolean;
  /**
   * Returns a fault that is evident from the directory's file names alone.
   * @param marks The files that match `marks.folder`.
   */
  findFault?(at: string, marks: readonly string[], place: BackupLocation): Promise<FoundFault | null>;
}

const unsupportedFormat = (
  title: string,
  marks: UnopenedKind['marks'],
  isDatabase: boolean,
  command: string,
): UnopenedKind => ({
  title,
  marks,
  isDatabase,
  advice: `This backup format is not supported (${title}). Test it with: ${command}`,
});
const dataFolder = (server: string, folder: RegExp, dump: string): UnopenedKind => ({
  title: `${server} data directory`,
  marks: { folder },
  isDatabase: true,
  advice: `Blackstart cannot start a server from a copied ${server} data directory. Also back up the database with ${dump}, and test that backup.`,
});

/** @param title Title of the format that the directory resembles, although its main files are missing. */
export const incompleteKindOf = (title: string, members: RegExp): UnopenedKind => ({
  title: `${title}, incomplete`,
  marks: { members },
  isDatabase: false,
  isDoubtful: true,
  advice: `This looks like a ${title}, but its main files are missing, so nothing can be restored from it. If it is a backup, check the job that copies it.`,
});

/** Detected by the file names of its volumes. */
export const SPANNED_ZIP: UnopenedKind = {
  title: 'split zip archive',
  marks: {},
  isDatabase: false,
  advice:
    'Split zip archives are not supported. Join the volumes, then test the resulting file: zip -s 0 NAME.zip --out JOINED.zip',
};

export const UNOPENED_KINDS: readonly UnopenedKind[] = [
  unsupportedFormat(
    'Kopia repository',
    { folder: /\/kopia\.repository(?:\.f)?$/u },
    false,
    'kopia snapshot verify --verify-files-percent=100',
  ),
  {
    ...unsupportedFormat(
      'WAL-G backup of PostgreSQL',
      { folder: /\/basebackups_005\/.+$/u },
      true,
      'wal-g backup-fetch',
    ),
    findFault: findWalGFault,
  },
  unsupportedFormat('Proxmox disk image', { bytes: /^VMA\0/u }, false, 'vma verify'),
  dataFolder(
    'MariaDB or MySQL',
    /\/(?:ibdata1|mysql\.ibd|aria_log_control|mysql\/user\.frm)$/u,
    'mariadb-dump or mysqldump',
  ),
  {
    title: 'MariaDB or MySQL table files',
    marks: { folder: TABLE_FILE, members: TABLE_FILE },
    isDatabase: true,
    advice:
      'A server cannot start from table files without the rest of its data directory. Back up the database with mariadb-dump or mysqldump, and test that backup.',
    isLoosePiece: (marks) => findStoredTables(marks).described.length > 0,
  },
  dataFolder('MongoDB', /\/WiredTiger$/u, 'mongodump'),
];

export function detectUnopenedKind(head: Buffer): UnopenedKind | undefined {
  const text = head.toString('latin1');
  return UNOPENED_KINDS.find(({ marks }) => marks.bytes?.test(text));
}
