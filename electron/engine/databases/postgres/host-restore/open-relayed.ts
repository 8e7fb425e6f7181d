/** Opens the folders of a physical backup and of its WAL archive, wherever they are stored. */
import { join, posix } from 'node:path';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../../contract/restore-test.ts';
import { isFile, isFolder } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import { findLinkedPieces } from '../base-backup/data-files.ts';
import { FolderOpener } from '../../../backups/sources/folder-opener.ts';
import { isReadAsRemote } from '../../../backups/sources/remote/open-remote.ts';
import { isS3Address } from '../../../backups/sources/s3/s3-address.ts';
import type { RelayedFolder } from './relay-files.ts';
import { placeBaseBackup, placePgBackRest, placeWal } from './relayed-files.ts';

/** A restore point whose catalogue and WAL archive this laptop has listed. */
export interface ListedBackup {
  backup: RecognisedBackup;
  copy: DatedRestorePoint;
  spec: BackupSpec;
  facts: BackupFacts;
}

const ONE_ARCHIVE = /\.(?:tar(?:\.\w+)?|tgz)$/u;

/** The stores stay connected until `work` returns. */
export async function withRelayedFolders<T>(
  listed: ListedBackup,
  context: BackupContext,
  work: (folders: RelayedFolder[]) => Promise<T>,
): Promise<T> {
  const opener = new FolderOpener(listed.spec, context);
  try {
    return await work(await openFolders(listed, opener, context));
  } finally {
    opener.close();
  }
}

async function openFolders(
  listed: ListedBackup,
  opener: FolderOpener,
  context: BackupContext,
): Promise<RelayedFolder[]> {
  const { backup, copy, spec, facts } = listed;
  const { stanza = '', wal_start: firstSegment = '' } = facts;
  if (spec.engine === 'pgbackrest') {
    const labels = backup.copies.map(({ name }) => name);
    const place = placePgBackRest({ stanza, label: copy.name, labels, firstSegment });
    return [{ folder: await opener.open(spec.at), place }];
  }
  const folders: RelayedFolder[] = [];
  for (const [number, at] of locateChain(listed).entries()) {
    folders.push(await openBaseBackup(at, number, opener));
    if (spec.engine === 'barman' || isReadAsRemote(at) || isS3Address(at)) continue;
    folders.push(...(await openLinkedFolders(context.resolve(at), number, opener)));
  }
  const archive = spec.engine === 'barman' ? `${spec.at}/wals` : spec.wal;
  if (archive === undefined || firstSegment === '') return folders;
  return [...folders, { folder: await opener.open(archive), place: placeWal(firstSegment) }];
}

/** Returns the address of the full backup, and of each increment after it. */
export function locateChain({ copy, spec, facts }: ListedBackup): string[] {
  const { depends_on: earlier = [] } = facts;
  if (spec.engine !== 'barman') return [...earlier, spec.at];
  // A remote repository was listed in a temporary copy.
  return [...earlier, copy.name].map((at) => `${spec.at}/base/${posix.basename(at)}`);
}

async function openBaseBackup(at: string, number: number, opener: FolderOpener): Promise<RelayedFolder> {
  if (ONE_ARCHIVE.test(at)) {
    const folder = await opener.open(at.replace(/\/[^/]*$/u, ''));
    return { folder, place: (name) => (name === posix.basename(at) ? `${number}.archives/base.tar` : null) };
  }
  const folder = await opener.open(at);
  const names = folder.files.map(({ name }) => name);
  return { folder, place: placeBaseBackup(names, number) };
}

/** A plain pg_basebackup backup has links to its tablespaces, and perhaps to its WAL. */
async function openLinkedFolders(path: string, number: number, opener: FolderOpener): Promise<RelayedFolder[]> {
  const pieces = isFolder(path) ? findLinkedPieces(path, isFile(join(path, 'backup_manifest'))) : [];
  const folders: RelayedFolder[] = [];
  for (const piece of pieces)
    folders.push({ folder: await opener.open(piece.path), place: (name) => `${number}/${piece.into}${name}` });
  return folders;
}
