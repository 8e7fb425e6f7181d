/** Writes a MongoDB dump for mongorestore on the target, and lists the collections that it populates. */
import { mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isFolder, listFiles } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { copyTree } from '../../contents/copy-tree.ts';
import type { BackupContext } from '../../core/context.ts';
import { readCompressed } from '../../layers/read-compressed.ts';
import type { OwnedDump } from '../format.ts';
import { MongoArchive } from './read-mongo-archive.ts';
import { soleDatabaseOf } from './restore-mongodump.ts';

export async function writeMongodump(path: string, file: string, context: BackupContext): Promise<OwnedDump> {
  const form = isFolder(path) ? 'folder' : 'archive';
  const names = await (form === 'folder' ? writeFolder : writeArchive)(path, file, context);
  // admin, config and local exist on every server, and the oplog does not belong to a database.
  const collections = names
    .filter((name) => !/^(?:admin|config|local|)\./u.test(name))
    .map((name) => name.replace(/^([^.]+\.)system\.buckets\./u, '$1'));
  const databases = [...new Set(collections.map((name) => name.slice(0, name.indexOf('.'))))];
  const noRoles = { roles: new Map<string, string>(), owners: [], mainOwner: null };
  return { form, database: null, encoding: null, databases, collections, ...noRoles };
}

async function writeArchive(path: string, file: string, context: BackupContext): Promise<string[]> {
  const archive = new MongoArchive();
  await readCompressed(path, { take: (chunk) => archive.push(chunk), unpackTo: file }, context);
  return [...archive.end().collections.keys()];
}

async function writeFolder(path: string, folder: string, { signal }: BackupContext): Promise<string[]> {
  const into = join(folder, soleDatabaseOf(path) ?? '');
  mkdirSync(into, { recursive: true, mode: 0o700 });
  await copyTree(path, into, signal);
  return listFiles(folder).flatMap(({ path: file }) => {
    const name = /^(.+)\.bson(?:\.gz)?$/u.exec(basename(file))?.[1];
    if (name === undefined || dirname(file) === folder) return [];
    return [`${basename(dirname(file))}.${attempt(() => decodeURIComponent(name.replaceAll('+', ' '))) ?? name}`];
  });
}
