/** Finds the databases that a project uses, but does not run. */
import type { Links } from '../../../../contract/links.ts';
import { databaseNamedBy } from '../../../snapshots/inventory/recognise.ts';
import { isAuxiliary } from '../../../databases/registry.ts';
import { outsideDatabase } from '../../links/connection-settings.ts';
import { linksWith } from '../../links/merge-needs.ts';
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
): Links {
  const connections = listOutsideConnections(project, services).filter(
    ({ variable }) => !isExcluded(`database:${variable}`),
  );
  const needs = services.flatMap(({ name, environment }) =>
    connections.filter(({ service }) => service === name).map(({ variable }) => outsideDatabase(environment, variable)),
  );
  return linksWith(needs);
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
