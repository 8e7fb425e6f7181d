/**
 * Services often mount the host's time zone files. If a new host lacks one, the engine creates a folder in its place,
 * which cannot be mounted over the image's file.
 */
import type { Workload } from '../../../contract/snapshot.ts';
import type { HostFiles } from '../../snapshots/sources/host-files.ts';

const NAME_FILE = '/etc/timezone';
const RULES_FILE = '/etc/localtime';

export const isZoneName = (name: string): boolean => /^[\w+-]{1,40}(?:\/[\w+-]{1,40}){0,3}$/u.test(name);

export function mountedZoneFiles(workloads: readonly Pick<Workload, 'mounts'>[]): string[] {
  const sources = workloads.flatMap(({ mounts }) => mounts.map(({ source }) => source));
  return [RULES_FILE, NAME_FILE].filter((path) => sources.includes(path));
}

/** Returns the zone from the first of these files that names one. */
export async function readTimeZone(
  host: HostFiles,
  paths: readonly string[] = [RULES_FILE, NAME_FILE],
): Promise<string | undefined> {
  for (const path of paths) {
    const answer = await (path === NAME_FILE ? host.read(path) : host.link(path));
    if (typeof answer !== 'string' && 'fault' in answer) continue;
    const name = answer.toString().trim().split('/zoneinfo/').at(-1) ?? '';
    if (isZoneName(name)) return name;
  }
  return undefined;
}
