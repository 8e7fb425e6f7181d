/** Finds the root of a server among the paths of a backup, or says what can be done without one. No side effects. */
import { EngineError } from '../../../contract/errors.ts';
import type { RestoredRoot } from './restore-root.ts';
import { formatBytes, joinWithAnd } from '../../../contract/wording.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import { listSome } from '../../backups/contents/list-some.ts';

const SETTINGS = [
  { name: '/etc', marks: ['etc/passwd'] },
  { name: 'the password file /etc/shadow', marks: ['etc/shadow'] },
];
const SOFTWARE = [
  { name: 'the package database /var/lib/dpkg', marks: ['var/lib/dpkg/status'] },
  { name: 'systemd and the other programs in /usr', marks: ['usr/lib/systemd/systemd', 'lib/systemd/systemd'] },
];

type HasPath = (path: string) => boolean;
export const hasAllSettings = (has: HasPath): boolean => SETTINGS.every(({ marks }) => marks.some(has));
export const hasSoftware = (has: HasPath): boolean => SOFTWARE.every(({ marks }) => marks.some(has));

/** A container's root is deeper, and must not pass for the server's. */
const ROOT_MARK = /^((?:[^/]+\/){0,3}?)(?:etc\/passwd|var\/lib\/dpkg\/status)$/u;
const OF_CONTAINER = /(?:^|\/)(?:var|chroots?)\//u;
const TOP_FOLDER = /^(?:var\/(?:lib\/)?)?[^/]+/u;

function describeContent({ paths, dumps }: RestoredRoot): string {
  const sizes = new Map<string, number>();
  for (const [path, { size, type }] of paths) {
    const top = TOP_FOLDER.exec(path)?.[0] ?? '';
    if (type === 'file') sizes.set(top, (sizes.get(top) ?? 0) + size);
  }
  const folders = [...sizes].toSorted((a, b) => b[1] - a[1]).map(([top, size]) => `${top} (${formatBytes(size)})`);
  const databases = dumps.filter(({ format }) => engineOfFormat(format) !== undefined).map(({ path }) => path);
  if (folders.length === 0) return 'Its data can still be restored.';
  return `These can still be restored: ${listSome(folders)}${databases.length === 0 ? '' : `, with the databases in ${listSome(databases)}`}.`;
}

/**
 * A backup of a mounted snapshot has the root in a folder. The paths of the result start there.
 * @throws EngineError `refused`
 */
export function findRoot(restored: RestoredRoot): RestoredRoot {
  const { paths, dumps, folder } = restored;
  const prefixes = [...paths.keys()]
    .flatMap((path) => ROOT_MARK.exec(path)?.[1] ?? [])
    .filter((one) => !OF_CONTAINER.test(one));
  const prefix = prefixes.toSorted((a, b) => a.length - b.length)[0] ?? '';
  const lacking = [...SETTINGS, ...SOFTWARE].filter(({ marks }) => !marks.some((mark) => paths.has(prefix + mark)));
  if (lacking.length > 0) {
    const names = joinWithAnd(lacking.map(({ name }) => name));
    throw new EngineError(
      'refused',
      `The backup lacks ${names}, so the server itself cannot be rebuilt from it. ${describeContent(restored)}`,
      {
        hint: 'Install the applications on a new server. Then restore their data with "blackstart restore BACKUP", or write a runbook for that with "blackstart system add NAME --backups BACKUP".',
      },
    );
  }
  const inside = (path: string): string[] => (path.startsWith(prefix) ? [path.slice(prefix.length)] : []);
  return {
    folder: `${folder}/${prefix}`,
    paths: new Map([...paths].flatMap(([path, listed]) => inside(path).map((own) => [own, listed] as const))),
    dumps: dumps.flatMap((dump) => inside(dump.path).map((path) => ({ ...dump, path }))),
  };
}
