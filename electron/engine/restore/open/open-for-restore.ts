/** Opens a backup for a restore. Nothing is counted or queried, and the caller opens only the parts that it needs. */
import { selectNames } from '../../backups/core/file-list.ts';
import { asLoss, asWarning, type Caveats, joinCaveats } from '../../backups/core/caveats.ts';
import { prefixFault, type FoundFault } from '../../backups/core/fault.ts';
import { firstFailed } from '../../backups/core/levels.ts';
import { unknown, withBlame } from '../../backups/core/outcome.ts';
import type { OpenBackupFile } from '../../backups/core/reading.ts';
import { type RestoredContent, RestoreFailed } from '../../backups/core/restored.ts';
import { findGapsInFiles } from '../../detection/parts/gaps-in-files.ts';
import { checkMainFiles } from '../../detection/parts/main-files.ts';
import { judgeMainFiles } from '../judge/judge-main-files.ts';
import { predictPart } from '../../backups/names/part-names.ts';
import type { BackupContext, OpenedContent } from '../../backups/core/context.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { readBackup, type ReadRequest } from '../read/read-backup.ts';
import type { BackupNode } from '../read/node.ts';
import { RANSOMWARE } from '../../../contract/comparison.ts';
import { measureFiles } from '../../comparison/previous/measure-files.ts';
import { findSignsInFirstBackup } from '../../comparison/previous/ransomware-signs.ts';
import { filterForFiles, type PathFilter } from '../../backups/core/restore-scope.ts';
import { dataTimeOf } from '../../backups/core/reading.ts';
import type { ContentOrigin } from '../../backups/core/content-origin.ts';
import { type Enclosure, originOf } from './origin-of.ts';

interface RestoreOpening extends Omit<ReadRequest, 'use' | 'isRestore'> {
  onOpened?: ((content: OpenedContent) => Promise<void>) | undefined;
  enclosure: Enclosure | undefined;
  replacesData?: boolean;
  /** Called before any file is examined. Throwing RestoreFailed marks the backup as failed. */
  accept?: () => Promise<void>;
  /** If set, only faults in these paths are reported. */
  paths?: readonly string[];
}

/** @param extract extracts the data while the backup is open; throwing RestoreFailed marks the backup as failed */
export async function openForRestore(
  { replacesData = false, paths = [], enclosure, accept, onOpened, ...request }: RestoreOpening,
  extract: (copy: OpenBackupFile, origin: ContentOrigin) => Promise<void> = async () => {},
): Promise<BackupNode> {
  const found: { gaps: Caveats[]; unproven?: RestoredContent['unproven'] } = { gaps: [] };
  const node = await readBackup({
    ...request,
    isRestore: true,
    async use(copy, reading) {
      const fail = (thrown: unknown): false => {
        if (!(thrown instanceof RestoreFailed)) throw thrown;
        reading.fail('restored', 'restore', prefixFault('the restore failed', thrown));
        return false;
      };
      if ((await accept?.().catch(fail)) === false) return;
      const { files, unproven } = copy.restored ?? {};
      found.unproven = unproven;
      const { fault, gaps = [] } =
        files === undefined
          ? {}
          : await examineFiles(files, replacesData, filterForFiles(paths, files), request.context);
      if (fault !== undefined) return reading.fail('restored', 'main files', fault);
      found.gaps = gaps;
      const { spec, context, isPart } = request;
      const madeMs = dataTimeOf(reading.timing) ?? context.clock.now();
      const origin = originOf(reading, enclosure, madeMs);
      await onOpened?.({
        ...copy,
        name: spec.at,
        isPart,
        origin,
        engine: spec.engine,
        madeMs,
        dumpedFrom: reading.facts.dumped_from,
      });
      await extract(copy, origin).catch(fail);
    },
  });
  if (node.state !== 'opened' || node.levels.restored === undefined || firstFailed(node.levels) !== undefined)
    return node;
  const { gaps, unproven } = found;
  if (unproven !== undefined)
    return { ...node, interruption: withBlame(unknown(unproven.reason, unproven.message, unproven.facts)) };
  const { restored } = node.levels;
  return { ...node, levels: { ...node.levels, restored: { ...restored, ...joinCaveats([restored, ...gaps]) } } };
}

/**
 * A corrupt main file only blocks a restore that replaces live data. In a new folder, the other files may still be
 * useful.
 */
async function examineFiles(
  files: RestoredFiles,
  replacesData: boolean,
  isJudged: PathFilter,
  context: BackupContext,
): Promise<{ fault?: FoundFault | undefined; gaps?: Caveats[] }> {
  const parts = selectNames(files.list, ({ name }) => predictPart(name) === 'content');
  const isStillUseful = !replacesData || parts.length > 0;
  const ofFiles = judgeMainFiles(await checkMainFiles(files, parts, context, isJudged), isStillUseful);
  // The fingerprints are not stored, so their key does not matter.
  const signs = findSignsInFirstBackup(await measureFiles(files, parts, Buffer.alloc(32)));
  const ransomware = signs.map(({ kind, text }) =>
    kind === 'ransomware' ? asLoss(`${RANSOMWARE}: ${text}`) : asWarning(text),
  );
  return { fault: ofFiles.fault, gaps: [...ransomware, ofFiles, ...(await findGapsInFiles(files, context, isJudged))] };
}
