/** Test helpers for `blackstart restore`. */
import { execFileSync } from 'node:child_process';
import { BackupRestore } from '../../electron/contract/restore.ts';
import type { CommandFolder } from './command-folder.ts';

export async function restoreIn(
  place: CommandFolder,
  ...words: string[]
): Promise<BackupRestore & { status: unknown }> {
  const result = await place.run('restore', ...words, '--json');
  if (result.stdout === '') throw new Error(result.stderr);
  return { ...BackupRestore.parse(result.json()), status: result.status };
}

/** @returns the script's output */
export const shellIn = ({ folder }: CommandFolder, script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd: folder, stdio: 'pipe', encoding: 'utf8' }).trim();
