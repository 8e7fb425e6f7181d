/** Gives the files of a rootless engine the owners that its containers see, if the backup has the host's ids. */
import type { NamespaceIds } from '../../../contract/snapshot.ts';
import { withAclIds } from '../../backups/core/file-attributes.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';

type Ranges = NamespaceIds['users'];

function toInner(ranges: Ranges, id: number): number {
  const range = ranges.find(({ outer, count }) => id >= outer && id < outer + count);
  return range === undefined ? id : range.inner + id - range.outer;
}

/** The account's own id, such as 1000, usually exists in containers too, so it does not show where a backup was made. */
const isOnlyOuter = (ranges: Ranges, id: number): boolean =>
  toInner(ranges, id) !== id && !ranges.some(({ inner, count }) => id >= inner && id < inner + count);

/** @param namespaces Those that production has had, the most likely first. */
export function findUnshift(
  owners: readonly FileOwner[],
  namespaces: readonly NamespaceIds[] = [],
): (owner: FileOwner) => FileOwner {
  const namespace = namespaces.find(({ users, groups }) =>
    owners.some(({ uid, gid }) => isOnlyOuter(users, uid) || isOnlyOuter(groups, gid)),
  );
  if (namespace === undefined) return (owner) => owner;
  const userOf = (id: number): number => toInner(namespace.users, id);
  const groupOf = (id: number): number => toInner(namespace.groups, id);
  return (owner) => {
    const uid = userOf(owner.uid);
    const gid = groupOf(owner.gid);
    const attributes = owner.attributes && withAclIds(owner.attributes, userOf, groupOf);
    return { ...owner, uid, gid, ...(attributes && { attributes }) };
  };
}
