/** A path as people type, paste or drop it at a prompt, which no shell reads: in quotes, with `\ ` for a space, from `~` on. */
import { pathRules, toSlashes } from '../platform/paths.ts';

export function parseTypedPath(typed: string, home: string, platform: NodeJS.Platform = process.platform): string {
  const text = typed.trim();
  const inside = /^(?<mark>['"])(?<path>.+)\k<mark>$/u.exec(text)?.groups?.['path'];
  const path = inside ?? (platform === 'win32' ? text : text.replace(/\\(?=[ '"()&])/gu, ''));
  return path === '~' || toSlashes(path, platform).startsWith('~/')
    ? pathRules(platform).join(home, path.slice(1))
    : path;
}
