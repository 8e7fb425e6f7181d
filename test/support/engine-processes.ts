import { readdirSync, readFileSync } from 'node:fs';

/** The utility processes that run the engine over a data folder; Chromium names the window's folder in it to each. */
export function enginePids(dataDir: string): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/u.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
        return words.includes('node.mojom.NodeService') && words.includes(dataDir);
      } catch {
        return false; // it ended meanwhile
      }
    });
}
