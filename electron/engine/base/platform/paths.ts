/** How paths and file names differ between systems. */
import { posix, win32 } from 'node:path';

export function pathRules(platform: NodeJS.Platform): typeof posix {
  return platform === 'win32' ? win32 : posix;
}

/** As checksum lists, manifests and patterns write a path. Outside Windows a backslash is part of a name. */
export function toSlashes(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'win32' ? path.replaceAll('\\', '/') : path;
}

/** The rest of `path` below `folder`, with slashes; null when it is not below it. Links and `..` are not resolved. */
export function pathBelow(folder: string, path: string, platform: NodeJS.Platform = process.platform): string | null {
  const [start, whole] = [`${toSlashes(folder, platform)}/`, toSlashes(path, platform)];
  const head = whole.slice(0, start.length);
  const isBelow = platform === 'win32' ? head.toLowerCase() === start.toLowerCase() : head === start;
  return isBelow ? whole.slice(start.length) : null;
}

const RESERVED_ON_WINDOWS = /[<>:"|?*\\\p{Cc}]|[. ]$|^(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$)/iu;

/** Whether a file can have this relative path. Windows would write `a:b` into a hidden stream of the file `a`. */
export function isStorableName(name: string, platform: NodeJS.Platform = process.platform): boolean {
  return platform !== 'win32' || !name.split('/').some((part) => RESERVED_ON_WINDOWS.test(part));
}
