/** Compares the packages of a snapshot with those of the machine that will run it. */
import { shellText } from '../../../contract/quoting.ts';
import type { SystemdServices } from '../../../contract/snapshot.ts';
import { scriptFile } from '../../base/shell/script-file.ts';

type Package = SystemdServices['packages'][number];

const QUERY = scriptFile(new URL('./query-packages.sh', import.meta.url));

/** Any other name could not be installed, and must not reach a command that an operator copies. */
export const isPackageName = (name: string): boolean => /^\w[\w.+-]*$/u.test(name);

export function packageQuery(names: readonly string[]): string {
  return `wanted=${shellText(names.filter(isPackageName).join(' '))}\n${QUERY}`;
}

/** Returns an empty string for a version that is a date or a serial number. */
export function majorVersion({ name, version }: Package): string {
  const [, first = '', second = ''] = /^(?:\d+:)?(\d{1,2})(?!\d)(\.\d+)?/u.exec(version) ?? [];
  return /^(?:mariadb|mysql)-(?:community-)?server/u.test(name) ? first + second : first;
}

/** @param installed The words after `package` in the output of `packageQuery`. */
export function comparePackages(
  wanted: readonly Package[],
  installed: readonly (readonly string[])[],
): { missing: Package[]; different: (Package & { found: string })[] } {
  const versionOf = ({ name }: Package): string | undefined => installed.find(([one]) => one === name)?.[1];
  return {
    missing: wanted.filter((one) => versionOf(one) === undefined),
    different: wanted.flatMap((one) => {
      const found = versionOf(one) ?? '';
      const majors = [majorVersion(one), majorVersion({ ...one, version: found })];
      return majors.includes('') || majors[0] === majors[1] ? [] : [{ ...one, found }];
    }),
  };
}

export function installCommand(manager: string, packages: readonly Pick<Package, 'name'>[]): string {
  const names = packages.map(({ name }) => name).filter(isPackageName);
  return `${manager === 'rpm' ? 'dnf' : 'apt-get'} install ${names.join(' ')}`;
}
