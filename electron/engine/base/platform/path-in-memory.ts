import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Suggests a path on a RAM disk, because deleted files can be recovered from a disk. Without one, returns `name`. */
export function suggestPathInMemory(name: string, ramDisk = '/dev/shm'): string {
  return existsSync(ramDisk) ? join(ramDisk, name) : name;
}
