/** Creates the empty data directories of a server's packaged database servers. */
import { shellText } from '../../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../../contract/snapshot.ts';
import { script } from '../../../databases/core/load-target.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { PATIENCE_MS, ENVIRONMENT } from './call-merge.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { textInput } from '../../../rebuild/host.ts';

export async function initialiseServers({ host }: RebuildContext, servers: readonly DatabaseServer[]): Promise<void> {
  const scripts = servers.flatMap((server) => {
    const { packaged } = engineOfServer(server).server;
    const { data_directory: folder, version, engine } = server;
    if (packaged === undefined || folder === undefined) return [];
    const args = [folder, engine, String(Number.parseInt(version ?? '', 10))].map(shellText).join(' ');
    return `(set -- ${args}\n${packaged.initialise}\n) </dev/null\n`;
  });
  if (scripts.length === 0) return;
  const title = 'Create the data directories of the database servers';
  await host.run(title, script([...ENVIRONMENT, 'sh -es']), textInput(scripts.join('')), { timeoutMs: PATIENCE_MS });
}

export function initialiseDatabases(context: RebuildContext): Promise<void> {
  const servers = context.snapshot().database_servers.filter(({ standby_of: primary }) => primary === undefined);
  return initialiseServers(context, servers);
}
