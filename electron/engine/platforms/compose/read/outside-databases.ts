/** Finds the databases that a project uses, but does not run. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { databaseNamedBy } from '../../../snapshots/inventory/recognise.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { isAuxiliary } from '../../../databases/registry.ts';
import type { RoledService } from './mounts.ts';
import type { ParsedProject } from './project-files.ts';
import { readServiceDefinitions } from '../../../snapshots/compose-file/service-definition.ts';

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
