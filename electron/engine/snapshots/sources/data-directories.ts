/** Connects each server whose files can be backed up instead of its databases with the volume or folder of those files. */
import type { Workload, DatabaseServer, Deployment } from '../../../contract/snapshot.ts';
import { engineOfServer } from '../../databases/registry.ts';
import type { DataDirectory } from '../../databases/server-engine.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { Reading } from '../store/source.ts';
import { locatePath } from './locate-path.ts';

export function withDataDirectories(reading: Reading): Reading {
  const deployment = structuredClone(reading.deployment);
  for (const server of deployment.database_servers) {
    const { directory } = engineOfServer(server).server;
    if (directory === undefined) continue;
    const takesDumps = claimFiles(deployment, server, directory);
    if (!takesDumps) deployment.data = deployment.data.filter((item) => !isOn(item, server.id));
    if (server.version === null) server.databases = namedByClients(reading, server);
  }
  return { ...reading, deployment };
}

/** Marks the server's files. Returns false if it needs no dump, or if a dump could not replace them. */
function claimFiles(deployment: Deployment, server: DatabaseServer, { paths }: DataDirectory): boolean {
  const { id } = server;
  const { workloads, data } = deployment;
  const own = workloads.find(({ name }) => name === id);
  const candidates = [
    ...(own?.mounts ?? []).map(({ target }) => target),
    ...data.flatMap((item) => (item.workloads.includes(id) ? item.name : [])),
  ];
  const directory = server.data_directory ?? candidates.find((path) => paths.test(path));
  const stored = directory === undefined ? undefined : locatePath(deployment, id, directory);
  // An image declares an anonymous volume, and takes snapshots, whether or not anybody wants the data.
  const isUnwanted = stored === undefined || (stored.isAnonymous && server.persistence !== 'log');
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

/** A server that was not asked has at least the databases in the URLs of its clients. */
function namedByClients({ values }: Reading, server: DatabaseServer): DatabaseServer['databases'] {
  const hosts = new Set([server.id, ...(server.hosts ?? [])]);
  const urls = Object.values(values.workloads).flatMap(({ environment }) => Object.values(environment));
  const names = urls.flatMap((url) => {
    const [, scheme = '', host = '', name = ''] =
      /^([a-z]+):\/\/(?:[^@/]*@)?([\w-]+)(?:[.:,][^@/]*)?\/([a-z][\w-]{0,62})(?:\?[^@]*)?$/iu.exec(url) ?? [];
    return engineOfServer(server).words.test(scheme) && hosts.has(host) ? name : [];
  });
  return [...new Set(names)].sort().map((name) => ({ name, owner: '', encoding: '', collation: '', extensions: [] }));
}
