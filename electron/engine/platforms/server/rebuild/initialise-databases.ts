/** Creates the empty data directories of a server's packaged database servers. */
import { shellText } from '../../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../../contract/snapshot.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { type RebuildTask, resultOf, type TaskContext, type TaskResult } from '../../../rebuild/task.ts';
import { PATIENCE_MS } from './call-merge.ts';

export async function initialiseServers({ run }: TaskContext, servers: readonly DatabaseServer[]): Promise<TaskResult> {
  const scripts = servers.flatMap((server) => {
    const { packaged } = engineOfServer(server).server;
    const { data_directory: folder, version, engine } = server;
    if (packaged === undefined || folder === undefined) return [];
    const args = [folder, engine, String(Number.parseInt(version ?? '', 10))].map(shellText).join(' ');
    return `(set -- ${args}\n${packaged.initialise}\n) </dev/null\n`;
  });
  return scripts.length === 0 ? {} : resultOf(await run({ bytes: Buffer.from(scripts.join('')) }, PATIENCE_MS));
}

export const initialiseDatabases: RebuildTask = (context) => {
  const servers = context.snapshot().database_servers.filter(({ standby_of: primary }) => primary === undefined);
  return initialiseServers(context, servers);
};
