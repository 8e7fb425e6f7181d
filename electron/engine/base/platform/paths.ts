/** Handles platform differences in paths and file names. */
import { posix, win32 } from 'node:path';

export function pathRules(platform: NodeJS.Platform): typeof posix {
  return platform === 'win32' ? win32 : posix;
}

/**
 * Converts to forward slashes, as used in checksum lists, manifests and patterns. Outside Windows, a backslash is a
 * valid file name character.
 */
export function toSlashes(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'win32' ? path.replaceAll('\\', '/') : path;
}

/**
 * Returns `path` relative to `folder` with forward slashes, or null if it is outside. Symlinks and `..` are not
 * resolved.
 */
export function pathBelow(folder: string, path: string, platform: NodeJS.Platform = process.platform): string | null {
  const start = `${toSlashes(folder, platform)}/`;
  const whole = toSlashes(path, platform);
  const head = whole.slice(0, start.length);
  const isBelow = platform === 'win32' ? head.toLowerCase() === start.toLowerCase() : head === start;
  return isBelow ? whole.slice(start.length) : null;
}

const RESERVED_ON_WINDOWS = /[<>:"|?*\\\p{Cc}]|[. ]$|^(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$)/iu;

/**
 * Returns true if the relative path is valid on this platform. Windows would write `a:b` to an alternate data stream of
 * `a`.
 */
export function isStorableName(name: string, platform: NodeJS.Platform = process.platform): boolean {
  return platform !== 'win32' || !name.split('/').some((part) => RESERVED_ON_WINDOWS.test(part));
}
