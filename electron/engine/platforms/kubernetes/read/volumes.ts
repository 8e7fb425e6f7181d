/** Finds the data of a namespace that is in files. */
import type { DataItem, SnapshotGap } from '../../../../contract/snapshot.ts';
import { textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { isDataFolder } from '../../../snapshots/inventory/recognise.ts';
import { outsideTypeOf } from '../../../snapshots/store/kubernetes-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import { engineOfFamily } from '../../../databases/registry.ts';
import { isReplica } from './databases.ts';
import type { LiveObject } from './kubectl.ts';
import type { LiveWorkload } from './workloads.ts';
import { volumesOf } from '../pod-spec.ts';

const NODE_FILES =
  /^\/(?:dev|proc|sys|run|etc|lib|usr|tmp|var\/(?:run|log|lib\/(?:docker|kubelet|containerd)))(?:\/|$)/u;

function holdsFilesOf({ family, containers: [main] }: LiveWorkload, claim: string): boolean {
  const folder = main?.environment.get(engineOfFamily(family)?.server.detect.dataVariable ?? '');
  return (main?.mounts ?? []).some(
    ({ source, target }) =>
      source === claim && (isDataFolder(family, target) || (folder !== undefined && isInside(folder, target))),
  );
}

/** @param servers The ids of the database servers whose dumps replace their files. */
export function describeClaims(
  claims: readonly LiveObject[],
  workloads: readonly LiveWorkload[],
  servers: readonly string[],
): DataItem[] {
  return claims.map(({ metadata: { name } }) => {
    const mountsOf = ({ containers }: LiveWorkload) =>
      containers.flatMap(({ mounts }) => mounts.filter(({ kind, source }) => kind === 'volume' && source === name));
    const users = workloads.filter((workload) => mountsOf(workload).length > 0);
    // An application may keep its own files in another folder of the same claim.
    const [writer, another] = users.filter((one) => one.role !== 'job' && mountsOf(one).some((at) => !at.is_read_only));
    const database = writer !== undefined && another === undefined && holdsFilesOf(writer, name) ? writer : undefined;
    const sources = database !== undefined && isReplica(database) ? workloads : [database];
    const server = sources.find((one) => one?.family === database?.family && servers.includes(one?.id ?? ''));
    return {
      id: `volume:${name}`,
      kind: 'volume',
      name,
      path: null,
      owner: null,
      size: null,
      workloads: users.map(({ id }) => id),
      files_of: server?.id ?? null,
    };
  });
}

/** Reports storage that a pod mounts without a claim, and secrets that it fetches from another system. */
export function findOutsideMounts(workload: LiveWorkload, isExcluded: (id: string) => boolean): SnapshotGap[] {
  const { id, object, containers } = workload;
  const isWritten = (path: string): boolean =>
    containers.some(({ mounts }) => mounts.some(({ source, is_read_only }) => source === path && !is_read_only));
  const secrets = (from: string): SnapshotGap[] => {
    const text = `${id} gets secrets from ${from}, so they are not in the snapshot. Keep them available without production, then exclude "secrets:${id}".`;
    return isExcluded(`secrets:${id}`) ? [] : [gap('keys', 'unknown', text, `secrets:${id}`)];
  };
  const ofVolumes = volumesOf(object).flatMap((volume) => {
    const type = outsideTypeOf(volume);
    if (textAt(volume, 'csi', 'driver') === 'secrets-store.csi.k8s.io') return secrets('a Secrets Store CSI volume');
    const path = textAt(volume, 'hostPath', 'path');
    const own = `volume:${id}/${textAt(volume, 'name') ?? ''}`;
    if (type === undefined || valueAt(volume, type, 'readOnly') === true || isExcluded(own)) return [];
    if (path !== undefined && (NODE_FILES.test(path) || !isWritten(path))) return [];
    const text = `${id} writes to a ${type} volume, which a rebuild cannot fill. Move the data to a claim, or exclude "${own}".`;
    return [gap('backups', 'fail', text, own)];
  });
  const annotations = valueAt(object, 'spec', 'template', 'metadata', 'annotations');
  const usesVault = textAt(annotations, 'vault.hashicorp.com/agent-inject') === 'true';
  return [...ofVolumes, ...(usesVault ? secrets('Vault') : [])];
}
