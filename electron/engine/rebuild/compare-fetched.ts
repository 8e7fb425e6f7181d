/** Finds what a nightly server's snapshots and baselines would change in a rebuild, and stores that for the review. */
import { EngineError } from '../../contract/errors.ts';
import type { Snapshot, SnapshotChange } from '../../contract/snapshot.ts';
import { pluralize } from '../../contract/wording.ts';
import type { Baseline } from '../comparison/baseline.ts';
import { listBaselines } from '../comparison/catalog.ts';
import { type TreeEntry, treesOf } from '../comparison/files/measured.ts';
import { loadFirst } from '../comparison/store.ts';
import { compareContent, otherChange } from '../snapshots/store/content-changes.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import type { SnapshotStore } from '../snapshots/store/store.ts';

const UNREADABLE = otherChange('A snapshot could not be decrypted, so anything may have');

const accessOf = ({ type, uid, gid, mode }: TreeEntry): string =>
  `${type} of ${uid}:${gid} with mode ${mode.toString(8)}`;

/** A restore takes owners and modes from the baseline. A new file only counts if no reviewed one is like it. */
function compareAccess(reviewed: Baseline | null, fetched: Baseline): SnapshotChange[] {
  return fetched.measurement.files.flatMap((tree) => {
    if (tree.kind !== 'tree') return [];
    const known = treesOf([reviewed?.measurement.files ?? []], tree.item).flatMap(({ named }) => named);
    const byPath = new Map(known.map((entry) => [entry.path, accessOf(entry)]));
    const usual = new Set(byPath.values());
    const changed = tree.named.filter((entry) =>
      byPath.has(entry.path) ? byPath.get(entry.path) !== accessOf(entry) : !usual.has(accessOf(entry)),
    );
    return [...Map.groupBy(changed, accessOf)].map(([after, [first, ...others]]) => {
      const more = others.length === 0 ? '' : ` and ${pluralize(others.length, 'other path', 'other paths')}`;
      const name = `The access to /${first?.path.slice(0, 1000) ?? ''}${more} in ${tree.item.slice(0, 1000)}`;
      return { ...otherChange(name), before: byPath.get(first?.path ?? '') ?? null, after };
    });
  });
}

function compareBaselines(
  { dataDir }: SnapshotStore,
  { system, id }: Snapshot,
  unreviewed: readonly number[],
): SnapshotChange[] {
  const listed = listBaselines(dataDir, system);
  const fetched = listed.filter(({ snapshot, measuredMs }) => snapshot === id && unreviewed.includes(measuredMs));
  if (fetched.length === 0) return [];
  const reviewed = loadFirst(system, listed.filter(({ measuredMs }) => !unreviewed.includes(measuredMs)).toReversed());
  const all = fetched.flatMap((one) => loadFirst(system, [one]) ?? []).flatMap((one) => compareAccess(reviewed, one));
  return [...new Map(all.map((change) => [`${change.name} ${change.after}`, change])).values()];
}

/** Does nothing for a system without a nightly server, and for the snapshots that have been compared already. */
export async function compareFetched(
  store: SnapshotStore,
  system: string,
  snapshots: readonly Snapshot[],
  open: (snapshot: Snapshot) => Promise<OpenedSnapshot>,
): Promise<void> {
  const note = store.fetched(system);
  const accepted = note && store.find(system, store.history(system).accepted ?? '');
  if (note === null || accepted === null) return;
  const pending = snapshots.filter(({ id }) => note.changes[id]?.since !== accepted.id);
  if (pending.length === 0) return;
  const read = (snapshot: Snapshot) =>
    open(snapshot).then(
      (opened) => ({ ...opened, snapshot }),
      (thrown: unknown) => {
        // The library throws its own errors for a file that is not for this key.
        if (thrown instanceof EngineError && thrown.code !== 'bad') throw thrown;
        return null;
      },
    );
  const before = await read(accepted);
  for (const snapshot of pending) {
    const after = snapshot.id === accepted.id ? before : await read(snapshot);
    const ofContent = before === null || after === null ? [UNREADABLE] : compareContent(store.images, before, after);
    const found = [...ofContent, ...compareBaselines(store, snapshot, note.baselines)];
    store.updateFetched(system, (own) => ({
      ...own,
      changes: { ...own.changes, [snapshot.id]: { since: accepted.id, found } },
    }));
  }
}
