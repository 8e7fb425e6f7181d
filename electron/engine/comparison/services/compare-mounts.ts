/** Compares what a service has mounted, and where it can write. No side effects. */
import { posix } from 'node:path';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import { isUp, type ServicePair } from './judge-state.ts';
import type { MeasuredMount, WriteAccess } from './measured.ts';

const NAMED_PATHS = 3;
const NEEDS_ROOT =
  'Testing write access needs root, setpriv and GNU find on the host, and a running process of the user.';

function describeSource({ kind, source, device }: MeasuredMount): string {
  if (kind === 'anonymous') return 'Anonymous volume';
  if (kind === 'bind') return source;
  return device === undefined ? `Volume ${source}` : `Volume ${source} at ${device}`;
}

function isSameSource(production: MeasuredMount, found: MeasuredMount): boolean {
  if (production.kind !== found.kind) return false;
  if (production.kind === 'anonymous') return true;
  const hasDevices = production.device !== undefined && found.device !== undefined;
  return production.source === found.source && (!hasDevices || production.device === found.device);
}

/** Leaves out the paths below a folder that is listed itself. */
function lostPaths(production: WriteAccess, found: WriteAccess): string[] {
  const writable = new Set(production.writable);
  const lost = new Set(found.denied.filter(({ digest }) => writable.has(digest)).map(({ path }) => path));
  if (lost.has('')) return [''];
  return [...lost].filter((path) => !lost.has(posix.dirname(path))).toSorted();
}

function compareAccess(pair: ServicePair, production: MeasuredMount, found: MeasuredMount): ComparisonRow[] {
  const { name, users } = pair.production;
  const { target } = production;
  const item = `Write access of ${name} to ${target}`;
  const successor = found.access.find(({ user }) => !users.includes(user));
  const writers = production.access.filter(({ writable }) => writable.length > 0);
  return writers.flatMap((before) => {
    const cells: Cells = { part: 'services', item, production: `User ${before.user} can write`, found: 'Not tested' };
    const after = found.access.find(({ user }) => user === before.user) ?? successor;
    if (after === undefined) return [notCompared(cells, NEEDS_ROOT)];
    const lost = lostPaths(before, after);
    if (lost.length === 0) return [];
    const named = lost.slice(0, NAMED_PATHS).map((path) => posix.join(target, path));
    const more = lost.length > named.length ? ` and ${lost.length - named.length} more` : '';
    const text = `User ${after.user} cannot write to ${named.join(', ')}${more}`;
    return [different({ ...cells, found: text }, { identity: [name, 'write', target, ...lost], effect: 'not-ready' })];
  });
}

/** Returns no row for a mount that matches. */
export function compareMounts(pair: ServicePair): ComparisonRow[] {
  const { name, mounts } = pair.production;
  return mounts.flatMap((production) => {
    const { target } = production;
    const differs = (found: string): ComparisonRow =>
      different(
        { part: 'services', item: `Mount ${target} of ${name}`, production: describeSource(production), found },
        { identity: [name, 'mount', target, found], effect: 'not-ready' },
      );
    const found = pair.found.mounts.find((mount) => mount.target === target);
    if (found === undefined) return [differs('Not mounted')];
    if (!isSameSource(production, found)) return [differs(describeSource(found))];
    if (found.is_read_only && !production.is_read_only) return [differs('Read-only')];
    if (!isUp(pair.found)) return [];
    if (production.access.length > 0 || found.access.every(({ denied }) => denied.length === 0))
      return compareAccess(pair, production, found);
    const item = `Write access of ${name} to ${target}`;
    return [notCompared({ part: 'services', item, production: 'Not tested', found: 'Partly denied' }, NEEDS_ROOT)];
  });
}
