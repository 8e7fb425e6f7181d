/** Puts the changes of a whole server that an intruder would make before the routine ones. No side effects. */
import type { Deployment, SnapshotChange } from '../../../contract/snapshot.ts';
import { isStartFileOfAccount, riskOfFile } from './start-files.ts';

const ORDER: readonly SnapshotChange['risk'][] = ['access', 'modified-program', 'start-file', undefined];
const FIRST_LISTING: SnapshotChange = {
  prerequisite: 'config',
  what: 'settings',
  name: "The list of the accounts' start files",
  before: null,
  after: '',
};

/** Version 0.3.0 may have listed neither start files nor modified programs. They are not new in production. */
function withFirstListing(changes: readonly SnapshotChange[]): SnapshotChange[] {
  const others = changes.filter(({ name, before }) => before !== null || !isStartFileOfAccount(name));
  return others.length === changes.length ? others : [...others, FIRST_LISTING];
}

export function rankServerChanges(
  changes: SnapshotChange[],
  { runtime: before }: Pick<Deployment, 'runtime'>,
  { runtime: after }: Pick<Deployment, 'runtime'>,
): SnapshotChange[] {
  if (before.kind !== 'server' || after.kind !== 'server') return changes;
  const { modified_programs: modified = [] } = after;
  const isFirstListing = before.modified_programs === undefined && after.modified_programs !== undefined;
  const named = isFirstListing ? withFirstListing(changes) : changes;
  // A large program is not among the listed files.
  const unlisted = modified
    .filter((path) => before.modified_programs?.includes(path) === false && !named.some(({ name }) => name === path))
    .map((name): SnapshotChange => ({ prerequisite: 'config', what: 'file', name, before: '', after: '' }));
  const withRisk = (change: SnapshotChange): SnapshotChange => {
    if (change.what !== 'file' || change.after === null) return change;
    const risk = modified.includes(change.name) ? 'modified-program' : riskOfFile(change.name);
    return risk === undefined ? change : { ...change, risk };
  };
  return [...named, ...unlisted].map(withRisk).toSorted((a, b) => ORDER.indexOf(a.risk) - ORDER.indexOf(b.risk));
}
