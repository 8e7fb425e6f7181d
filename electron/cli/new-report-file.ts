import { lstatSync } from 'node:fs';

/** Returns a path that is not in use, so an earlier export, which may be signed, is never overwritten. */
export function newReportFile(stem: string, extension: string): string {
  for (let number = 1; ; number += 1) {
    const path = `${stem}${number === 1 ? '' : `-${number}`}.${extension}`;
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return path;
  }
}
