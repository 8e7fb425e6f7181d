/** Describes a copied data directory on which only a rehearsal can start a server. */
import type { DatabaseId } from '../../../contract/databases.ts';
import { filesWithPrefix, findFile } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { levelUnverified, levelVerified } from '../../backups/core/ladder.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { LIVE_POSTGRES_COPY, warnOfLiveCopy } from '../../backups/formats/copied-directory.ts';
import type { FoundPart } from '../../detection/parts/find-parts.ts';
import { NOT_LOADED } from '../read/read-dump.ts';
import type { BackupNode, OpenedNode } from '../read/node.ts';

/** Returns true if the part is a data directory, and the tested system has stored a server for it. */
export function isDirectoryOfSystem({ folder }: FoundPart, { productionImages }: BackupContext): boolean {
  const wanted: DatabaseId | undefined =
    folder?.engine === 'postgres-files' ? 'postgres' : folder?.unopened?.directory?.engine;
  return wanted !== undefined && productionImages?.().some(({ engine }) => engine === wanted) === true;
}

/** Of an append-only directory, only the base is found as a part. The server reads the rest when it starts. */
function isRedisLog({ name }: FoundPart, files: RestoredFiles, { productionImages }: BackupContext): boolean {
  const manifest = name.replace(/\.\d+\.base\.rdb$/u, '.manifest');
  if (manifest === name || findFile(files.list, manifest) === undefined) return false;
  return productionImages?.().some(({ engine }) => engine === 'redis') === true;
}

/** Only needs the listing. Returns null for any other part. */
export function describeDirectory(found: FoundPart, files: RestoredFiles, context: BackupContext): BackupNode | null {
  if (isRedisLog(found, files, context)) return unstarted(undefined);
  const { directory, advice = '' } = found.folder?.unopened ?? {};
  if (directory === undefined) return null;
  const prefix = found.name === '.' ? '' : `${found.name}/`;
  const inside = filesWithPrefix(files.list, prefix);
  const evidence = directory.findUnclean(new Map(inside.map(({ name, size }) => [name.slice(prefix.length), size])));
  const warning = evidence === null ? undefined : warnOfLiveCopy(evidence, directory.dumpCommand);
  if (isDirectoryOfSystem(found, context)) return unstarted(warning);
  return { state: 'not-opened', reason: 'unsupported', message: [warning ?? [], advice].flat().join('. '), facts: {} };
}

/** PostgreSQL is started in the restore test, unless this laptop lacks something for that. */
export function orUnstarted(node: BackupNode, found: FoundPart, context: BackupContext): BackupNode {
  if (node.state !== 'opened' || node.interruption?.outcome !== 'unknown' || node.levels.listed?.ok !== true)
    return node;
  const isPlain = found.folder?.marks.some((mark) => mark.endsWith('/pg_control')) === true;
  const needsWal = context.unusedWal !== undefined;
  if (!isPlain || needsWal || context.signal.aborted || !isDirectoryOfSystem(found, context)) return node;
  return unstarted(node.facts.is_live_copy === true ? LIVE_POSTGRES_COPY : undefined);
}

function unstarted(warning: string | undefined): OpenedNode {
  return {
    state: 'opened',
    engine: 'folder',
    label: 'Its backup',
    wanted: 'restored',
    levels: {
      listed: { ...levelVerified('listing', 'a data directory'), warning, ms: 0 },
      restored: { ...levelUnverified('restore', 'not started'), warning: NOT_LOADED.directory, ms: 0 },
    },
    facts: { not_loaded: true, not_started: true, databases_not_restored: 1 },
    timing: null,
    remarks: [],
    seriesWarnings: [],
    interruption: null,
    content: null,
  };
}
