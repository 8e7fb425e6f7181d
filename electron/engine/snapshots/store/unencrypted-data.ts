/** Finds the data folders that earlier releases stored as programs, which are not encrypted. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import { pluralize } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { contains } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { SnapshotCatalog } from './catalog.ts';
import type { ProductionState } from './describe-reading.ts';

export interface UnencryptedData {
  /** The snapshots that have it. */
  ids: string[];
  paths: string[];
  /** No refresh has replaced the latest of them yet, so a rebuild needs it. */
  isInLatest: boolean;
}

export const ERASE_KITS =
  'Recovery kits that were packed earlier have the same files, as do the laptops that imported them. Erase those kits, and pack new ones.';

/** A group may write to it and nobody else may read it, which is how a team's folder is set up. */
export const isGroupFolder = ({ mode }: { mode: number }): boolean => (mode & 0o024) === 0o020;

const programsOf = ({ images }: ProductionState): string[] =>
  images.flatMap(({ kind, names }) => (kind === 'program' ? names : []));

/** Returns the stored folders that no service of the snapshot is known to run from. */
export function listDoubtfulPrograms(snapshot: ProductionState): string[] {
  const { rules, runtime, workloads, files } = snapshot;
  if (rules !== undefined || runtime.kind !== 'systemd') return [];
  const ownUnits = runtime.units.flatMap(({ name, is_packaged }) => (is_packaged ? [] : name));
  const executed = workloads.flatMap(({ name, image }) => (ownUnits.includes(name) ? (image?.name ?? []) : []));
  const programs = programsOf(snapshot).filter((path) => !path.startsWith('/usr/'));
  return files
    .filter((file) => file.kind === 'folder' && programs.includes(file.path))
    .filter((folder) => isGroupFolder(folder) || !executed.includes(folder.path))
    .map(({ path }) => path);
}

/** A snapshot under today's rules shows which of the earlier programs are data. */
function listStoredData(snapshot: Snapshot, latest: Snapshot): string[] {
  if (snapshot.rules !== undefined) return [];
  const doubtful = listDoubtfulPrograms(snapshot);
  if (latest.rules === undefined) return doubtful;
  const isStillProgram = (path: string): boolean => programsOf(latest).some((root) => contains({ path: root }, path));
  const isData = (path: string): boolean => latest.data.some((item) => contains(item, path));
  return programsOf(snapshot).filter((path) => !isStillProgram(path) && (isData(path) || doubtful.includes(path)));
}

export function findUnencryptedData(catalog: SnapshotCatalog, system: string): UnencryptedData | null {
  const latest = catalog.latest(system);
  if (latest?.runtime.kind !== 'systemd') return null;
  const affected = catalog.list(system).filter((snapshot) => listStoredData(snapshot, latest).length > 0);
  if (affected.length === 0) return null;
  const ids = affected.map(({ id }) => id);
  const paths = new Set(affected.flatMap((snapshot) => listStoredData(snapshot, latest)));
  return { ids, paths: [...paths], isInLatest: ids.includes(latest.id) };
}

export function describeUnencryptedData(system: string, { ids, paths, isInLatest }: UnencryptedData): string {
  const snapshots = pluralize(ids.length, 'snapshot', 'snapshots');
  const fact = `An earlier release stored ${listSome(paths)} unencrypted on this laptop, as a program in ${snapshots} of ${system}.`;
  if (isInLatest) return `${fact} It may be data, which a new snapshot leaves out.`;
  return `${fact} Once a backup covers that data, delete the copy (blackstart system snapshots ${system} --remove-unencrypted). ${ERASE_KITS}`;
}
