/**
 * Parses a path that was typed, pasted or dropped at a prompt. No shell is involved, so this handles quotes, `\ `
 * escapes and a leading `~`.
 */
import { pathRules, toSlashes } from '../platform/paths.ts';

export function parseTypedPath(typed: string, home: string, platform: NodeJS.Platform = process.platform): string {
  const text = typed.trim();
  const inside = /^(?<mark>['"])(?<path>.+)\k<mark>$/u.exec(text)?.groups?.['path'];
  const path = inside ?? (platform === 'win32' ? text : text.replace(/\\(?=[ '"()&])/gu, ''));
  return path === '~' || toSlashes(path, platform).startsWith('~/')
    ? pathRules(platform).join(home, path.slice(1))
    : path;
}
