/** Confirms that a server which can be restored from its files or from a dump comes back with its data. */
import { posix } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import type { DatabaseServer, Deployment } from '../../../contract/snapshot.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { matchesPath } from '../../backups/names/selection.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { isOn, serversOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { locateDirectory } from '../store/locate-path.ts';
import { databaseId } from '../store/declared-databases.ts';
import type { BackupListing } from './data/backup-samples.ts';
import { failed, type Statement, notChecked } from './statement.ts';
import type { Restore } from './judge-contents.ts';
import { isExcluded } from './judge-coverage.ts';
import { listCopiedServers } from './copied-servers.ts';
import { isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';

interface Scope {
  snapshot: Deployment;
  server: DatabaseServer;
  excluded: readonly string[];
  list: (restore: Restore) => Promise<BackupListing>;
}

const USE_FILES = 'Restore the volume or folder of its data directory instead.';
const OBSTACLES: Readonly<Record<NonNullable<DatabaseServer['load_obstacle']>, string>> = {
  replica: 'it is a replica. Restore its primary instead.',
  cluster: `it is a node of a cluster. ${USE_FILES}`,
  commands: `commands that the restore needs are renamed or disabled. ${USE_FILES}`,
  tls: `it requires TLS. ${USE_FILES}`,
  password: 'its password is only in the arguments of its pod. Set "password" on its target in the system file.',
};

export async function judgeServerRestores(
  snapshot: Deployment,
  { restores = [], excluded = [] }: Pick<ProbeOf<'snapshot'>, 'restores' | 'excluded'>,
  list: Scope['list'],
): Promise<Statement[]> {
  const findings = restores.flatMap((restore) => judgeObstacle(snapshot, restore));
  const targets = restores.map(({ into }) => into);
  const copied = listCopiedServers(snapshot, targets).filter((server) => engineOfServer(server).sql !== undefined);
  for (const server of snapshot.database_servers) {
    const items = snapshot.data.filter((item) => isOn(item, server.id));
    const scope = { snapshot, server, excluded, list };
    const loads = restores.filter(({ into }) => serversOf(snapshot, into).includes(server));
    const isLeftOut = items.length > 0 && items.every((item) => isExcluded(snapshot, excluded, item));
    const needsFiles = loads.length === 0 || copied.includes(server);
    if (needsFiles && !isLeftOut) findings.push(...(await judgeFiles(scope, restores)));
    if (loads.length > 0 && server.version === null) findings.push(...(await judgeDumps(scope, loads)));
  }
  return findings;
}

/** A rehearsal would fail too, but one of an earlier snapshot still counts for the verdict. */
function judgeObstacle(snapshot: Deployment, { into }: Restore): Statement[] {
  const servers = serversOf(snapshot, into);
  const findings = servers.flatMap(({ id, load_obstacle: obstacle }) => {
    if (obstacle === undefined || (obstacle === 'password' && into.has_password === true)) return [];
    return failed(`A rebuild cannot load a dump into ${id}, because ${OBSTACLES[obstacle]}`);
  });
  // A target that names no workload may stand for any of several servers.
  return findings.length === servers.length ? findings : [];
}

const isSelected = ({ backup: { only = '' } }: Restore, path: string): boolean =>
  path === '' || /^[./]*$/u.test(only) || matchesPath(only, path);

/** Returns those paths that a restore takes from its backup and that contain `inside`, or null if they are unknown. */
function selectedPaths(restore: Restore, { trees, dumps = [] }: BackupListing, inside: string): string[] | null {
  if (dumps.some(({ part }) => part === '')) return [];
  let found: string[] | null = null;
  for (const { part = '', paths } of trees)
    for (const path of Iterator.from(paths).map((one) => posix.join(part, one))) {
      if (!isSelected(restore, path)) continue;
      found ??= [];
      if (`/${path}`.includes(inside)) found.push(path);
    }
  return found;
}

function locateFiles(snapshot: Deployment, server: DatabaseServer) {
  const holder = snapshot.data.find(({ files_of }) => files_of === server.id);
  return locateDirectory(snapshot, server).stored ?? (holder && { holder, path: '' });
}

async function judgeFiles(
  { snapshot, server, excluded, list }: Scope,
  restores: readonly Restore[],
): Promise<Statement[]> {
  const { id, persistence } = server;
  const engine = engineOfServer(server);
  const { copy } = engine.server;
  // A server that only takes snapshots has no file until its first one, so a missing file is no evidence.
  if (persistence === 'none' || persistence === 'snapshots') return [];
  const stored = locateFiles(snapshot, server);
  if (stored === undefined || excluded.includes(stored.holder.id)) return [];
  const { holder } = stored;
  const own = restores.filter(({ into }) => into.imported === undefined && isRestored(snapshot, [into], holder));
  if (own.length === 0) return [];
  let isListed = true;
  for (const restore of own) {
    const { kind, name } = restore.into;
    const below = kind === 'folder' ? posix.relative(name, holder.path ?? name) : '';
    const inside = posix.join('/', below, stored.path, '/');
    const files = selectedPaths(restore, await list(restore), inside);
    if (files === null) isListed = false;
    else if (copy.rate(server, files) !== null) return [];
  }
  const backup = `The latest backup of the ${holder.kind} ${holder.name}`;
  const needed = `the ${copy.mainFiles} of ${id}`;
  const unlisted = notChecked('not-restored', `${backup} could not be listed, so it may lack ${needed}.`);
  // A physical backup of an SQL server has no listing, but has been started.
  if (!isListed) return engine.sql === undefined ? [unlisted] : [];
  const alternative = server.load_obstacle === undefined ? `, or restore a dump into a "${engine.id}" target` : '';
  const fix = `Back up its whole data directory${alternative}.`;
  if (persistence !== 'unknown') return [failed(`${backup} lacks ${needed}, which would start empty. ${fix}`)];
  return [
    notChecked(
      'not-read',
      `${backup} lacks ${needed}, which was not queried and may need them. ${fix} If they are turned off, state that in its arguments, or let a refresh query it.`,
    ),
  ];
}

/** A server that was not queried is one data item, which any dump would otherwise cover. */
async function judgeDumps({ server, excluded, list }: Scope, loads: readonly Restore[]): Promise<Statement[]> {
  const { systemDatabases } = engineOfServer(server).server;
  if (systemDatabases === undefined) return [];
  const restored: string[] = [];
  for (const restore of loads) {
    const { into } = restore;
    const { dumps = [] } = await list(restore);
    const selected = dumps.filter(({ part }) => isSelected(restore, part));
    if (selected.length === 0)
      return [notChecked('not-restored', `The databases in the latest dump of ${server.id} could not be listed.`)];
    const names = selected.flatMap(({ databases }) => databases);
    restored.push(...names.filter((name) => into.all_databases === true || name === into.name));
  }
  const missing = server.databases
    .map(({ name }) => name)
    .filter((name) => !restored.includes(name) && !excluded.includes(databaseId(server, name)));
  if (missing[0] !== undefined)
    return [
      failed(
        `No dump restores ${listSome(missing.map((name) => `the database ${name}`))}, which the clients of ${server.id} use. Dump and restore all databases, or list ${databaseId(server, missing[0])} with a reason under Exclusions in the system’s settings.`,
      ),
    ];
  if (restored.some((name) => !systemDatabases.includes(name))) return [];
  return [failed(`The latest dump of ${server.id} restores no application database. Dump all of its databases.`)];
}
