/** Matches the targets in a system file with the data that a snapshot lists. */
import { posix } from 'node:path';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { parentNameOf } from '../resolved-targets.ts';

type Places = Pick<SystemFile, 'places'>;

/**
 * Returns the data item that a restore into this target brings back completely, or null. A folder inside a volume does
 * not stand for the volume.
 */
export function dataItemOfPlace(system: Places, name: string, { data }: Pick<Deployment, 'data'>): DataItem | null {
  const place = system.places?.[name];
  if (typeof place !== 'object') return null;
  const parent = system.places?.[parentNameOf(place) ?? ''];
  const find = (kind: DataItem['kind'], test: (item: DataItem) => boolean): DataItem | null =>
    data.find((item) => item.kind === kind && test(item)) ?? null;
  if ('volume' in place) return find('volume', (item) => item.name === literal(place.volume));
  if ('postgres' in place || 'mysql' in place) {
    const database = literal('postgres' in place ? place.postgres : place.mysql);
    const server = typeof parent === 'object' && 'container' in parent ? literal(parent.container ?? '') : null;
    return find(
      'database',
      (item) => item.name === database && (server === null || item.id === `database:${server}/${database}`),
    );
  }
  const path = pathOnHost(system, name);
  return path === null
    ? null
    : (find('folder', (item) => item.name === path) ?? find('volume', (item) => item.path === path));
}

const literal = (template: string): string => template.replaceAll('{{{{', '{{');

function pathOnHost(system: Places, name: string, depth = 0): string | null {
  const place = system.places?.[name];
  if (typeof place !== 'object' || depth > 8) return null;
  const own =
    'folder' in place ? place.folder : 'sqlite' in place ? place.sqlite : 'compose' in place ? place.compose : null;
  if (own === null) return null;
  const parentName = parentNameOf(place) ?? '';
  const parent = system.places?.[parentName];
  const above = typeof parent !== 'object' || 'ssh' in parent ? '/' : pathOnHost(system, parentName, depth + 1);
  return above === null ? null : posix.join(above, literal(own)).replace(/(?<=.)\/$/u, '');
}
