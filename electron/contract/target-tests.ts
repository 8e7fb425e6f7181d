/** Results of the preflight tests of a recovery's targets. */
import { z } from 'zod';
import type { RestorePointSlot } from './restore-points.ts';
import { HostKey } from './host-key.ts';
import { RebuildFinding } from './rebuild.ts';
import { formatBytes } from './wording.ts';
import { RefusedLogin } from './host-address.ts';

export const TargetFinding = z.object({
  about: z.enum(['room', ...RebuildFinding.shape.about.options]),
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  words: z.string(),
  /** The arguments of a command that the text offers. */
  command: z.array(z.string()).optional(),
  /** The login was not tried, because this key has not been accepted. */
  host_key: HostKey.optional(),
  refused: RefusedLogin.optional(),
});
export type TargetFinding = z.infer<typeof TargetFinding>;

/**
 * Free space at a target. It is evaluated by the caller that knows the selected restore points, so changing the
 * selection needs no retest.
 */
export const TargetDiskSpace = z.object({
  /** Identifies the disk. Targets on the same disk have the same value. */
  disk: z.string(),
  free_bytes: z.number(),
  /**
   * For each step that restores to this target, the parameter that selects its restore point. Null if a restore test
   * cannot provide the required size.
   */
  needs: z.array(
    z
      .object({ slot: z.string(), as: z.enum(['files_bytes', 'database_bytes']), only: z.string().optional() })
      .nullable(),
  ),
});
export type TargetDiskSpace = z.infer<typeof TargetDiskSpace>;

export const TargetTest = z.object({
  title: z.string(),
  findings: z.array(TargetFinding),
  room: TargetDiskSpace.optional(),
});
export type TargetTest = z.infer<typeof TargetTest>;

/** A login that could not be attempted, for example without a route to the host, is `unknown` and also counts. */
type Finding = Pick<TargetFinding, 'about' | 'outcome'>;

export function findFailure(
  tests: readonly { title?: string; findings: readonly Finding[] }[],
): TargetFinding['about'] | null {
  const isFailure = ({ about, outcome }: Finding): boolean =>
    outcome === 'fail' || (about === 'login' && outcome === 'unknown');
  return tests.flatMap(({ findings }) => findings).find(isFailure)?.about ?? null;
}

/** Lists the test results, and compares each target's free space with all backups that will be restored to its disk. */
export function listFindings(
  tests: readonly TargetTest[],
  slots: readonly RestorePointSlot[],
): { title: string; findings: TargetFinding[] }[] {
  return mergeLoginFailures(tests).map(({ title, findings, room }) => {
    if (room === undefined) return { title, findings };
    const needs = tests.flatMap((other) => (other.room?.disk === room.disk ? other.room.needs : []));
    const needed = sumNeeds(needs, slots);
    return {
      title,
      findings: [...findings, checkFreeSpace(room.free_bytes, needed, needs.length > room.needs.length)],
    };
  });
}

/** Returns NaN if a size is unknown. */
export function sumNeeds(needs: TargetDiskSpace['needs'], slots: readonly RestorePointSlot[]): number {
  const sizes = needs.map((need) => {
    const chosen = slots.find(({ name }) => name === need?.slot)?.chosen;
    if (need?.only === undefined) return need && chosen?.[need.as];
    return chosen?.restore_sizes?.find(({ only }) => only === need.only)?.restored ?? chosen?.[need.as];
  });
  return sizes.reduce<number>((sum, size) => sum + (size ?? Number.NaN), 0);
}

/** All targets on an unreachable host report the same error, which is listed once. */
function mergeLoginFailures(tests: readonly TargetTest[]): TargetTest[] {
  const groups = Map.groupBy(tests, (test) => {
    const [only, ...more] = test.findings;
    return only?.about === 'login' && only.outcome !== 'pass' && more.length === 0 ? only.words : test;
  });
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((first) => ({ ...first, title: group.map(({ title }) => title).join('; ') })),
  );
}

/** Requires twice the restored size, because a restore needs extra space, for example for the database log. */
function checkFreeSpace(free: number, needed: number, isShared: boolean): TargetFinding {
  const about = 'room';
  if (Number.isNaN(needed))
    return { about, outcome: 'unknown', words: `${formatBytes(free)} free. The required space is unknown.` };
  const words = `${formatBytes(free)} free, about ${formatBytes(needed)} required${isShared ? ' on this disk' : ''}.`;
  if (free >= 2 * needed) return { about, outcome: 'pass', words };
  return {
    about,
    outcome: 'warn',
    words: `${words} ${free < needed ? 'The restore may not fit.' : 'There is little headroom.'}`,
  };
}
