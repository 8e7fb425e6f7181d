/** Lists the local files that a system's targets refer to. */
import type { InheritedSystem } from '../../../contract/runbook.ts';
import type { Target, SystemFile } from '../../../contract/system.ts';
import { databaseOf } from '../../databases/registry.ts';
import { ownPathOf } from './rebuild/data-of-target.ts';

type Places = Readonly<Record<string, Target | 'temporary' | 'none'>>;

/** Returns the paths as written, with templates unexpanded. */
export function listTargetFiles({ places = {}, rehearsal }: SystemFile): InheritedSystem['files'] {
  const all = [places, { ...places, ...rehearsal?.places }].flatMap((named: Places) =>
    Object.values(named).flatMap((place) => (typeof place === 'object' && isOnLaptop(place, named) ? [place] : [])),
  );
  const distinct = (paths: (string | undefined)[]): string[] => [...new Set(paths.flatMap((path) => path ?? []))];
  return { keys: distinct(all.map(keyFileOf)), live: distinct(all.map(ownPathOf)) };
}

function isOnLaptop(place: Exclude<Target, 'laptop'>, places: Places): boolean {
  return !('on' in place) || place.on === undefined || (places[place.on] ?? place.on) === 'laptop';
}

function keyFileOf(place: Exclude<Target, 'laptop'>): string | undefined {
  if ('ssh' in place) return place.identity;
  if ('kubernetes' in place) return place.kubeconfig;
  if ('aws' in place) return place.credentials;
  return databaseOf(place)?.target.options;
}
