import { existsSync, rmSync } from 'node:fs';

const MAX_ROUNDS = 100_000;

/**
 * Removes a folder in which another process, such as a dying server, may also be deleting files. If a file vanishes,
 * `rmSync` stops halfway without an error, which could leave restored data behind.
 */
export function removeTree(path: string, maxRetries = 5): void {
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    rmSync(path, { recursive: true, force: true, maxRetries });
    if (!existsSync(path)) return;
  }
}
