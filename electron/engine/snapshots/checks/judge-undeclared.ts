/** Finds the databases that a server's dump has, but that a rebuild would leave out because the snapshot lacks them. */
import type { ProbeOf } from '../../../contract/check.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { serversOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { databaseId, takesDeclarations } from '../store/declared-databases.ts';
import type { BackupListing } from './data/backup-samples.ts';
import { failed, type Statement } from './statement.ts';
import type { Restore } from './judge-contents.ts';

export async function judgeUndeclared(
  snapshot: Pick<Snapshot, 'database_servers'>,
  { restores = [], excluded = [] }: Pick<ProbeOf<'snapshot'>, 'restores' | 'excluded'>,
  list: (restore: Restore) => Promise<Pick<BackupListing, 'servers'>>,
): Promise<Statement[]> {
  const findings: Statement[] = [];
  for (const server of snapshot.database_servers.filter(takesDeclarations)) {
    const own = restores.filter(({ into }) => into.server !== undefined && serversOf(snapshot, into).includes(server));
    if (own.some(({ into }) => into.all_databases === true)) continue;
    const dumped = new Set<string>();
    for (const restore of own) {
      const { servers = [] } = await list(restore);
      const source = restore.backup.database ?? restore.into.name;
      const names = servers.filter((databases) => databases.includes(source)).flat();
      for (const name of names) dumped.add(name);
    }
    for (const name of dumped) {
      const id = databaseId(server, name);
      const isKnown = server.databases.some((database) => database.name === name && database.is_empty !== true);
      const isRestored = own.some(({ into, backup }) => (backup.database ?? into.name) === name);
      if (isKnown || isRestored || excluded.includes(id)) continue;
      findings.push(
        failed(
          `The dump of ${server.id} has the database ${name}, which a rebuild would not restore. Add "${id}: data" to snapshot.databases and add the system again, or list ${id} under Exclusions in the system’s settings.`,
        ),
      );
    }
  }
  return findings;
}
