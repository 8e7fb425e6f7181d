/**
 * Stores window preferences in a small file in Electron's user data folder. The renderer's session is in memory, so
 * Chromium persists nothing. Read and write errors are ignored.
 */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Preferences } from '../contract/preferences.ts';

const FILE = 'preferences.json';

/** @param folder the window's folder inside the data folder */
export function readPreferences(folder: string): Preferences {
  try {
    const read = Preferences.safeParse(JSON.parse(readFileSync(join(folder, FILE), 'utf8')));
    return read.success ? read.data : {};
  } catch {
    return {};
  }
}

/** Merges `change` into the saved preferences. */
export function savePreferences(folder: string, change: Preferences): void {
  const before = readPreferences(folder);
  const after = { ...before, ...change };
  if (JSON.stringify(after) === JSON.stringify(before)) return;
  const fresh = join(folder, `${FILE}.${process.pid}.tmp`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(fresh, `${JSON.stringify(after)}\n`, { mode: 0o600 });
    renameSync(fresh, join(folder, FILE));
  } catch {
    // The preference then lasts only until the window closes.
  }
}
