/** Verifies an audit pack on this computer's disk, with the code that the browser verifier runs. */
import { constants, lstatSync, openAsBlob, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { PackVerification } from '../../../contract/audit-pack.ts';
import { EngineError } from '../../../contract/errors.ts';
import { parseFingerprint } from '../../../verifier/fingerprint.ts';
import { isZip } from '../../../verifier/inspect-file.ts';
import { inspectPack, inspectZip } from '../../../verifier/inspect-pack.ts';
import type { SourceFile } from '../../../verifier/pack-source.ts';
import { decideVerdict, type Inspection } from '../../../verifier/verdict.ts';
import { isFile, isFolder, readChunks } from '../../base/files/file-access.ts';
import { hintForReading } from '../../base/files/path-hint.ts';
import { readDeviceVkey, readTrustedKeys } from '../../data-folder/open/trusted-keys.ts';

/** Returns false for anything that is neither a folder nor a zip, including a file that cannot be read. */
export async function isPack(path: string): Promise<boolean> {
  try {
    return isFolder(path) || (isFile(path) && (await isZip(await openAsBlob(path), path)));
  } catch {
    return false;
  }
}

/** Links, pipes and devices are listed but never opened. */
function listFolder(folder: string, prefix = ''): SourceFile[] {
  return readdirSync(folder).flatMap((name) => {
    const file = join(folder, name);
    const stats = lstatSync(file);
    if (stats.isDirectory()) return listFolder(file, `${prefix}${name}/`);
    const read: SourceFile['read'] = async (take) => {
      for (const chunk of readChunks(file, constants.O_RDONLY | constants.O_NOFOLLOW)) take(chunk);
    };
    return [{ path: prefix + name, size: stats.size, isRegular: stats.isFile(), read }];
  });
}

async function inspect(path: string): Promise<Inspection> {
  try {
    return await (isFolder(path) ? inspectPack({ files: listFolder(path) }) : inspectZip(await openAsBlob(path)));
  } catch (cause) {
    throw new EngineError('not-found', `Failed to read ${path}.`, { hint: hintForReading(path, cause), cause });
  }
}

/** @throws EngineError `usage` */
export function requireFingerprint(typed: string): string {
  const parsed = parseFingerprint(typed);
  if ('fingerprint' in parsed) return parsed.fingerprint;
  throw new EngineError('usage', 'The device key fingerprint is invalid.', { hint: parsed.mistake });
}

/**
 * @param given Device key fingerprints or verifier keys, as typed. If there are none, the keys that this laptop trusts count.
 * @throws EngineError `usage` if a fingerprint is mistyped, or `not-found` if the pack cannot be read.
 */
export async function verifyPack(dataDir: string, path: string, given: readonly string[]): Promise<PackVerification> {
  const expected = given.map(requireFingerprint);
  const trusted = readTrustedKeys(dataDir, readDeviceVkey(dataDir)).map(({ vkey }) => vkey);
  return decideVerdict(await inspect(path), expected, trusted);
}
