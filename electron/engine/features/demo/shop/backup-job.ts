/** The shop's own backup job: an encrypted tar archive of the paths on its list. It knows nothing about the rest. */
import { lstatSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Encrypter, identityToRecipient } from 'age-encryption';
import { pack } from 'tar-stream';
import { iso } from '../../../../contract/wording.ts';
import type { BackupPeriod } from '../../../comparison/occasion.ts';
import { keyFileOf, type ShopFolders } from './shop-files.ts';

/** Lists a path and everything below it, each folder before its entries. */
export function listTree(top: string, path: string): string[] {
  if (!lstatSync(join(top, path)).isDirectory()) return [path];
  const below = readdirSync(join(top, path)).map((name) => (path === '' ? name : `${path}/${name}`));
  return [path, ...below.flatMap((one) => listTree(top, one))];
}

/** It keeps only its latest backup. */
export async function runBackupJob(
  folders: ShopFolders,
  paths: readonly string[],
  fileName?: string,
): Promise<BackupPeriod> {
  const { server, backups } = folders;
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(readFileSync(keyFileOf(folders), 'utf8')));
  const startedMs = Date.now();
  const archive = pack();
  for (const name of paths.flatMap((path) => listTree(server, path))) {
    const file = lstatSync(join(server, name));
    const header = { name, mode: file.mode & 0o777, mtime: file.mtime, uid: file.uid, gid: file.gid };
    if (file.isDirectory()) archive.entry({ ...header, type: 'directory' });
    else archive.entry(header, readFileSync(join(server, name)));
  }
  archive.finalize();
  const encrypted = await encrypter.encrypt(new Uint8Array(await buffer(archive)));
  for (const earlier of readdirSync(backups)) rmSync(join(backups, earlier));
  const datedName = `shop-${iso(startedMs).replace(/[-:]|\.\d+/gu, '')}.tar.age`;
  writeFileSync(join(backups, fileName ?? datedName), encrypted);
  return { startedMs, endedMs: Date.now() };
}
