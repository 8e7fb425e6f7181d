/** Reads a restore point as a restore test would, and judges what has been staged. Most routes share this. */
import { EngineError } from '../../../../contract/errors.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { backupFailed, describeFault, type FoundFault, isUnusable } from '../../../backups/core/fault.ts';
import { faultUnmet, findRowFault, type WantedPaths } from '../../judge/judge-demands.ts';
import { databaseContentOf } from '../../../detection/formats/database-contents.ts';
import { severalDatabases } from '../../staging/choose-parts.ts';
import { describeFinding, describeLoss, explainNothingStaged } from '../../staging/conclude-restore.ts';
import { partOf } from '../../plan/opened-path.ts';
import { judgeStaging, type LevelFinding, stageBackup, type Staging } from '../../staging/stage-backup.ts';
import { levelOfCopy, type BackupRestoreRequest, type Staged } from '../../staging/staged.ts';
import { prepareDatabase } from '../../staging/prepare-database.ts';
import { finishFiles } from '../send-files.ts';
import type { PreparedInput } from '../../staging/prepared-input.ts';
import { unknown, type CheckVerdict } from '../../../backups/core/outcome.ts';
import { listWarnings } from '../../judge/list-warnings.ts';
import { caveatsOf, type BackupFacts } from '../../../../contract/backup-facts.ts';

import { describeInput } from '../describe-staged.ts';
import type { RepositorySource } from '../../../backups/core/repository-source.ts';
import { TargetUnable } from '../../../backups/target-restore/target-commands.ts';
import type { FetchedFolder } from '../../staging/file-delivery.ts';
import { type OpenedPoint, type Restored, RouteClosed } from './route.ts';

/** @param ofRoute How the route gets the data, unless this laptop reads it. */
export async function readPoint(
  { spec, backup, copy, request, scratchDir }: OpenedPoint,
  ofRoute: Pick<BackupRestoreRequest, 'fetchListed' | 'delivery'>,
  context: BackupContext,
): Promise<Staging> {
  const level = levelOfCopy(backup, copy, spec.engine);
  const staging = await stageBackup(spec, level, { ...request, ...ofRoute }, { ...context, scratchDir });
  context.signal.throwIfAborted();
  return staging;
}

export type Fetch = (source: RepositorySource, facts: BackupFacts, context: BackupContext) => Promise<FetchedFolder>;

/**
 * Lists a repository, lets `fetch` restore its files elsewhere, and reads those.
 * @throws RouteClosed if `fetch` throws TargetUnable
 */
export async function readFetched(
  point: OpenedPoint,
  { fetch, ...ofRoute }: Pick<BackupRestoreRequest, 'delivery'> & { fetch: Fetch },
  context: BackupContext,
): Promise<Staging> {
  // A read turns every error into a verdict.
  const obstacles: TargetUnable[] = [];
  const fetchListed: BackupRestoreRequest['fetchListed'] = (source, facts) =>
    fetch(source, facts, { ...context, scratchDir: point.scratchDir }).catch((thrown: unknown) => {
      if (thrown instanceof TargetUnable) obstacles.push(thrown);
      throw thrown;
    });
  const staging = await readPoint(point, { ...ofRoute, fetchListed }, context);
  if (obstacles[0] !== undefined) throw new RouteClosed(obstacles[0].message);
  return staging;
}

/** If the data is what the step asks for, this prepares the input of its remaining actions. */
export async function verifyStaged(point: OpenedPoint, staging: Staging, context: BackupContext): Promise<Restored> {
  const { order, copy, spec, request } = point;
  const findings = judgeStaging(staging);
  const staged = chooseStaged(staging.staged, findings, request);
  if ('outcome' in staged) return staged;
  const missing = findMissing(staged, order, staging.archivesLeft > 0 ? null : request.step.wanted);
  if (missing !== null) return backupFailed(missing.fault, describeFault(copy.name, missing.detail), {});

  const input = await prepareInput(point, staged, context);
  // The summary of a loss has the warnings of its level.
  const sound = staging.nodes.filter((_, index) => findings[index]?.outcome !== 'fail');
  const caveats = sound.flatMap(({ node }) => caveatsOf(listWarnings(node)));
  const described = describeInput(input, point, { staged, findings, at: spec.at }, context.clock.now());
  return { ...described, caveats, loss: describeLoss(findings) };
}

function prepareInput({ order, restore }: OpenedPoint, staged: Staged, context: BackupContext): Promise<PreparedInput> {
  const { into, owner, backup } = order;
  if (staged.kind !== 'database' || into === 'folder') return finishFiles(staged, order, restore.receiver, context);
  const database = order.all_databases === true ? '' : order.target;
  const demands = { owner, database, rows: backup.rows, updateLogins: restore.updateLogins };
  return prepareDatabase(staged, { ...demands, content: databaseContentOf(into) }, context);
}

/** Unlike the command, the step overwrites existing data, so it restores nothing if the required content is corrupt. */
function chooseStaged(
  staged: readonly Staged[],
  findings: readonly LevelFinding[],
  order: BackupRestoreRequest,
): Staged | CheckVerdict {
  const [first, ...more] = staged;
  const unverified = first === undefined ? findings.filter(({ outcome }) => outcome === 'unknown') : [];
  const worst = [...findings.filter(isUnusable), ...unverified];
  if (worst[0] !== undefined) return { ...worst[0], summary: worst.map(describeFinding).join(' ') };
  if (first === undefined) return unknown('refused', explainNothingStaged(findings, order).summary);
  if (more.length > 0) throw severalDatabases(staged.map(({ way }) => partOf(way)));
  if (first.kind === 'database' && (first.table !== null || order.target.kind === 'folder'))
    throw new EngineError(
      'usage',
      `${order.only ?? ''} is a table, but the step can only restore whole databases and files.`,
    );
  return first;
}

/** @param wanted null if the paths may be in an unopened archive */
function findMissing(staged: Staged, order: StageRequest, wanted: WantedPaths | null): FoundFault | null {
  const missing = wanted?.describeMissing() ?? null;
  if (missing !== null) return faultUnmet(missing);
  return staged.kind === 'database' ? findRowFault(order.backup, staged.tables) : null;
}
