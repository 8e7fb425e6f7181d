/** Reads since when the main process of each service has been running, and when files were changed. */
import { endOfSecond, type StartTimes } from '../../../snapshots/store/upgrades.ts';
import { parseEntries } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Service } from './read-service.ts';

/**
 * The installed forced commands do not report systemd's own timestamps. The kernel dates /proc/PID when it is first
 * looked up, which systemd does at the start. After memory pressure that date is later, but it is never earlier.
 */
export async function readStartTimes(host: ProductionHost, services: readonly Service[]): Promise<StartTimes> {
  const times = services
    .filter(({ process }) => process !== null)
    .map(async ({ name, settings }) => {
      const { stdout } = await host.ask('trace', [`/proc/${settings.text('MainPID')}`]);
      return parseEntries(stdout).map(({ modifiedMs }) => [name, endOfSecond(modifiedMs)] as const);
    });
  return Object.fromEntries((await Promise.all(times)).flat());
}

/** For files that a snapshot does not collect. Those that do not exist are left out. */
export async function readFileTimes(host: ProductionHost, paths: readonly string[]): Promise<Map<string, number>> {
  const times = paths.map(async (path) => {
    const { stdout } = await host.ask('trace', [path]);
    const entries = parseEntries(stdout).filter(({ kind }) => kind !== 'link');
    return entries.map(({ modifiedMs }) => [path, endOfSecond(modifiedMs)] as const);
  });
  return new Map((await Promise.all(times)).flat());
}
