/** Replaces the settings of the packaged database servers among the files that a rebuild installs. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { engineOfServer } from '../../../databases/registry.ts';

export function withDatabaseSettings(
  { database_servers: servers }: Pick<Snapshot, 'database_servers'>,
  given: readonly ConfigFile[],
): ConfigFile[] {
  return servers.reduce(
    (files, server) => engineOfServer(server).server.packaged?.withSettings(server, files) ?? files,
    [...given],
  );
}
