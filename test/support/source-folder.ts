import type { SourceFolder } from '../../electron/engine/snapshots/sources/host-access.ts';

/** Stands in for a data folder in which no host key has been accepted. */
export function sourceFolder(env: Readonly<Record<string, string>>, dataDir = '/nonexistent'): SourceFolder {
  return {
    dataDir,
    journal: { head: { size: 0, hash: '' }, events: () => [].values() },
    options: { env: { PATH: process.env['PATH'], ...env } },
  };
}
