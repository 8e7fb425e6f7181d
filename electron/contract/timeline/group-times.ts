/** Groups the backups of all tracks into restore points: one for each run of a backup job. */
import { findSuspicion, SAME_JOB_MS, suspectAfter } from '../suspicion.ts';
import { endOfArchive } from './pick-backups.ts';
import type { TimelineSystem, TimelineTrack } from './schemas.ts';

export interface TimeGroup {
  from: number;
  at: number;
}

interface Moment {
  at: number;
  track: TimelineTrack;
}

/** Oldest first. */
export function groupTimes(systems: readonly TimelineSystem[]): TimeGroup[] {
  const moments = systems.flatMap(momentsOf).sort((a, b) => a.at - b.at);
  const borders = [...new Set(systems.flatMap(({ suspicions }) => suspicions.map(suspectAfter)))];
  const groups: Moment[][] = [];
  for (const moment of moments) {
    const group = groups.at(-1) ?? [];
    const last = group.at(-1)?.at ?? -Infinity;
    if (moment.at - last > SAME_JOB_MS || borders.some((border) => last <= border && border < moment.at)) {
      groups.push([moment]);
      continue;
    }
    const repeated = moment.at === last ? -1 : group.findLastIndex(({ track }) => track === moment.track);
    group.push(moment);
    if (repeated >= 0) groups.push(group.splice(afterLongestPause(group, repeated)));
  }
  return groups.map((group) => ({ from: group[0]?.at ?? 0, at: group.at(-1)?.at ?? 0 }));
}

/** A job backs up each track once, so the next job began at the longest pause since the track's previous backup. */
function afterLongestPause(group: readonly Moment[], since: number): number {
  const pauses = group.map(({ at }, index) => (index <= since ? -1 : at - (group[index - 1]?.at ?? at)));
  return pauses.lastIndexOf(Math.max(...pauses));
}

function momentsOf({ tracks, suspicions }: TimelineSystem): Moment[] {
  return tracks.flatMap((track) => {
    const made = track.points.map(({ made_at }) => Date.parse(made_at));
    if (track.wal === null || made.length === 0) return made.map((at) => ({ at, track }));
    const end = endOfArchive(track);
    // An archive can stop at the last clean time, even if no selected system made a backup then.
    const clean = suspicions
      .map(({ last_clean_at }) => Date.parse(last_clean_at ?? ''))
      .filter((at) => at > Math.min(...made) && findSuspicion(suspicions, at) === undefined);
    return [...new Set([...made, end, ...clean])].filter(Number.isFinite).map((at) => ({ at, track }));
  });
}
