/** Writes a MongoDB dump folder for mongorestore on the target, and lists the collections that it populates. */
import { mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { listFiles } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { copyTree } from '../../../backups/contents/copy-tree.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { type OwnedDump, WITHOUT_OWNERS } from '../../../backups/formats/dump-pass.ts';
import { findOplogIn } from './oplog.ts';
import { soleDatabaseOf } from './restore-mongodump.ts';

export async function writeMongodump(path: string, file: string, context: BackupContext): Promise<OwnedDump> {
  const collections = await writeFolder(path, file, context);
  return { ...describeCollections('folder', collections), oplog: findOplogIn(file) };
}

/** admin, config and local exist on every server, and the oplog does not belong to a database. */
export const isOfApplication = (collection: string): boolean => !/^(?:admin|config|local|)\./u.test(collection);

export function describeCollections(form: OwnedDump['form'], names: readonly string[]): OwnedDump {
  const collections = names.filter(isOfApplication).map((name) => name.replace(/^([^.]+\.)system\.buckets\./u, '$1'));
  const databases = [...new Set(collections.map((name) => name.slice(0, name.indexOf('.'))))];
  return { ...WITHOUT_OWNERS, form, databases, collections };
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
