/** Detects the backup at a location that the user entered. */
import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { RecognisedBackup } from '../../../contract/restore-test.ts';
import { isFolder } from '../../base/files/file-access.ts';

export interface KnownBackup {
  engine: BackupFormatId;
  at: string;
}

/**
 * Returns null unless the path is a single local backup that needs no key. The answer is free text, such as "on tape".
 */
export async function findKnownBackup(
  path: string,
  recognise: (at: string) => Promise<RecognisedBackup>,
): Promise<KnownBackup | null> {
  if (!isAbsolute(path) || !existsSync(path)) return null;
  try {
    const { engine, needs, pattern, others } = await recognise(path);
    return engine === null || needs !== null || (others.length > 0 && isFolder(path)) ? null : { engine, at: pattern };
  } catch (thrown) {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  }
}
