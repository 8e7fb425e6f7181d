/** Finds the packages that own files, with dpkg or rpm. */
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import type { SystemdServices } from '../../../../contract/snapshot.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isPartOfOs } from './operating-system.ts';

export type PackageList = Pick<SystemdServices, 'package_manager' | 'packages' | 'other_packages'>;

const MERGED = /^(?:\/usr)?(\/(?:s?bin|lib(?:32|64)?)\/.*)$/u;
const PATHS_PER_REQUEST = 2_000;
const MAX_OTHERS = 200;

/** dpkg knows a file under only one of its two names, /lib/NAME or /usr/lib/NAME. */
function spellings(path: string): string[] {
  const short = MERGED.exec(path)?.[1];
  return short === undefined ? [path] : [short, `/usr${short}`];
}

/** Returns the package of each path that has one. dpkg would treat a name with a wildcard as a pattern. */
export async function findPackages(host: ProductionHost, paths: readonly string[]): Promise<Map<string, string>> {
  const asked = [...new Set(paths.filter((path) => /^\/[^*?[\\\n]+$/u.test(path)).flatMap(spellings))];
  const owners = new Map<string, string>();
  for (let at = 0; at < asked.length; at += PATHS_PER_REQUEST) {
    const { stdout } = await host.ask('owners', asked.slice(at, at + PATHS_PER_REQUEST));
    for (const [, name = '', path = ''] of stdout
      .toString()
      .matchAll(/^(\w[\w.+-]*)(?::\w+)?(?:, [^/\n]*)?: (\/.*)$/gmu))
      owners.set(path, name);
  }
  return new Map(
    paths.flatMap((path) => {
      const [name] = spellings(path).flatMap((one) => owners.get(one) ?? []);
      return name === undefined ? [] : [[path, name] as const];
    }),
  );
}

/**
 * @param output The answer to `packages`.
 * @param used `programs` are always listed. `libraries` are left out if another listed package depends on them, because
 * their names change between releases.
 */
export function listPackages(
  output: string,
  used: { programs: ReadonlySet<string>; libraries: ReadonlySet<string>; optional: ReadonlySet<string> },
): PackageList {
  const [[manager] = [], ...rows] = output.split('\n').map((line) => line.split('\t'));
  const installed = new Map(
    rows
      .filter(([status]) => status === 'installed')
      .map(([, name = '', version = '', priority = '', depends = '']) => {
        const needs = depends.split(/[,|]/u).flatMap((one) => /[\w.+-]+/u.exec(one) ?? []);
        return [name, { version, priority, needs }] as const;
      }),
  );
  const neededBy = (names: Iterable<string>): Set<string> => {
    const found = new Set([...names].flatMap((name) => installed.get(name)?.needs ?? []));
    for (const name of found) for (const next of installed.get(name)?.needs ?? []) found.add(next);
    return found;
  };
  const hasPriority = (name: string, ...priorities: string[]): boolean =>
    priorities.includes(installed.get(name)?.priority ?? '');
  const base = [...installed.keys()].filter((name) => hasPriority(name, 'required'));
  const implied = neededBy([...base, ...used.programs, ...used.libraries]);
  const required = [...new Set([...used.programs, ...[...used.libraries].filter((name) => !implied.has(name))])].filter(
    (name) => !base.includes(name),
  );
  const automatic = new Set(rows.flatMap(([status, name]) => (status === 'automatic' ? [name] : [])));
  // A package such as "postgresql" only selects one that is already listed.
  const isOnlyAName = (name: string): boolean =>
    installed.get(name)?.needs.some((one) => required.includes(one)) === true;
  const chosen = [...(manager === 'dpkg' ? installed.keys() : [])].filter(
    (name) =>
      !automatic.has(name) &&
      !hasPriority(name, 'required', 'important', 'standard') &&
      !isPartOfOs(name) &&
      !/^lib(?!reoffice|apache|nginx)|^usr-is-merged$/u.test(name) &&
      !(isOnlyAName(name) && /^(?:postgresql|nginx-\w+|default-mysql-server|mysql-server)$/u.test(name)),
  );
  return {
    package_manager: manager === 'dpkg' || manager === 'rpm' ? manager : null,
    packages: required.sort(compareCodeUnits).map((name) => ({ name, version: installed.get(name)?.version ?? '' })),
    other_packages: [...new Set([...used.optional, ...chosen])]
      .filter((name) => !required.includes(name) && !base.includes(name) && !implied.has(name))
      .slice(0, MAX_OTHERS)
      .sort(compareCodeUnits),
  };
}
