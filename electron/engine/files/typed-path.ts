/** A path as people type, paste or drop it at a prompt, which no shell reads: in quotes, with `\ ` for a space, from `~` on. */
import { join } from 'node:path';

export function parseTypedPath(typed: string, home: string): string {
  const text = typed.trim();
  const inside = /^(?<mark>['"])(?<path>.+)\k<mark>$/u.exec(text)?.groups?.['path'];
  const path = inside ?? text.replace(/\\(?=[ '"()&])/gu, '');
  return path === '~' || path.startsWith('~/') ? join(home, path.slice(1)) : path;
}
