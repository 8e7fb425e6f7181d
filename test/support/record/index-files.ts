/** Accesses the index files directly, as an external program would. */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IndexFileName } from '../../../electron/engine/audit-log/journal/journal.ts';

/** Modifies a file's JSON and updates its checksum to match. */
export function forgeIndexFile(dataDir: string, name: IndexFileName, change: (json: string) => string): void {
  const path = join(dataDir, 'index', name);
  const json = readFileSync(path, 'utf8').slice(65);
  const forged = change(json);
  if (forged === json) throw new Error(`Nothing was changed in ${path}.`);
  writeFileSync(path, `${hash('sha256', forged, 'hex')}\n${forged}`);
}
