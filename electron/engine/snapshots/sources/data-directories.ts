/** Connects each server whose files can be backed up instead of its databases with the volume or folder of those files. */
import type { Workload, DatabaseServer, Deployment } from '../../../contract/snapshot.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { wholeServerItem } from '../../databases/core/database-reading.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { Reading } from '../store/source.ts';
import { locateDirectory } from '../store/locate-path.ts';

export function withDataDirectories(reading: Reading): Reading {
  const deployment = structuredClone(reading.deployment);
  for (const server of deployment.database_servers) {
    if (engineOfServer(server).server.directory === undefined) continue;
    const needsDump = claimFiles(deployment, server) && (server.load_obstacle ?? 'password') === 'password';
    if (isUnstoredLog(deployment, server)) {
      if (!deployment.data.some((item) => isOn(item, server.id))) deployment.data.push(wholeServerItem(server.id));
    } else if (!needsDump) deployment.data = deployment.data.filter((item) => !isOn(item, server.id));
    if (server.version === null) server.databases = namedByClients(reading, server);
  }
  return { ...reading, deployment };
}

/** An append-only file shows that the data is wanted, so the server must be a data item if its files are not. */
function isUnstoredLog(deployment: Deployment, server: DatabaseServer): boolean {
  if (server.persistence !== 'log' || server.load_obstacle === 'replica') return false;
  return locateDirectory(deployment, server).stored === undefined;
}

/** Marks the server's files. Returns false if it needs no dump, or if a dump could not replace them. */
function claimFiles(deployment: Deployment, server: DatabaseServer): boolean {
  const { id } = server;
  const { workloads, data } = deployment;
  const own = workloads.find(({ name }) => name === id);
  const { directory, stored } = locateDirectory(deployment, server);
  const mayHaveLog = server.persistence === 'log' || (server.persistence === 'unknown' && server.is_unread === true);
  // An image declares an anonymous volume, and takes snapshots, whether or not anybody wants the data.
  const isUnwanted = !mayHaveLog && (stored === undefined || stored.isAnonymous);
  if (server.persistence !== undefined && isUnwanted) server.persistence = 'none';
  // If the directory is unknown, any of the server's volumes may be it.
  const hasOtherFiles = data.some((item) => item.kind !== 'database' && item.workloads.includes(id));
  if (stored === undefined) return server.persistence !== 'none' && (directory !== undefined || !hasOtherFiles);
  const { holder, path } = stored;
  const isOtherWriter = ({ name, role, image, mounts }: Workload): boolean =>
    name !== id &&
    holder.workloads.includes(name) &&
    role !== 'job' &&
    (image === null || image.id !== own?.image?.id) &&
    !mounts.some(
      ({ source, target, is_read_only }) =>
        source === holder.name && (is_read_only || (image === null && target === directory)),
    );
  if (!workloads.some(isOtherWriter) && holder.workloads.includes(id)) holder.files_of = id;
  else if (holder.kind === 'folder' && path !== '') {
    const name = `${holder.name}/${path}`;
    data.push({
      id: `folder:${name}`,
      kind: 'folder',
      name,
      path: name,
      workloads: [id],
      owner: null,
      size: null,
      files_of: id,
    });
  } else return false;
  return server.persistence !== 'none';
}

/** These follow the prefix of the variable with the address, as MONGO_DBNAME does beside MONGO_HOST. */
const NAME_SUFFIXES = ['DB', 'DBNAME', 'DB_NAME', 'DATABASE', 'DATABASE_NAME', 'NAME'];
const ADDRESS = /^(?:([a-z]+):\/\/(?:[^@/]*@)?)?([\w-]+)(?:[.:,][^@/]*)?(?:\/([\w-]*))?(?:\?[^@]*)?$/iu;

/** A server that was not asked has at least the databases in the settings of its clients. */
function namedByClients({ values }: Reading, server: DatabaseServer): DatabaseServer['databases'] {
  const engine = engineOfServer(server);
  const { systemDatabases } = engine.server;
  if (systemDatabases === undefined) return [];
  const hosts = new Set([server.id, ...(server.hosts ?? [])]);
  const names: string[] = [];
  for (const { environment } of Object.values(values.workloads)) {
    for (const [variable, value] of Object.entries(environment)) {
      const [, scheme, host = '', path] = ADDRESS.exec(value) ?? [];
      if (!hosts.has(host) || (scheme !== undefined && !engine.words.test(scheme))) continue;
      if (scheme !== undefined && path !== undefined) names.push(path);
      const prefix = /^(.+_)(?:HOST|UR[IL])$/u.exec(variable)?.[1];
      if (prefix !== undefined) names.push(...NAME_SUFFIXES.flatMap((suffix) => environment[prefix + suffix] ?? []));
    }
  }
  const own = names.filter((name) => /^[a-z][\w-]{0,62}$/iu.test(name) && !systemDatabases.includes(name));
  return [...new Set(own)].sort().map((name) => ({ name, owner: '', encoding: '', collation: '', extensions: [] }));
}
