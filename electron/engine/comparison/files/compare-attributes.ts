/**
 * Reports the extended attributes and ACLs that a rebuild has lost. Additional ones are no difference, because the target
 * adds its own labels, and a baseline of an earlier release lists fewer names. No side effects.
 */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { isRefusedAttribute, isSecurityAttribute } from '../../base/files/attribute-rules.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import { listSome, nameOfItem } from './labels.ts';
import type { TreeEntry } from './measured.ts';

type Pair = readonly [production: TreeEntry, rebuilt: TreeEntry];
/** The names that one path lacks. */
interface Loss {
  path: string;
  names: readonly string[];
}

/** A sandbox has a user namespace, the laptop's file system, and no security module of production's. */
const SET_IN_SANDBOX = /^(?:user\.(?!overlay\.|containers\.)|system\.posix_acl_|security\.capability$)/u;
const UNREAD = 'They were not read. The host needs GNU tar.';
const OF_SANDBOX =
  'A sandbox cannot set them on its disk, so permissions that depend on them do not apply in the rehearsal. A live rebuild compares this.';

const distinct = (values: readonly string[]): string[] => [...new Set(values)].sort();
const listNames = (losses: readonly Loss[]): string[] => distinct(losses.map(({ names }) => names.join(', ')));

function findLosses(pairs: readonly Pair[], isWanted: (name: string) => boolean): Loss[] {
  return pairs.flatMap(([{ path, attributes = [] }, rebuilt]) => {
    const names = attributes.filter((name) => isWanted(name) && rebuilt.attributes?.includes(name) !== true);
    return names.length === 0 ? [] : { path, names };
  });
}

function describeLosses(item: string, losses: readonly Loss[], state: string): Cells {
  const paths = distinct(losses.map(({ path }) => path)).map((path) => path || 'the folder itself');
  return {
    part: 'files',
    item: `Extended attributes in ${nameOfItem(item)}`,
    production: listSome(listNames(losses)),
    found: `${state} (${listSome(paths)})`,
  };
}

/** Where the rebuilt folder is. A server's sandbox mounts its memory itself, so that takes Windows ACLs too. */
export type Storage = 'live' | 'sandbox' | 'sandbox-memory';

export function compareAttributes(item: string, pairs: readonly Pair[], storage: Storage): ComparisonRow[] {
  const { read = [], unread = [] } = Object.groupBy(pairs, ([, { attributes }]) => (attributes ? 'read' : 'unread'));
  const isComparable = (name: string): boolean =>
    storage === 'live' || SET_IN_SANDBOX.test(name) || (storage === 'sandbox-memory' && isSecurityAttribute(name));
  const lost = findLosses(read, (name) => isComparable(name) && !isRefusedAttribute(name));
  const discarded = findLosses(read, (name) => isComparable(name) && isRefusedAttribute(name));
  const unsettable = findLosses(read, (name) => !isComparable(name));
  const unknown = findLosses(unread, () => true);
  const report = (losses: readonly Loss[], state: string): ComparisonRow => {
    const identity = [item, 'Extended attributes', listNames(losses).join(), 'None'];
    return different(describeLosses(item, losses, state), { identity, effect: 'at-risk' });
  };
  const rows: ComparisonRow[] = [];
  if (lost.length > 0) rows.push(report(lost, 'Missing'));
  if (discarded.length > 0) rows.push(report(discarded, 'Missing: never set from a backup'));
  if (unsettable.length > 0) rows.push(notCompared(describeLosses(item, unsettable, 'Not set'), OF_SANDBOX));
  if (unknown.length > 0) rows.push(notCompared(describeLosses(item, unknown, 'Not measured'), UNREAD));
  return rows;
}
