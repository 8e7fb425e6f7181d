/** Decides which workloads stay stopped after a rebuild. */
import type { Deployment } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';

/** A job is paused even if the system file does not list it, because it may have been added since. */
export function pausedServices(
  { workloads, runtime }: Deployment,
  { paused = [], not_paused = [] }: SnapshotSettings,
): string[] {
  // A system file may name a unit without its suffix.
  const isListed = (name: string, list: readonly string[]): boolean =>
    list.includes(name) || ('units' in runtime && list.includes(name.replace(/\.service$/u, '')));
  const isTimer = (name: string): boolean => 'units' in runtime && /\.(?:timer|path)$/u.test(name);
  return workloads
    .filter(
      ({ name, role }) => isListed(name, paused) || isTimer(name) || (role === 'job' && !isListed(name, not_paused)),
    )
    .map(({ name }) => name);
}
