import type { DataItem } from '../../../contract/snapshot.ts';

/** Returns the host folder that a volume is bound to with driver options, or an empty string. */
export function deviceOf({ kind, path }: DataItem): string {
  return kind === 'volume' && path !== null && /^\/(?!dev\/)/u.test(path) && !path.endsWith('/_data') ? path : '';
}
