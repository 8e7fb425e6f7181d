/**
 * The value of a restore point parameter that gives a time instead of a backup's name. A recovery uses it for backups
 * that it could not list, so that the `restore` step makes the selection.
 */
import { iso } from './wording.ts';

export interface RestoreLimit {
  /** No later backup is restored. */
  at: number;
  /** `until` also stops a WAL archive at that time. With `before`, it is replayed to its end. */
  kind: 'before' | 'until';
}

export const formatRestoreLimit = ({ kind, at }: RestoreLimit): string => `${kind} ${iso(at)}`;

export function parseRestoreLimit(value = ''): RestoreLimit | null {
  const [, kind, time = ''] = /^(before|until) (\d{4}-\d\d-\d\dT[\d:.]+Z)$/u.exec(value) ?? [];
  const at = Date.parse(time);
  return (kind === 'before' || kind === 'until') && !Number.isNaN(at) ? { kind, at } : null;
}

/** The other values leave the selection to the `restore` step. */
export const namesBackup = (value: string): boolean =>
  !['', 'latest'].includes(value) && parseRestoreLimit(value) === null;
