/** Reads what the `engine` request says about rootless Docker. */
import type { NamespaceIds, SnapshotGap } from '../../../../contract/snapshot.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';

export const isRootless = (output: string): boolean => /^rootless$/mu.test(output);

/** Returns undefined unless the script ran in the daemon's user namespace. */
export function parseNamespaceIds(output: string): NamespaceIds | undefined {
  const ids: NamespaceIds = { users: [], groups: [] };
  for (const [, kind, inner, outer, count] of output.matchAll(
    /^(users|groups) +(\d{1,10}) +(\d{1,10}) +(\d{1,10})$/gmu,
  ))
    ids[kind === 'users' ? 'users' : 'groups'].push({
      inner: Number(inner),
      outer: Number(outer),
      count: Number(count),
    });
  return ids.users.length === 0 ? undefined : ids;
}

export function rootlessGaps(output: string): SnapshotGap[] {
  if (!isRootless(output) || parseNamespaceIds(output) !== undefined) return [];
  const text =
    'Docker runs rootless, but was read from outside its user namespace, so a rebuild may give files the wrong owners. Log in as the account that runs it, without sudo, and set "snapshot.rootless" to true.';
  return [gap('config', 'warn', text)];
}

/** A user namespace shows this id for every owner that it does not map, such as the host's root. */
const NOBODY = 65_534;

export function unmappedOwnerGaps(ids: NamespaceIds | undefined, files: readonly ConfigFile[]): SnapshotGap[] {
  const file = files.find(({ uid }) => uid === NOBODY);
  if (ids === undefined || file === undefined) return [];
  const text = `Rootless Docker sees "nobody" as the owner of ${file.path}, and a rebuild gives it that owner. If it belongs to another account of the host, give it to the one that runs Docker.`;
  return [gap('config', 'warn', text)];
}
