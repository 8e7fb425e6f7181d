/** Lists a rebuilt server before its services start, and compares that with production. The run's folder keeps the result. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { describeError, EngineError } from '../../../../contract/errors.ts';
import { ComparisonRow } from '../../../../contract/production-comparison.ts';
import { countOf } from '../../../../contract/wording.ts';
import { parseIdMap } from '../../../restore/staging/id-map.ts';
import { writeFileDurably } from '../../../base/files/durable-file.ts';
import { attempt, parseJson } from '../../../base/platform/attempt.ts';
import { compareDisks, type DiskSides } from '../../../comparison/host/compare-disks.ts';
import { type ListedPath, MAX_LISTED_PATHS, unpackListing } from '../../../comparison/host/disk-listing.ts';
import type { MeasuredDisk } from '../../../comparison/host/measured.ts';
import { notCompared } from '../../../comparison/rows.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import type { HostAccess } from '../../../snapshots/sources/host-access.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { listDisk } from '../measure/list-disk.ts';
import { SERVER_SUBJECT } from '../read/subject.ts';
import { findReversion } from './accepted-version.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

const BeforeStart = z.object({
  rows: z.array(ComparisonRow),
  /** The files in the data folders, which a service may remove once it runs. */
  restored: z.array(z.string()),
  /** The files that have their accepted version, whatever the backup has. */
  reverted: z.array(z.string()).optional(),
});
export type BeforeStart = z.infer<typeof BeforeStart>;
type Place = Pick<RebuildContext, 'runDir' | 'snapshot'>;

/** A sandbox, and so the copy of a lost server, shows any larger id as this one. */
const NOBODY = 65_534;
const CELLS = { part: 'files', item: 'Files on the disk', production: 'Not measured', found: 'Not measured' } as const;

const fileOf = ({ runDir, snapshot }: Place): string => join(runDir, `before-start-${snapshot().system}.json`);
const uncompared = (reason: string): BeforeStart => ({ rows: [notCompared(CELLS, reason)], restored: [] });

export const forgetDiskComparison = (context: Place): void => rmSync(fileOf(context), { force: true });

export function readDiskComparison(context: Place): BeforeStart {
  const stored = attempt(() => BeforeStart.parse(parseJson(readFileSync(fileOf(context), 'utf8'))));
  return stored ?? uncompared('This laptop did not list the disk before the services started.');
}

/** Only the first listing counts, because an earlier attempt has started services. It never stops the rebuild. */
export async function compareDiskBeforeStart(
  context: RebuildContext,
  listDeviations: () => Promise<DiskSides['deviations']>,
): Promise<void> {
  const { comparing, snapshot, signal } = context;
  if (comparing?.access == null || existsSync(fileOf(context))) return;
  const { access } = comparing;
  const { baseline } = comparing.baseline() ?? {};
  const disk = baseline?.snapshot === snapshot().id ? baseline.measurement.server?.disk : undefined;
  const compare = async (): Promise<BeforeStart> =>
    disk === undefined
      ? uncompared('Production was not listed with this snapshot. Refresh the system.')
      : compareWith(context, access, disk, await listDeviations());
  const result = await compare().catch((thrown: unknown) => uncompared(describeError(thrown)));
  const reverted = findReversion(context)?.paths;
  if (!signal.aborted) writeFileDurably(fileOf(context), JSON.stringify({ ...result, reverted }));
}

function ownerExpectation({ values, isLive }: RebuildContext): DiskSides['expectOwner'] {
  const users = parseIdMap(readValue(values, 'uid_map'));
  const groups = parseIdMap(readValue(values, 'gid_map'));
  const isUnknown = (id: number): boolean => id === NOBODY || (id > NOBODY && !isLive);
  return ({ uid, gid }) =>
    isUnknown(uid) || isUnknown(gid) ? null : `${users.get(uid) ?? uid}:${groups.get(gid) ?? gid}`;
}

async function compareWith(
  context: RebuildContext,
  access: HostAccess,
  disk: MeasuredDisk,
  deviations: DiskSides['deviations'],
): Promise<BeforeStart> {
  const production = unpackListing(disk.entries);
  const paths = new Set(production.map(({ path }) => path));
  const folders = dataFolders(context.snapshot()).map(({ name }) => name);
  const rebuilt = new Map<string, ListedPath>();
  const restored: string[] = [];
  const visit = (entry: ListedPath): void => {
    if (paths.has(entry.path)) rebuilt.set(entry.path, entry);
    const isData = entry.type !== 'd' && folders.some((folder) => entry.path.startsWith(`${folder}/`));
    if (isData && restored.length < MAX_LISTED_PATHS) restored.push(entry.path);
  };
  const at = await ProductionHost.use(access, SERVER_SUBJECT, context.signal, (host) =>
    listDisk(host, disk.skipped, visit),
  );
  if (at === null)
    throw new EngineError('bad', 'The rebuilt server could not be listed.', { hint: 'Check its disks.' });
  const expectOwner = ownerExpectation(context);
  const sides = { production, listedAt: disk.at, rebuilt, deviations, dataFolders: folders, expectOwner };
  const rows = compareDisks({ ...sides, isSandbox: !context.isLive });
  if (disk.unlisted > 0)
    rows.push(
      notCompared(CELLS, `A baseline has no room for ${countOf(disk.unlisted, 'further path', 'further paths')}.`),
    );
  return { rows, restored };
}
