/** The options of `system add` for a database server outside the cluster. */
import { RDS_SCHEME } from '../../contract/rds.ts';
import { type AddSettings, type ProposedData, withProviderSnapshot } from '../../contract/add-system.ts';
import { EngineError } from '../../contract/errors.ts';
import { type OutsideServer, SNAPSHOT_PREFIX, snapshotNameProblem } from '../../contract/outside-server.ts';

export const namesSnapshot = (backup: string): boolean =>
  backup.startsWith(SNAPSHOT_PREFIX) || backup.startsWith(RDS_SCHEME);

function requireServer(item: ProposedData | undefined): OutsideServer {
  if (item?.server !== undefined) return item.server;
  throw new EngineError('usage', `${item?.id} is not a database on a server outside the cluster.`, {
    hint: "Only such a database has a provider's snapshot or a login.",
  });
}

/** @throws EngineError `usage` */
export function withNamedSnapshot(settings: AddSettings, item: ProposedData | undefined, backup: string): AddSettings {
  const { host } = requireServer(item);
  const name = backup.replace(SNAPSHOT_PREFIX, '');
  const hint =
    item?.restored_from === null ? snapshotNameProblem(name) : 'First remove its restore step from the runbooks.';
  if (hint !== null) throw new EngineError('usage', `The snapshot cannot be the backup of ${item?.id}.`, { hint });
  return withProviderSnapshot(settings, item?.id ?? '', host, name);
}

/** @throws EngineError `usage` */
export function withLogin(settings: AddSettings, item: ProposedData | undefined, login: string): AddSettings {
  const { host, logins } = requireServer(item);
  if (logins === null)
    throw new EngineError('usage', `The system file already has a login for ${host}.`, {
      hint: 'Change it under "places".',
    });
  return { ...settings, database_logins: { ...settings.database_logins, [host]: login } };
}

export function optionsOfServer({ id, server }: ProposedData, settings: AddSettings): string[] {
  const snapshot = settings.provider_snapshots?.[server?.host ?? ''];
  const login = settings.database_logins?.[server?.host ?? ''];
  return [
    ...(snapshot === undefined || id in settings.covers ? [] : ['--backup-for', `${id}=${SNAPSHOT_PREFIX}${snapshot}`]),
    ...(login === undefined ? [] : ['--database-login', `${id}=${login}`]),
  ];
}
