/** Combines a full base backup and its increments into one data folder, with PostgreSQL's own pg_combinebackup. */
import { dirname, join } from 'node:path';
import type { BackupContext } from '../../../backups/core/context.ts';
import { postgresLaptopFault } from '../../../backups/core/laptop-faults.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { lastErrorLine } from '../../../backups/core/run-program.ts';
import type { PostgresCluster } from '../server/server.ts';
import { runServerProgram, serverProgram } from './cluster-programs.ts';

export interface UnpackedChain {
  /** The data folders, oldest first. Each is in a folder of its own, next to its tablespaces. */
  dataDirs: string[];
  /** The OIDs of the last backup's tablespaces. */
  tablespaces: string[];
}

/**
 * A manifest for the result would need the last backup's, which is stored outside a tar archive.
 * @param folders Oldest first.
 */
export const combineArguments = (folders: readonly string[], output: string): string[] => [
  '--no-manifest',
  `--output=${output}`,
  ...folders,
];

export const tablespacesBeside = (dataDir: string): string => join(dirname(dataDir), 'tablespaces');

/** @throws RestoreFailed */
export async function combineIncrements(
  context: BackupContext,
  cluster: PostgresCluster,
  { dataDirs, tablespaces }: UnpackedChain,
): Promise<void> {
  context.progress('combining the incremental backups');
  const { dataDir } = cluster.folder;
  const pathOf = (folder: string, oid: string): string => join(tablespacesBeside(folder), oid).replaceAll('=', '\\=');
  const outcome = await runServerProgram(context, cluster, [
    serverProgram(cluster, 'pg_combinebackup'),
    '--no-sync',
    ...tablespaces.map((oid) => `--tablespace-mapping=${pathOf(dataDirs.at(-1) ?? '', oid)}=${pathOf(dataDir, oid)}`),
    ...combineArguments(dataDirs, dataDir),
  ]);
  if (!outcome.ok) {
    await cluster.runtime?.requireRunning();
    throw postgresLaptopFault(outcome.stderr.text) ?? new RestoreFailed(lastErrorLine(outcome));
  }
  // This only frees space for the WAL. It runs beside the server, because an image could have put links there.
  await runServerProgram(context, cluster, ['rm', '-rf', '--', ...dataDirs, ...dataDirs.map(tablespacesBeside)]);
}
