/** Selects the restore point for a point in time. Used by the commands, the `restore` step and the start of a run. */
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import { formatUtcDateTime, iso } from '../../../contract/wording.ts';
import {
  describeUncovered,
  endOfRanges,
  rangesAt,
  type TimeLimit,
  timeWithin,
} from '../../databases/postgres/replay/covered-ranges.ts';
import { withLocation } from '../restore-points/with-location.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { BACKUP_SECRET, type BackupSpec, specFor } from '../../backups/core/spec.ts';
import { repositoryOf } from '../formats/registry.ts';
import { readSeriesCoverage } from '../../databases/postgres/base-backup/separate-archive.ts';
import { isReadAsRemote } from '../../backups/sources/remote/open-remote.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';

export type { TimeLimit };

export type TimeSelection =
  /** `copies` is sorted best first. `time` is the point that a WAL archive is replayed to. */
  { copies: [DatedRestorePoint, ...DatedRestorePoint[]]; time: string } | { problem: string };

/**
 * Reads which times the WAL archive covers, which takes a few segments. If it cannot be read that way, the restore
 * reports the reason.
 */
export async function withCoverage(backup: RecognisedBackup, context: BackupContext): Promise<RecognisedBackup> {
  const { engine, source, cipher, copies, pattern } = backup;
  if (engine === null || !hasWalArchive(engine, source.wal)) return backup;
  const spec: BackupSpec = {
    ...specFor({ ...source, at: pattern }, engine),
    cipher: cipher && { secret: context.passwordSecret ?? BACKUP_SECRET, answer: cipher },
    wantsCoverage: true,
  };
  const repository = repositoryOf(engine);
  if (repository === null) {
    const read = await withLocation(source, context, (place) => readSeriesCoverage(spec, copies, place, context));
    return 'outcome' in read ? backup : { ...backup, coverage: read };
  }
  // Single files cannot be fetched from a remote on demand.
  if (isReadAsRemote(pattern)) return backup;
  const listed = await withStoredCredentials(spec, context, (withKeys) => repository.copies(spec, withKeys));
  return 'outcome' in listed ? backup : { ...backup, coverage: listed.coverage };
}

/** @param named The restore points to choose from, latest first. */
export function selectForTime(
  { copies: all, coverage }: Pick<RecognisedBackup, 'copies' | 'coverage'>,
  named: readonly DatedRestorePoint[],
  limit: TimeLimit,
): TimeSelection {
  const only = named.length < all.length ? named[0]?.name : undefined;
  if (coverage === undefined) {
    const [first, ...older] = named.filter(({ made_at }) => Date.parse(made_at) < limit.at);
    if (first !== undefined) return { copies: [first, ...older], time: iso(limit.at) };
    const time = formatUtcDateTime(iso(limit.at));
    return {
      problem:
        only === undefined
          ? `No restore point was created before ${time}. The oldest is from ${formatUtcDateTime(all.at(-1)?.made_at ?? iso(limit.at))}.`
          : `The restore point ${only} was not created before ${time}. Select another restore point.`,
    };
  }
  const at = timeWithin(coverage, limit);
  const [first, ...others] = new Set(
    rangesAt(coverage, at).flatMap(({ copy }) => named.filter(({ name }) => name === copy)),
  );
  return first === undefined
    ? { problem: describeUncovered(coverage, at, only) }
    : { copies: [first, ...others], time: iso(at) };
}

/** Returns the time of the data if the restore point is recovered to the end of its archive. */
export function latestTimeOf({ coverage = [] }: Pick<RecognisedBackup, 'coverage'>, copy: DatedRestorePoint): number {
  return Math.max(Date.parse(copy.made_at), endOfRanges(coverage.filter((range) => range.copy === copy.name)));
}

/** Says what a time means for a backup that cannot be recovered to it. Returns nothing if it has a WAL archive. */
export function describeNearest({ engine, source }: RecognisedBackup, copy: DatedRestorePoint, time: string): string[] {
  if (hasWalArchive(engine, source.wal)) return [];
  const hint =
    engine === 'postgres-files' ? ' To replay its WAL, specify the archive with --wal or the field wal.' : '';
  return [
    `This backup has no WAL archive, so the latest restore point before ${formatUtcDateTime(time)} is used: ${copy.name}, created ${formatUtcDateTime(copy.made_at)}.${hint}`,
  ];
}
