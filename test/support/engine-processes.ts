import { readdirSync, readFileSync } from 'node:fs';

/**
 * Returns the PIDs of the engine's utility processes for a data folder. Chromium passes each of them a profile path
 * inside that folder.
 */
export function enginePids(dataDir: string): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/u.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
        return words.includes('node.mojom.NodeService') && words.includes(dataDir);
      } catch {
        return false; // The process has already exited.
      }
    });
}
