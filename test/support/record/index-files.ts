/** The files of the index, as another program sees them. */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IndexFileName } from '../../../electron/engine/record/journal/journal.ts';

/** Changes the JSON of a file and gives it the checksum that fits. */
export function forgeIndexFile(dataDir: string, name: IndexFileName, change: (json: string) => string): void {
  const path = join(dataDir, 'index', name);
  const json = readFileSync(path, 'utf8').slice(65);
  const forged = change(json);
  if (forged === json) throw new Error(`Nothing was changed in ${path}.`);
  writeFileSync(path, `${hash('sha256', forged, 'hex')}\n${forged}`);
}
