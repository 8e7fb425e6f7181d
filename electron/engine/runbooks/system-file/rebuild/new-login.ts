/** Decides whether a rebuild uses sudo. The new server may have another login than production had. */
import type { SystemFile, Target } from '../../../../contract/system.ts';
import { modelOf } from '../platforms/models.ts';

/** If true, the rebuild's commands use sudo unless the new login is root. */
export function rebuildsAsRoot({ snapshot, places }: Pick<SystemFile, 'snapshot' | 'places'>): boolean {
  const host = places?.[snapshot?.on ?? ''];
  if (snapshot === undefined || modelOf(snapshot).site !== 'server') return false;
  const wasRoot = typeof host === 'object' && 'ssh' in host && (host.sudo === true || host.ssh.startsWith('root@'));
  return wasRoot || modelOf(snapshot).mayBeRootless?.(snapshot) !== true;
}

export const withSudo = (place: Target): Target =>
  typeof place === 'object' && 'ssh' in place ? { ...place, sudo: true } : place;
