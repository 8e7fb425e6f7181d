/** Backups that Blackstart knows and does not open. They are named with what to do, and are never green. */
import { findStoredTables, TABLE_FILE } from '../contents/mariadb/table-files.ts';
import type { FoundFault } from '../core/fault.ts';
import type { Marks } from './format.ts';
import { findWalGFault } from './wal-g.ts';
import type { Place } from '../sources/place.ts';

export interface UnopenedKind {
  title: string;
  marks: Pick<Marks, 'bytes' | 'folder' | 'members'>;
  isDatabase: boolean;
  advice: string;
  /** It may be no backup at all, so it brings no more than a warning. */
  isDoubtful?: boolean;
  /** Of a folder that is usually a piece of another kind. It counts only outside of any other, and if its marks fit this. */
  isLoosePiece?(marks: readonly string[]): boolean;
  /** Of a folder: what the names of its files alone show to be wrong. @param marks those that fit `marks.folder` */
  findFault?(at: string, marks: readonly string[], place: Place): Promise<FoundFault | null>;
}

const byItsProgram = (
  title: string,
  marks: UnopenedKind['marks'],
  isDatabase: boolean,
  command: string,
): UnopenedKind => ({
  title,
  marks,
  isDatabase,
  advice: `Blackstart cannot open this kind (${title}). Test it with: ${command}`,
});
const dataFolder = (server: string, folder: RegExp, dump: string): UnopenedKind => ({
  title: `Data folder of ${server}`,
  marks: { folder },
  isDatabase: true,
  advice: `Blackstart cannot start a copied data folder of ${server}. Back the database up with ${dump} too, and prove that.`,
});

/** @param title of the format that a folder looks like, although its main files are missing */
export const remainsOf = (title: string, members: RegExp): UnopenedKind => ({
  title: `${title}, incomplete`,
  marks: { members },
  isDatabase: false,
  isDoubtful: true,
  advice: `It looks like a ${title} whose main files are missing, so nothing can be restored from it. If it is a backup, check the job that copies it.`,
});

/** Known by the names of its volumes. */
export const SPANNED_ZIP: UnopenedKind = {
  title: 'zip archive in several volumes',
  marks: {},
  isDatabase: false,
  advice:
    'Blackstart cannot open a zip in several volumes. Join them, and prove that file: zip -s 0 NAME.zip --out JOINED.zip',
};

export const UNOPENED_KINDS: readonly UnopenedKind[] = [
  byItsProgram(
    'Kopia repository',
    { folder: /\/kopia\.repository(?:\.f)?$/u },
    false,
    'kopia snapshot verify --verify-files-percent=100',
  ),
  {
    ...byItsProgram('WAL-G backup of PostgreSQL', { folder: /\/basebackups_005\/.+$/u }, true, 'wal-g backup-fetch'),
    findFault: findWalGFault,
  },
  byItsProgram('Proxmox disk image', { bytes: /^VMA\0/u }, false, 'vma verify'),
  dataFolder(
    'MariaDB or MySQL',
    /\/(?:ibdata1|mysql\.ibd|aria_log_control|mysql\/user\.frm)$/u,
    'mariadb-dump or mysqldump',
  ),
  {
    title: 'Table files of MariaDB or MySQL',
    marks: { folder: TABLE_FILE, members: TABLE_FILE },
    isDatabase: true,
    advice:
      'No server starts from table files without the rest of its data folder. Back the database up with mariadb-dump or mysqldump, and prove that.',
    isLoosePiece: (marks) => findStoredTables(marks).described.length > 0,
  },
  dataFolder('MongoDB', /\/WiredTiger$/u, 'mongodump'),
];

export function detectUnopenedKind(head: Buffer): UnopenedKind | undefined {
  const text = head.toString('latin1');
  return UNOPENED_KINDS.find(({ marks }) => marks.bytes?.test(text));
}
