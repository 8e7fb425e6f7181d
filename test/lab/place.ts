/** Locations of the lab's state, cache and programs. */
import { chmodSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { KUBERNETES_PROGRAMS } from '../support/kubernetes-programs.ts';
import type { LabPlace } from './unit.ts';

/** The PATH of a run. The machine's own kubectl may be too old for the lab cluster. */
export const LAB_PATH = `${KUBERNETES_PROGRAMS}:/usr/local/bin:/usr/bin:/bin`;

/**
 * State is kept under /var/tmp instead of $TMPDIR, because sockets need short paths and the lab account needs access.
 * Set BLACKSTART_LAB to use another folder for a second lab. The ports do not change, so two labs on one machine must
 * run different units.
 */
export function labPlace(): LabPlace {
  const state = process.env['BLACKSTART_LAB'] ?? '/var/tmp/blackstart-lab';
  const cache = process.env['BLACKSTART_LAB_CACHE'] ?? join(homedir(), '.cache', 'blackstart-lab');
  return { state, cache };
}

/** Returns a unit's state folder, creating it on first use. */
export function unitFolder(place: LabPlace, name: string): string {
  mkdirSync(place.state, { recursive: true });
  // An interrupted run can recreate this folder as private, which locks out the servers that drop privileges.
  chmodSync(place.state, 0o755);
  const folder = join(place.state, name);
  mkdirSync(folder, { recursive: true, mode: 0o755 });
  return folder;
}

/** Logs progress to stderr, which keeps stdout free for tables and JSON. */
export function say(text: string): void {
  process.stderr.write(`lab: ${text}\n`);
}
