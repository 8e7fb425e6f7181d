/** What the sample data of all examples has in common: a folder that is replaced atomically, keys and certificates. */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { renameWithRetry, syncFile, syncFolder } from '../../base/files/durable-file.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';

export const CERTIFICATE_DAYS = 365;

/** @param fill Writes the sample data into an empty folder. */
export async function replaceSampleFolder(folder: string, fill: (empty: string) => Promise<void>): Promise<void> {
  const temporary = `${folder}.new-${randomBytes(6).toString('hex')}`;
  mkdirSync(temporary, { recursive: true, mode: 0o700 });
  await fill(temporary);
  syncTree(temporary);
  if (existsSync(folder)) renameWithRetry(folder, `${folder}.old-${randomBytes(6).toString('hex')}`);
  renameWithRetry(temporary, folder);
  syncFolder(dirname(folder));
  removeLeftovers(folder);
}

/** Removes what an interrupted `replaceSampleFolder` has left. */
function removeLeftovers(folder: string): void {
  for (const name of namesInFolder(dirname(folder))) {
    if (name.startsWith(`${basename(folder)}.new-`) || name.startsWith(`${basename(folder)}.old-`))
      rmSync(join(dirname(folder), name), { recursive: true, force: true });
  }
}

export function writeSecret(path: string, text: string): void {
  writeFileSync(path, `${text}\n`, { mode: 0o600 });
}

export async function writeCertificates(
  folder: string,
  request: { names: readonly string[]; addresses: readonly string[]; now: number },
): Promise<void> {
  const { makeServerCertificate } = await import('../../base/secrets/certificates.ts');
  const made = await makeServerCertificate({ ...request, days: CERTIFICATE_DAYS });
  writeFileSync(join(folder, 'ca.crt'), made.ca);
  writeFileSync(join(folder, 'server.crt'), made.certificate);
  writeFileSync(join(folder, 'server.key'), made.key, { mode: 0o600 });
}

/** Returns the relative paths of all files, sorted. */
export function filesBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => toSlashes(join(entry.parentPath, entry.name).slice(folder.length + 1)))
    .sort();
}

/** Returns `sha256sum` output for all files under a folder, excluding those in `except`. */
export function sumsOf(folder: string, except: readonly string[]): string {
  const digest = (name: string) =>
    createHash('sha256')
      .update(readFileSync(join(folder, name)))
      .digest('hex');
  return filesBelow(folder)
    .filter((name) => !except.includes(name))
    .map((name) => `${digest(name)}  ${name}\n`)
    .join('');
}

function syncTree(folder: string): void {
  for (const name of filesBelow(folder)) syncFile(join(folder, name));
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true }))
    if (entry.isDirectory()) syncFolder(join(entry.parentPath, entry.name));
  syncFolder(folder);
}
