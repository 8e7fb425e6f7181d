/** Finds out whether the software changed between two snapshots, and when. No side effects. */
import { z } from 'zod';
import type { DatedSnapshot } from '../../../contract/snapshot-pairing.ts';
import { SystemdServices, Workload } from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';

/** The part of a manifest that names its software. It is much faster to parse than the whole. */
export const Software = z.object({
  workloads: z.array(Workload.pick({ name: true, role: true, image: true, other_images: true })),
  runtime: SystemdServices.pick({ packages: true }).partial(),
  omitted_images: z.array(z.string()).optional(),
});
export type Software = z.infer<typeof Software>;

/** For each workload, a time at which it already ran its current software (Unix time in milliseconds). */
export const StartTimes = z.record(z.string(), z.number());
export type StartTimes = z.infer<typeof StartTimes>;

/** The application defines the format of the data, so its upgrade counts before that of a proxy on the same day. */
const BY_INFLUENCE = ['application', 'database', 'job', 'proxy'] as const;

/** Lists the most influential of the workloads that are new or run other software. */
export function listUpgraded(before: Software, after: Software): Software['workloads'] {
  const known = new Map(before.workloads.map((workload) => [workload.name, softwareOf(workload, before)]));
  const changed = after.workloads.filter((workload) => known.get(workload.name) !== softwareOf(workload, after));
  const role = BY_INFLUENCE.find((one) => changed.some((workload) => workload.role === one));
  return changed.filter((workload) => workload.role === role);
}

/** @param lastSeen When production last matched `before`. */
export function findUpgrade(
  before: Software,
  after: Software,
  started: StartTimes,
  lastSeen: number,
): DatedSnapshot['upgrade'] {
  const changed = listUpgraded(before, after);
  if (changed.length === 0) return undefined;
  // A program can be replaced without a restart, and an earlier start then says nothing about the upgrade.
  const times = changed.flatMap(({ name }) => started[name] ?? []).filter((at) => at > lastSeen);
  return { at: times.length === 0 ? null : iso(Math.max(...times)) };
}

/** True if `later` has every image that could not be copied for `earlier`, which cannot start without them. */
export function completes(later: Software | undefined, earlier: Software | undefined): boolean {
  if (later === undefined || earlier?.omitted_images === undefined) return false;
  const images = later.workloads.flatMap(({ image, other_images: others = [] }) => [image, ...others]);
  return earlier.omitted_images.every((id) => images.some((image) => image?.id === id));
}

/** A systemd service without a stored program runs from packages. */
function softwareOf(
  { image, other_images: others = [] }: Software['workloads'][number],
  { runtime }: Software,
): string {
  return JSON.stringify([image?.id ?? runtime.packages, others.map(({ id }) => id)]);
}

/** A restart is no upgrade, so the earliest start of each workload is kept. */
export function earliestStarts(a: StartTimes = {}, b: StartTimes = {}): StartTimes {
  return Object.fromEntries([...Object.entries(a), ...Object.entries(b)].toSorted(([, one], [, other]) => other - one));
}

/** For a source that reports whole seconds. A backup from the same second may precede the start. */
export const endOfSecond = (ms: number): number => ms + 999;
