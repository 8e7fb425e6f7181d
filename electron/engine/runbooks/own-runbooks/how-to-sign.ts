/** Names the command that makes a runbook trusted, which depends on how it came to this laptop. */
import { dirname, join, sep } from 'node:path';
import { shellWord } from '../../../contract/quoting.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { folderOf, readAdditions } from './added-state.ts';
import { findManifestFolder } from '../format/manifest.ts';

export const isAtOrBelow = (path: string, folder: string): boolean => `${path}${sep}`.startsWith(join(folder, sep));

export function howToSign(
  { journal, dataDir }: { journal: Pick<JournalReader, 'events'>; dataDir: string },
  path: string,
): string {
  if (isAtOrBelow(path, kitRoot(dataDir))) return 'Import the recovery kit again with "blackstart kit setup FOLDER".';
  const addition = readAdditions(journal).findLast((one) =>
    isAtOrBelow(path, join(folderOf(one, dataDir), one.file ?? '')),
  );
  const args =
    addition === undefined
      ? `sign ${shellWord(findManifestFolder(path) ?? dirname(path))}`
      : `add ${shellWord(addition.from)} --sign`;
  return `Review its files, then sign them with "blackstart runbook ${args}".`;
}
