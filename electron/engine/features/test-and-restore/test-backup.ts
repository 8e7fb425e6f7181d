/** Tests a backup and bisects its older restore points. Every restore is recorded as a restore test. */
import { EngineError } from '../../../contract/errors.ts';
import type { RestorePointSearch } from '../../../contract/nightly.ts';
import type { RestoreTest, BackupSource, CountedTable, RecognisedBackup } from '../../../contract/restore-test.ts';
import { judgeAge } from '../../backups/core/age.ts';
import type { Inventory } from '../../restore/consistency/inventory.ts';
import type { VerifiedSystem } from '../../checks/restore-test/verified-system.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { findComparedLoss, readComparedPoints } from '../../recovery/point-selection/point-findings.ts';
import { testAuditorPick, type AuditorPick, type PickRequest } from '../nightly/auditor-pick.ts';
import { findOwnBackup } from '../nightly/own-backups.ts';
import { testRestorePointByCheck, testWithKeptChecks, type RestorePointsRequest } from '../nightly/test-by-check.ts';
import { searchRestorePoints, type SearchRequest } from '../nightly/search-restore-points.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import { warnOfSuspicion } from './known-faults.ts';

export interface BackupTestRequest extends Omit<PickRequest, 'words'> {
  /** The auditor's seed, which selects the restore point. If omitted, `copy` is used, and then the latest. */
  words?: string | undefined;
  copy?: string | undefined;
  /** Set if the backup is tested as part of a group. The caller evaluates the group afterwards. */
  system?: VerifiedSystem | undefined;
}

export async function testBackup(folder: DataFolder, { system, ...request }: BackupTestRequest): Promise<AuditorPick> {
  // Older restore points of different backups may be from different days, so they cannot be evaluated together.
  if (system === undefined || (request.words ?? request.copy ?? request.time) !== undefined)
    return testChosenRestorePoint(folder, request);
  const taken: Inventory[] = [];
  const result = await testChosenRestorePoint(folder, {
    ...request,
    isBesideData: system.hasDataLike(request.backup),
    onInventory: (inventory) => taken.push(inventory),
  });
  system.add(result.proof, taken.at(-1));
  return result;
}

async function testChosenRestorePoint(
  folder: DataFolder,
  { words, copy, ...given }: BackupTestRequest,
): Promise<AuditorPick> {
  const request: typeof given = { ...given, warnOf: (tested) => warnOfSuspicion(folder, given, tested) };
  // A caller with its own reference compares the backup with production itself.
  if (given.hasReference !== true)
    request.lossOf = (evidence) => findComparedLoss(readComparedPoints(folder.journal), evidence, evidence.judged_for);
  if (words !== undefined) return testAuditorPick(folder, { ...request, words });
  const { time } = request;
  const name = time === undefined ? copy : (await folder.proofs.selectForTime({ ...request, copy }, time)).name;
  return { proof: await testWithKeptChecks(folder, request, name), rows: [], earlier: [] };
}

/**
 * Tests two backups and compares the later one with the earlier one. They can be from different series.
 * @returns Both results. The later one has no `comparison` unless both were verified.
 */
export async function compareTwoRestorePoints(
  folder: DataFolder,
  earlier: RestorePointsRequest & { copy: string | undefined },
  later: RestorePointsRequest & { copy: string | undefined },
): Promise<[RestoreTest, RestoreTest]> {
  let against: RestorePointsRequest['against'] = 'nothing';
  const onCounted: RestorePointsRequest['onCounted'] = (counted) => void (against = counted);
  const first = await testWithKeptChecks(folder, { ...earlier, onCounted, hasReference: true }, earlier.copy);
  return [first, await testWithKeptChecks(folder, { ...later, against }, later.copy)];
}

/** Returns the other backups at the location of a recognised one, apart from those already known. */
export function otherSources(
  source: BackupSource,
  { others, other_folders: folders = [], other_stanzas: stanzas = [], pattern }: RecognisedBackup,
  known: readonly BackupSource[],
): BackupSource[] {
  return [
    ...[...others, ...folders].map((at) => ({ ...source, at })),
    ...stanzas.map((stanza) => ({ ...source, at: pattern, stanza })),
  ].filter(({ at, stanza }) => !known.some((one) => one.at === at && one.stanza === stanza));
}

export function requireTable({ tables }: RestoreTest, name: string): CountedTable {
  const table = tables.find((one) => one.name === name);
  if (table !== undefined) return table;
  throw new EngineError('usage', `Table ${name} was not found in the backup.`, {
    hint: 'Use the name shown in the restore test results.',
  });
}

/** @param table If set, only checks that this table has rows, instead of running the runbook's checks. */
export async function findSinceWhen(
  folder: DataFolder,
  request: RestorePointsRequest & Pick<SearchRequest, 'crossChecks' | 'onChecked'>,
  table?: CountedTable,
): Promise<RestorePointSearch & { runbook: string | null }> {
  const { copies, source, engine } = request.backup;
  const [newest] = copies;
  if (newest === undefined || copies.length === 1)
    throw new EngineError('usage', `No older backups were found at ${source.at}.`, {
      hint: 'Specify the folder that contains the backups.',
    });
  const own = table === undefined ? findOwnBackup(folder, request.backup, request.runbook) : null;
  const assert = table && [{ title: `${table.name} is not empty`, query: table.query, number: { min: 1 } }];
  const choice = { by: 'search' as const, among: copies.length };
  const search = await withRunbookSecrets(folder, own?.runbook, (secrets) =>
    searchRestorePoints({
      ...request,
      copies,
      engine,
      prove: (copy) => testRestorePointByCheck(folder, own, { ...request, copy, choice, secrets, assert }, 'same'),
    }),
  );
  const found = { ...search, runbook: own?.runbook.front.id ?? null };
  // A stalled backup job leaves only good backups, so check the age as well.
  for (const limit of [own?.check.max_age, hasWalArchive(engine, source.wal) ? undefined : own?.check.rpo]) {
    const age = judgeAge(newest.name, Date.parse(newest.made_at), folder.options.clock.now(), limit);
    if (found.answer === 'not-broken' && !age.ok && age.reason === 'too-old')
      return {
        ...found,
        answer: 'broken',
        summary: `The latest backup is good, but no newer backup has been created. ${age.summary}`,
      };
  }
  return found;
}
