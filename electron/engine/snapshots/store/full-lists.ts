/** Reports the lists of a reading that have reached their limit. A source drops what does not fit. */
import { LINK_LIMITS } from '../../../contract/links.ts';
import { SNAPSHOT_LIMITS, type SnapshotGap } from '../../../contract/snapshot.ts';
import type { Reading } from './source.ts';

type List = [name: string, entries: readonly unknown[] | undefined, limit: number];

export function findFullLists({ deployment: { runtime, links }, values }: Reading): SnapshotGap[] {
  const server = runtime.kind === 'server' ? runtime : undefined;
  const lists: List[] = [
    ['secrets', Object.keys(values.secrets), SNAPSHOT_LIMITS.secrets],
    ['dependencies', links?.needs, LINK_LIMITS.entries],
    ['files with capabilities', server?.capabilities, SNAPSHOT_LIMITS.items],
    ['modified programs', server?.modified_programs, SNAPSHOT_LIMITS.items],
  ];
  return lists
    .filter(([, entries = [], limit]) => entries.length >= limit)
    .map(([name, , limit]) => ({
      prerequisite: 'config',
      severity: 'unknown',
      text: `Only the first ${limit} ${name} are recorded and checked. Exclude what does not belong to the system, then refresh the snapshot.`,
    }));
}
