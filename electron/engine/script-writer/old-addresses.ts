/**
 * Replaces the old server's addresses without Blackstart. The kit's files have a placeholder wherever a run would
 * replace one, and the operator names each new address.
 */
import { scriptFile } from '../base/shell/script-file.ts';
import { listSome } from '../backups/contents/list-some.ts';
import { filesWithAddress, ownAddresses, withNewAddresses } from '../rebuild/addresses.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { quoteAll, toOneLine } from './shell-syntax.ts';

/** `ask_for_addresses` sets this variable to OLD=NEW pairs. */
export const ADDRESSES = 'ADDRESSES';
export const ASK_FOR_ADDRESSES = scriptFile(new URL('./ask-for-addresses.sh', import.meta.url));
const FILL_ADDRESS = scriptFile(new URL('./fill-address.sh', import.meta.url));

const placeholderOf = (old: string): string => `@ADDRESS_FOR_${old.replace(/\W/gu, '_')}@`;

function listUses(snapshot: Snapshot, files: readonly ConfigFile[]): { old: string; paths: string[] }[] {
  const uses = ownAddresses(snapshot).map((old) => ({ old, paths: filesWithAddress(files, old) }));
  return uses.filter(({ paths }) => paths.length > 0);
}

/** Returns the list that `ask_for_addresses` reads. */
export const describeOldAddresses = (snapshot: Snapshot, files: readonly ConfigFile[]): string =>
  listUses(snapshot, files)
    .map(({ old, paths }) => `${old} ${toOneLine(listSome(paths))}\n`)
    .join('');

export function withPlaceholders(snapshot: Snapshot, files: readonly ConfigFile[]): ConfigFile[] {
  const placeholders = Object.fromEntries(ownAddresses(snapshot).map((old) => [old, placeholderOf(old)]));
  return files.map((file) => withNewAddresses(file, placeholders));
}

/**
 * Returns lines for a script whose first argument is `ADDRESSES`.
 * @param files They still have the old addresses.
 */
export function fillPlaceholders(snapshot: Snapshot, files: readonly ConfigFile[]): string[] {
  const calls = listUses(snapshot, files).map(
    ({ old, paths }) => `fill_address "$1" ${quoteAll([old, placeholderOf(old), ...paths])}`,
  );
  return calls.length === 0 ? [] : [FILL_ADDRESS, ...calls];
}
