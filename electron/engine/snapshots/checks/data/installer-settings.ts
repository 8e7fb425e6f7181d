/** An installer writes its database settings into a claim, where the snapshot of a namespace cannot see them. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import { needsOf } from '../../../../contract/links.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { selectNames } from '../../../backups/core/file-list.ts';
import type { RestoredFiles } from '../../../backups/core/restored-files.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { type Statement, notChecked } from '../statement.ts';
import { isSelected } from '../master-key/stray-keys.ts';

type Restore = NonNullable<ProbeOf<'snapshot'>['restores']>[number];

const LARGEST_FILE = 256 * 1024;
const MAX_FILES = 20;
const SETTINGS_FILE =
  /^(?:[^/]+\/){0,7}(?:app\.ini|\.env|(?:wp-config|LocalSettings)\.php|(?:config|configuration|database|settings)\.(?:php|ya?ml|json|toml|ini))$/u;
const LIBRARY = /(?:^|\/)(?:node_modules|vendor|site-packages|tests?|examples?|plugins)\//u;
const NAMES_SERVER =
  /(?:db_?(?:type|connection)|adapter)\W{1,40}(?:postgres|pgsql|mysql|mariadb)|(?:postgres(?:ql)?|mysql):\/\/|define\W{1,5}DB_HOST/iu;

export const hasNoKnownDatabase = (deployment: Deployment): boolean =>
  modelOf(deployment).site === 'cluster' &&
  deployment.database_servers.every((server) => engineOfServer(server).sql === undefined) &&
  needsOf(deployment).every(({ kind }) => kind !== 'database');

/** Returns the paths of the config files that name an SQL server. */
export async function findInstallerSettings(files: RestoredFiles, part: string): Promise<string[]> {
  const names = selectNames(
    files.list,
    ({ name, size }) => size <= LARGEST_FILE && SETTINGS_FILE.test(name) && !LIBRARY.test(name),
  )
    .toSorted((a, b) => a.length - b.length)
    .slice(0, MAX_FILES);
  if (names.length === 0 || files.streamed?.canFetch(names) === false) return [];
  const root = await files.onDisk(names);
  const read = (name: string): string => readFileSync(join(root, name), 'utf8').replace(/^[ \t]*[#;/*].*$/gmu, '');
  return names.filter((name) => NAMES_SERVER.test(read(name))).map((name) => posix.join(part, name));
}

export async function judgeInstallerSettings(
  snapshot: Deployment,
  { restores = [], excluded = [] }: Pick<ProbeOf<'snapshot'>, 'restores' | 'excluded'>,
  list: (restore: Restore) => Promise<{ settings?: string[] }>,
): Promise<Statement[]> {
  // A person who has excluded a database knows about it.
  if (!hasNoKnownDatabase(snapshot) || excluded.some((key) => key.startsWith('database:'))) return [];
  for (const restore of restores.filter(({ into }) => into.kind === 'volume')) {
    const { settings = [] } = await list(restore);
    const path = settings.find((name) => isSelected(restore.backup.only, name));
    if (path === undefined) continue;
    const text = `${path} in the backup of ${restore.into.name} names a database server, but no database of this system is known. Set DB_HOST, DB_PORT and DB_NAME on its workload, and add the system again. If the database is protected in another way, add "database:${posix.basename(path)}" to Exclusions in the system’s settings.`;
    return [notChecked('not-read', text)];
  }
  return [];
}
