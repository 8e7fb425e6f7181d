/** Dates the changes between two snapshots from the times of production's files. No side effects. */
import { posix } from 'node:path';
import type { DatedSnapshot } from '../../../contract/snapshot-pairing.ts';
import { NO_HINT, type Snapshot, type SnapshotChange } from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';
import { compareSnapshots } from './changes.ts';
import type { Reading } from './source.ts';
import { listUpgraded, Software } from './upgrades.ts';

type Evidence = Pick<Reading, 'fileTimes' | 'layers'>;

export const PACKAGE_RECORDS = '/var/lib/dpkg/info';

/** dpkg rewrites this file whenever it unpacks the package. The package's own files have the times of their build. */
export const recordOfPackage = (name: string): string => `${PACKAGE_RECORDS}/${name}.list`;

/**
 * The first change of the software decides, because the data depends on it. Otherwise the first change of a setting does.
 * @param lastSeen When production last matched `before`.
 * @param evidence A reading from the time of `after`, or a later one.
 * @returns Undefined if the files do not show when production changed.
 */
export function dateChanges(
  before: Snapshot,
  after: Snapshot,
  lastSeen: number,
  evidence: Evidence,
): DatedSnapshot['changed'] {
  const upgraded = listUpgraded(Software.parse(before), Software.parse(after));
  // A file can name a new image long before a service runs it.
  if (upgraded.some(({ image, role }) => image !== null && role !== 'job')) return undefined;
  const takenAt = Date.parse(after.taken_at);
  // Any other time was copied with the file, or belongs to a later change.
  const timesOf = (paths: readonly string[]): number[] =>
    paths
      .flatMap((path) => evidence.fileTimes?.get(path) ?? [])
      .filter((at) => at > lastSeen && at <= takenAt)
      .sort((a, b) => a - b);
  const changes = compareSnapshots(before, after);
  if (changes.length === 0) {
    // Small state is rewritten all day, so its times can only show that it changed earlier than assumed.
    const times = timesOf(listLayerFiles(evidence, () => true));
    return periodOf(
      times.find((at) => at < (lastSeen + takenAt) / 2),
      [],
    );
  }
  const packages = changes.filter(({ what }) => what === 'package');
  const ofSoftware = [
    ...packages.map((change) => pathOfPackage(change, evidence)),
    ...listProgramFiles(before, after, evidence),
  ];
  const all = timesOf([...ofSoftware, ...listSettings(before, after, changes, evidence)]);
  const [upgradedAt] = timesOf(ofSoftware);
  return periodOf(packages.length > 0 ? upgradedAt : (upgradedAt ?? all[0]), all);
}

function periodOf(at: number | undefined, all: readonly number[]): DatedSnapshot['changed'] {
  return at === undefined ? undefined : { at: iso(at), last_at: iso(all.at(-1) ?? at) };
}

/** A deletion shows in the time of the nearest folder that is left. */
function nearestDated(path: string, evidence: Evidence): string {
  return path === '/' || evidence.fileTimes?.has(path) === true ? path : nearestDated(posix.dirname(path), evidence);
}

function pathOfPackage({ name, after }: SnapshotChange, evidence: Evidence): string {
  return after === null ? nearestDated(recordOfPackage(name), evidence) : recordOfPackage(name);
}

function listLayerFiles({ layers = [] }: Evidence, isWanted: (folder: string) => boolean): string[] {
  return layers
    .filter(({ kind, name }) => kind === 'files' && isWanted(name))
    .flatMap(({ files }) => files.map(({ path }) => path));
}

const programsOf = ({ runtime }: Snapshot): Map<string, string> =>
  new Map(runtime.kind === 'server' ? runtime.programs.map(({ path, digest }) => [path, digest]) : []);

function listProgramFiles(before: Snapshot, after: Snapshot, evidence: Evidence): string[] {
  const old = programsOf(before);
  const now = programsOf(after);
  const changed = [...new Set([...old.keys(), ...now.keys()])].filter((path) => old.get(path) !== now.get(path));
  return [
    ...changed.map((path) => nearestDated(path, evidence)),
    ...listLayerFiles(evidence, (folder) => changed.includes(folder)),
  ];
}

/** Accounts, jobs and secrets are in files too. An edit of a file without a hint may not be among the changes. */
function listSettings(
  before: Snapshot,
  after: Snapshot,
  changes: readonly SnapshotChange[],
  evidence: Evidence,
): string[] {
  const named = changes
    .filter(({ what }) => what === 'file')
    .map(({ name, after: now }) => (now === null ? nearestDated(name, evidence) : name));
  if (before.private_digest === after.private_digest) return named;
  const unhinted = after.files.filter(({ kind, hint }) => kind !== 'folder' && hint === NO_HINT);
  return [...named, ...unhinted.map(({ path }) => path)];
}
