/** Runs a restore test on one restore point of a recognised backup. */
import { type BackupFacts, factsOf, LACKS_COMPARED_DATA } from '../../../contract/backup-facts.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type {
  RestoreTest,
  RestorePointChoice,
  DatedRestorePoint,
  RestoreTestProgress,
} from '../../../contract/restore-test.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { BackupAccess } from './test-context.ts';
import { buildSpec, type SpecRequest } from '../../detection/recognise/build-spec.ts';
import { trackProgress } from '../../backups/core/track-progress.ts';
import { type VerifyRequest, verifyBackup, type BackupResult } from '../../restore/verify/verify-backup.ts';
import { findPreviousPoint } from '../../restore/verify/previous-point.ts';
import { backupTitle } from '../../detection/restore-points/detect-content.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { excuseEmptyDump } from '../../backups/contents/system-dumps.ts';
import { withoutContent } from '../../restore/judge/node-verdict.ts';

export interface RestoreTestRequest
  extends BackupAccess, SpecRequest, Omit<VerifyRequest, 'name' | 'isCheck' | 'pattern' | 'findPrevious'> {
  /** An element of `backup.copies`, or its name. Defaults to the latest. */
  copy?: DatedRestorePoint | string | undefined;
  choice?: RestorePointChoice | undefined;
  by: string;
  /** True if another backup in the same location, from the same type of server, has rows. */
  isBesideData?: boolean | undefined;
  /** The caller has another reference, such as production, so the previous restore point is not read. */
  hasReference?: boolean | undefined;
  runbook?: string | null | undefined;
  /** Measures the restore time, which also writes the files to disk if there is enough space. */
  isTimed?: boolean | undefined;
  /** Returns warnings that a test of this backup alone cannot find. */
  warnOf?: ((copy: DatedRestorePoint) => string[]) | undefined;
  /** Returns what the tested backup is already known to lack. */
  lossOf?: ((evidence: BackupFacts) => string | undefined) | undefined;
  onProgress?: ((progress: RestoreTestProgress) => void) | undefined;
  scope?: BackupContext['scope'];
  witnesses?: BackupContext['witnesses'];
  digestsFile?: BackupContext['digestsFile'];
  onOpened?: BackupContext['onOpened'];
  productionImages?: BackupContext['productionImages'];
}

type RestoreResult = Omit<BackupResult, 'amount' | 'parts' | 'hasRows'> & Pick<RestoreTest, 'tree' | 'comparison'>;

/** Never throws. An inconclusive result is `unknown`. */
export async function testRestorePoint(
  request: RestoreTestRequest,
  copy: DatedRestorePoint,
  given: BackupContext,
): Promise<RestoreResult> {
  const progress = trackProgress(given.clock, request.onProgress);
  const context = {
    ...given,
    hidesData: true,
    scope: request.scope,
    witnesses: request.witnesses,
    digestsFile: request.digestsFile,
    onOpened: request.onOpened,
    productionImages: request.productionImages,
    streamsFiles: request.isTimed !== true,
    progress: progress.report,
    tracker: progress,
  };
  progress.report('inspecting the backup');
  const spec = await buildSpec(request, copy, given).catch((thrown: unknown) => verdictFromError(thrown, given.signal));
  const { amount, parts, hasRows, ...found } =
    'outcome' in spec
      ? withoutContent(spec)
      : await withStoredCredentials(spec, context, (withKeys) =>
          verifyBackup(spec, withKeys, { ...request, ...comparingOf(request, copy), name: copy.name }),
        );
  // Tables without units would be shown in the units of the latest backup, which may have a different format.
  if (!('outcome' in spec) && spec.engine !== request.backup.engine)
    found.tables = found.tables.map((table) => ({
      ...table,
      units: table.units ?? FORMATS[spec.engine].content.units,
    }));
  const mayBeExcused = request.isBesideData === true && !hasRows && !('outcome' in spec);
  const result = mayBeExcused ? { ...found, ...excuseEmptyDump(found, copy.name, found.tables) } : found;
  const { outcome } = result;
  const title = 'outcome' in spec ? '' : backupTitle(spec.engine, request.backup.version ?? '');
  const verb = factsOf(result.evidence).streamed === true ? 'Read' : 'Restored';
  const summary = amount === '' || (parts.length === 0 && outcome !== 'pass') ? result.summary : `${verb} ${amount}.`;
  const tree = { name: copy.name, title, outcome, summary, parts };
  const loss = isVerified(outcome) ? request.lossOf?.(result.evidence) : undefined;
  if (loss !== undefined) {
    const failed = backupFailed('incomplete', `${copy.name}: ${loss}`, {
      ...result.evidence,
      reason: LACKS_COMPARED_DATA,
    });
    return { ...result, ...failed, tree: { ...tree, outcome: 'fail', summary: loss } };
  }
  const warnings = listWarnings(request, copy);
  if (warnings.length === 0 || !isVerified(outcome)) return { ...result, tree };
  return { ...result, outcome: 'warn', summary: [result.summary, ...warnings].join(' '), tree };
}

function listWarnings({ backup, copy: named, warnOf }: RestoreTestRequest, copy: DatedRestorePoint): string[] {
  const ofSeries = named === undefined || copy === backup.copies[0] ? (backup.warnings ?? []) : [];
  return [...(warnOf?.(copy) ?? []), ...ofSeries];
}

/**
 * A backup selected at random, by bisection, by an auditor or by a time is not adjacent to a verified one, so it is not compared
 * or used as a reference backup.
 */
function comparingOf(request: RestoreTestRequest, copy: DatedRestorePoint): VerifyRequest {
  const { backup, choice, against, time, hasReference = false } = request;
  const findPrevious = hasReference ? undefined : async () => findPreviousPoint(backup, copy);
  const isDrawn = choice !== undefined && choice.by !== 'newest' && choice.by !== 'person';
  return { pattern: backup.pattern, findPrevious, against: isDrawn || time !== undefined ? 'nothing' : against };
}
