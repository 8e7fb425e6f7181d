/** A parameter that names a base backup says where the replay starts. The incident still says where it stops. */
import { posix } from 'node:path';
import { namesBackup } from '../../../contract/restore-limit.ts';
import {
  createTimeline,
  type RestoreTimeline,
  type TimelinePoint,
  type TimelineTrack,
} from '../../../contract/restore-timeline.ts';

type Values = Readonly<Record<string, string>>;

function findNamedBase({ points, param }: TimelineTrack, given: Values): TimelinePoint | undefined {
  const named = given[param ?? ''] ?? '';
  return points.find(({ name, value }) => value === named || name === posix.basename(named));
}

/** `latest`, or a named base backup from after the limit, selects a later time. */
export function namesEarlierBase(track: TimelineTrack, given: Values, limitMs: number): boolean {
  const value = given[track.param ?? ''] ?? '';
  if (track.wal === null || !namesBackup(value)) return false;
  const named = findNamedBase(track, given);
  return named === undefined || Date.parse(named.made_at) <= limitMs;
}

/** The default restore point must not depend on the other base backups, such as one that has failed its test. */
export function keepNamedBases(
  { systems }: RestoreTimeline,
  givenFor: (system: string) => Values,
  startMs: number,
): RestoreTimeline {
  return createTimeline(
    systems.map((one) => ({
      ...one,
      tracks: one.tracks.map((track) => keepNamedBase(track, givenFor(one.system), startMs)),
    })),
  );
}

function keepNamedBase(track: TimelineTrack, given: Values, startMs: number): TimelineTrack {
  const named = findNamedBase(track, given);
  if (named === undefined || !namesEarlierBase(track, given, startMs)) return track;
  const coverage = track.wal?.coverage?.filter(({ copy }) => copy === named.name) ?? null;
  return { ...track, points: [named], wal: { coverage } };
}
