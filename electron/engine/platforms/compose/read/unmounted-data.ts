/** Finds data that is in none of the project's mounts: in a container's own layer, or in a database elsewhere. */
import { posix } from 'node:path';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { databaseNamedBy } from '../../../snapshots/inventory/recognise.ts';
import { ALL_LEVELS } from '../../../snapshots/sources/config-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { type HostFiles, isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isAuxiliary } from '../../../databases/registry.ts';
import type { RoledService } from './mounts.ts';
import type { ParsedProject } from './project-files.ts';
import { readServiceDefinitions } from '../../../snapshots/compose-file/service-definition.ts';

const SCRATCH =
  /^\/(?:tmp|run|dev|etc|usr\/(?:lib|share)|var\/(?:tmp|run|log|cache|lib\/(?:apt|dpkg|rpm)))\/|\/(?:\.?cache|tmp|sessions?|logs?|node_modules|__pycache__|\.local|\.npm)\//u;
const DATA_FOLDER = /^.*?\/(?:uploads?|attachments|media|data|repositories)(?=\/.)/u;
const DATA_FILE = /\.(?:sqlite3?|db)$|\/(?:PG_VERSION|ibdata1)$/u;
const MAX_REPORTED = 3;

/** Only names that are typical of data count, because every container writes some files of its own. */
export async function findDataInContainer(
  host: ProductionHost,
  files: HostFiles,
  { name, container, mounts }: RoledService,
  isExcluded: (id: string) => boolean,
): Promise<SnapshotGap[]> {
  if (container === null) return [];
  // Listing the layer is much faster than asking the engine, which compares it with the image.
  const layer = container.GraphDriver.Data.UpperDir;
  const listing = layer === '' ? null : await files.list(layer, ALL_LEVELS);
  const written =
    listing?.problem === null && !listing.isTruncated
      ? listing.entries.filter(({ kind }) => kind === 'file').map(({ path }) => path.slice(layer.length))
      : await addedPaths(host, container.Id);
  const folders = written
    .filter(
      (path) => !SCRATCH.test(path) && !mounts.some(({ target }) => isInside(path, target) || isInside(target, path)),
    )
    .flatMap((path) => DATA_FOLDER.exec(path)?.[0] ?? (DATA_FILE.test(path) ? posix.dirname(path) : []));
  return [...new Set(folders)]
    .filter((folder) => !isExcluded(`container:${name}${folder}`))
    .sort()
    .slice(0, MAX_REPORTED)
    .map((folder) =>
      gap(
        'backups',
        'warn',
        `The service ${name} has written to ${folder}, which is not a volume and would be lost. Mount a volume there, or add "container:${name}${folder}" to "snapshot.exclude".`,
      ),
    );
}

async function addedPaths(host: ProductionHost, id: string): Promise<string[]> {
  const { stdout } = await host.ask('changes', [id], { maxBytes: 128 * 1024 ** 2 });
  return [...stdout.toString().matchAll(/^[AC] (\/.*)$/gmu)].map(([, path = '']) => path);
}

export interface OutsideConnection {
  service: string;
  variable: string;
  family: string;
  /** It must never be shown, because an unusual password can end up in it. */
  host: string;
}

export function findOutsideDatabases(
  project: ParsedProject,
  services: readonly RoledService[],
  isExcluded: (id: string) => boolean,
): SnapshotGap[] {
  return listOutsideConnections(project, services)
    .filter(({ variable }) => !isExcluded(`database:${variable}`))
    .map(({ service, variable }) => {
      const text = `The variable ${variable} of ${service} points to a database outside the project, which was not read. Add it as a system of its own, then add "database:${variable}" to "snapshot.exclude".`;
      return gap('backups', 'unknown', text);
    });
}

export function listOutsideConnections(
  { model }: ParsedProject,
  services: readonly RoledService[],
): OutsideConnection[] {
  // A cache in the project does not explain a connection to a database on the host.
  const hasServer = (wanted: string): boolean =>
    services.some(({ family }) => (wanted === '' ? family !== null && !isAuxiliary(family) : family === wanted));
  const inside = [
    ...readServiceDefinitions(model).flatMap(({ hostNames }) => hostNames),
    ...services.flatMap(({ container }) => [
      container?.Name.replace(/^\//u, ''),
      ...Object.values(container?.NetworkSettings.Networks ?? {}).flatMap(({ Aliases }) => Aliases),
    ]),
  ];
  return services
    .filter(({ family }) => family === null)
    .flatMap(({ name, environment }) =>
      [...environment].flatMap(([key, value]) => {
        const named = databaseNamedBy(key, value);
        if (named === null) return [];
        const host = named.host.replace(/^(?:localhost:)?\/.*/u, '');
        if (inside.includes(host) || (['localhost', '127.0.0.1', ''].includes(host) && hasServer(named.family)))
          return [];
        return { ...named, service: name, variable: key };
      }),
    );
}
