/** Lists the snapshots of a restic repository, and groups them into series. */
import { isAbsolute, join } from 'node:path';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { isDated, seriesPattern } from '../../names/series.ts';
import { timeFacts } from '../../core/age.ts';
import type { JointAnswers } from '../../core/joint-read.ts';
import type { LevelResult, FailedLevel } from '../../core/levels.ts';
import type { RepositoryRestorePoint } from '../format.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { type SelectedSeries, selectSeries } from '../select-series.ts';
import type { Repository } from './repository.ts';
import { notUnderstood } from './list-nodes.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';

const Snapshots = z
  .array(
    z.object({
      time: z.iso.datetime({ offset: true }),
      id: z.string(),
      tree: z.string(),
      original: z.string().nullish(),
      paths: z.array(z.string()),
      hostname: z.string().default(''),
      tags: z.array(z.string()).nullish(),
      summary: z.object({ total_bytes_processed: z.int().optional() }).nullish(),
    }),
  )
  .nullable();
export type Snapshot = NonNullable<z.infer<typeof Snapshots>>[number];
const Stats = z.object({ total_size: z.int(), total_file_count: z.int().default(0) });

const LISTINGS: JointAnswers<ToolOutcome> = new WeakMap();

/** With `--forget`, restic does not add the tag. */
export const isTaggedAsRepaired = ({ original, tags }: Snapshot): boolean =>
  original != null && tags?.includes('repaired') === true;

/** Groups snapshots by host and paths, as restic does. */
function seriesOf({ hostname, paths }: Snapshot): string[] {
  return [paths.join(','), hostname, `${hostname}:${paths.join(',')}`];
}

/** Snapshots of /db-DATE.sql belong to one backup series, just like files with such names. */
function undatedSeriesOf(snapshot: Snapshot): string[] {
  return seriesOf({ ...snapshot, paths: snapshot.paths.map((path) => (isDated(path) ? seriesPattern(path) : path)) });
}

function toRestorePoint(snapshot: Snapshot): Snapshot & RepositoryRestorePoint {
  const { id, time, summary, hostname, tags } = snapshot;
  return {
    ...snapshot,
    name: id.slice(0, 8),
    size: summary?.total_bytes_processed ?? 0,
    madeMs: Date.parse(time),
    series: undatedSeriesOf(snapshot),
    aliases: [...seriesOf(snapshot), ...(tags ?? [])],
    host: hostname,
  };
}

export function parseSnapshots(json: string): (Snapshot & RepositoryRestorePoint)[] {
  const read = Snapshots.safeParse(parseJson(json));
  if (read.success) return (read.data ?? []).map(toRestorePoint);
  throw new InconclusiveError(
    'not-understood',
    "Blackstart cannot parse the snapshot list from this restic version. Add a different restic version to the kit's toolbox.",
  );
}

export function factsOfSnapshot(
  newest: Snapshot,
  snapshots: readonly Snapshot[],
  size: number,
  now: number,
): BackupFacts {
  return {
    snapshot: newest.id,
    host: newest.hostname,
    paths: newest.paths,
    tags: newest.tags ?? [],
    size,
    snapshots: snapshots.length,
    ...timeFacts(Date.parse(newest.time), now),
  };
}

/**
 * Each start of restic derives the key again. It names its files after their content, so the listing of a local
 * repository is current until a name changes. A remote one also has to accept each test's own login, but the steps of a
 * run have the same.
 */
function listSnapshots({ callWatched, callOnce, location, context, spec }: Repository): Promise<ToolOutcome> {
  const args = ['snapshots', '--json'];
  const list = (): Promise<ToolOutcome> => callWatched(context, ...args);
  if (!isAbsolute(location.repository))
    return context.joint?.once(LISTINGS, `${spec.cipher?.secret} ${spec.at}`, list, ({ ok }) => ok) ?? list();
  const names = ['keys', 'snapshots'].map((folder) => namesInFolder(join(location.repository, folder)));
  return callOnce(JSON.stringify(names), ...args);
}

/** Returns the snapshots that match the check's series and snapshot ID, latest first. */
export async function fetchSnapshots(
  repository: Repository,
): Promise<(SelectedSeries<Snapshot & RepositoryRestorePoint> & { hasUnreadable: boolean }) | FailedLevel> {
  const { spec, context } = repository;
  context.progress('opening the repository');
  const outcome = await listSnapshots(repository);
  if (!outcome.ok) return repository.explain(outcome);
  const all = parseSnapshots(outcome.stdout.text);
  repository.watch.noteSnapshots(all.map(({ id }) => id));
  const { copies, hostNote } = selectSeries(all, spec, context);
  const wanted = copies.filter(({ id }) => id.startsWith(spec.restore?.set ?? ''));
  // A repaired snapshot has the time of its original, which can no longer be restored.
  const repairedFirst = wanted.toSorted((a, b) => Number(isTaggedAsRepaired(b)) - Number(isTaggedAsRepaired(a)));
  const hasUnreadable = /could not load snapshot|^Ignoring /mu.test(outcome.stderr.text);
  return { copies: repairedFirst.toSorted((a, b) => b.madeMs - a.madeMs), hostNote, hasUnreadable };
}

export async function askStats(
  { callOnce, explain }: Repository,
  { id }: Snapshot,
): Promise<z.infer<typeof Stats> | LevelResult> {
  const outcome = await callOnce(id, 'stats', '--json', '--mode', 'restore-size', id);
  return outcome.ok ? parseStats(outcome.stdout.text) : explain(outcome);
}

/** restic 0.19.0 prints its progress before the result. */
export function parseStats(output: string): z.infer<typeof Stats> {
  const stats = Stats.safeParse(parseJson(/^\{.*/mu.exec(output)?.[0] ?? '')).data;
  if (stats === undefined) throw notUnderstood();
  return stats;
}
