/**
 * Backup formats that Blackstart detects but cannot open. They are reported with advice and never count as verified.
 */
import { posix } from 'node:path';
import { findStoredTables, TABLE_FILE } from '../../databases/mysql/server/table-files.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { findWalGap, segmentOf } from '../../databases/postgres/replay/wal-names.ts';
import { type CopiedDirectory, MONGODB_DIRECTORY, MYSQL_DIRECTORY } from '../../backups/formats/copied-directory.ts';
import { type UnopenedKind, ofOtherTool, BORG_2 } from '../../backups/formats/unopened-kind.ts';

const dataFolder = (server: string, folder: RegExp, directory: CopiedDirectory): UnopenedKind => ({
  title: `${server} data directory`,
  marks: { folder },
  isDatabase: true,
  directory,
  advice: `A copied ${server} data directory is tested in a rehearsal, with production's own software. To add its system, run: blackstart system add`,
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

const DUPLICATI_FILE = /\/[^/]+-(?:\d{8}T\d{6}Z\.dlist|[bi][\da-f]+\.d(?:block|index))\.\w+(?:\.\w+)?$/u;
/** Each of its volumes is a valid zip archive, even if the others are lost. */
export const DUPLICATI = ofOtherTool(
  'Duplicati backup',
  { folder: DUPLICATI_FILE, members: DUPLICATI_FILE },
  'Run: duplicati-cli restore URL "*" --restore-path=FOLDER --restore-permissions=true',
);

const PBS_GROUP = '/(?:vm|ct|host)/[^/]+';
const PBS_SNAPSHOT = String.raw`${PBS_GROUP}/\d{4}-\d\d-\d\dT\d\d.\d\d.\d\dZ`;
/** In a namespace, a listing may end at the snapshot's folder. */
const PBS_FILE = String.raw`(?:/ns/[^/]+)*${PBS_SNAPSHOT}/[^/]+\.(?:[df]idx|blob)$|(?:/ns/[^/]+)+${PBS_SNAPSHOT}$|/\.chunks/[\da-f]{4}/[\da-f]{64}$`;
/** Matches a whole backup store, or the copy of one volume's folder. */
const LONGHORN_FILE =
  /(?<=\/backupstore)\/volumes\/[\da-f]{2}(?:\/[\da-f]{2}(?:\/.*)?)?$|\/backups\/backup_backup-[\da-f]{16}\.cfg$/u;
const EACH_STREAM = 'Decompress the full stream and each incremental one, and run for each in order:';

/** A completed backup has a sentinel file, named after its first WAL segment. */
const FINISHED = /\/base_([0-9A-F]{24})\w*_backup_stop_sentinel\.json$/u;

/** WAL-G backups are not opened, but their file names can show that the latest backup is unrecoverable. */
async function findWalGFault(at: string, marks: readonly string[], place: BackupLocation): Promise<FoundFault | null> {
  const first = marks
    .flatMap((mark) => FINISHED.exec(mark)?.[1] ?? [])
    .toSorted()
    .at(-1);
  if (first === undefined) return null;
  const segments = (await place.list(`${at}/wal_005`)).flatMap((file) => segmentOf(posix.basename(file.at)) ?? []);
  return findWalGap(segments, { first, last: first }, true);
}

export const UNOPENED_KINDS: readonly UnopenedKind[] = [
  ofOtherTool(
    'Kopia repository',
    { folder: /\/kopia\.repository(?:\.f)?$/u },
    'Connect to the repository, then run: kopia restore SNAPSHOT FOLDER',
  ),
  DUPLICATI,
  BORG_2,
  ofOtherTool(
    'Proxmox Backup Server datastore',
    { folder: new RegExp(PBS_FILE, 'u'), members: new RegExp(`${PBS_FILE}|${PBS_GROUP}/owner$`, 'u') },
    'For a VM, mount the device from "proxmox-backup-client map SNAPSHOT DISK.img". Otherwise run: proxmox-backup-client restore SNAPSHOT root.pxar FOLDER --repository HOST:DATASTORE',
  ),
  ofOtherTool(
    'Longhorn backup',
    { folder: LONGHORN_FILE },
    'Run this in the longhorn-engine image, then mount volume.raw: longhorn backup restore-to-file "URL?backup=BACKUP&volume=VOLUME" --output-file volume.raw --output-format raw',
  ),
  ofOtherTool(
    'ZFS send stream',
    // The first record has the magic number 0x2F5BACBAC, in the sender's byte order.
    { bytes: /^\0{4}.{4}(?:\xac\xcb\xba\xf5\x02\0{3}|\0{3}\x02\xf5\xba\xcb\xac)/su },
    `${EACH_STREAM} zfs receive -o mountpoint=FOLDER -o readonly=on POOL/NEW < FILE`,
  ),
  ofOtherTool('Btrfs send stream', { bytes: /^btrfs-stream\0/u }, `${EACH_STREAM} btrfs receive -f FILE FOLDER`),
  ofOtherTool(
    'Proxmox VMA archive',
    { bytes: /^VMA\0/u },
    'Decompress it, run this, then mount the raw disks: vma extract FILE.vma DISKS',
  ),
  {
    title: 'lzop file',
    marks: { bytes: /^\x89LZO\0/u },
    isDatabase: false,
    advice: 'lzop compression is not supported. Decompress the file, then test the result: lzop -d FILE',
  },
  {
    title: 'WAL-G backup of PostgreSQL',
    marks: { folder: /\/basebackups_005\/.+$/u },
    isDatabase: true,
    advice: 'This backup format is not supported (WAL-G backup of PostgreSQL). Test it with: wal-g backup-fetch',
    findFault: findWalGFault,
  },
  dataFolder('MariaDB or MySQL', /\/(?:ibdata1|mysql\.ibd|aria_log_control|mysql\/user\.frm)$/u, MYSQL_DIRECTORY),
  {
    title: 'MariaDB or MySQL table files',
    marks: { folder: TABLE_FILE, members: TABLE_FILE },
    isDatabase: true,
    advice:
      'A server cannot start from table files without the rest of its data directory. Back up the database with mariadb-dump or mysqldump, and test that backup.',
    isLoosePiece: (marks) => findStoredTables(marks).described.length > 0,
  },
  dataFolder('MongoDB', /\/WiredTiger$/u, MONGODB_DIRECTORY),
];

export function detectUnopenedKind(head: Buffer): UnopenedKind | undefined {
  const text = head.toString('latin1');
  return UNOPENED_KINDS.find(({ marks }) => marks.bytes?.test(text));
}
