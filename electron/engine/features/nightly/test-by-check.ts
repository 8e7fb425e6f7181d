/**
 * A runbook check is written for the latest backup. This module applies it to any backup, as of that backup's creation
 * date.
 */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { RestoreTest, DatedRestorePoint } from '../../../contract/restore-test.ts';
import type { RestoreTestRequest } from '../../checks/restore-test/run-restore-test.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets, fillCheck, valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { SQLITE } from '../../databases/sqlite/file/dialect.ts';
import { isRecognisedByContent, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { isFailedBackup } from '../../../contract/failed-backup.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import { imagesOfSystem } from '../../snapshots/store/database-images.ts';
import { concernsSystem, scopeOf, sharedScopeOf } from '../../backups/core/restore-scope.ts';
import { hostsOfSystem, SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { type HostStay, isSameHost } from '../../backups/names/host-stays.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { findCoverageProbe } from '../../checks/readiness/related-checks.ts';
import { BackupComparer, type Observer } from '../../snapshots/checks/backup-comparer.ts';
import { coversBackup, findOwnBackup, type OwnBackup, backupsOf, listOwnEntries } from './own-backups.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';

/** Kept short, because the test report truncates long check titles. */
const LOWERED = ' (only 1 for older backups)';

/**
 * Input for bisecting and for the auditor's selection. `runbook` is an id or path, and defaults to the runbook that
 * checks this backup.
 */
export type RestorePointsRequest = Pick<
  RestoreTestRequest,
  | 'backup'
  | 'time'
  | 'passphrase'
  | 'by'
  | 'fullSize'
  | 'onProgress'
  | 'signal'
  | 'against'
  | 'onCounted'
  | 'onInventory'
  | 'onOpened'
  | 'digestsFile'
  | 'reads'
  | 'isTimed'
  | 'loadsDumps'
  | 'productionImages'
  | 'isBesideData'
  | 'hasReference'
  | 'warnOf'
  | 'lossOf'
> & {
  runbook?: string | undefined;
  /** The test looks for further data, so the checks of a system that restores only some of the backup do not apply. */
  isSearch?: boolean;
};

/** Applies the runbook's checks, if any, so that a retry cannot pass with weaker checks. */
export async function testWithKeptChecks(
  folder: DataFolder,
  request: RestorePointsRequest,
  name: string | undefined,
): Promise<RestoreTest> {
  const { copies } = request.backup;
  const own = findOwnBackup(folder, request.backup, undefined);
  const copy = copies.find((one) => name === undefined || one.name === name);
  const { time } = request;
  const forTime = time === undefined ? undefined : { by: 'person' as const, among: copies.length, time };
  const isOfOtherPart = request.isSearch === true && own !== null && scopeOf(own.check, own.runbook) !== undefined;
  if (own === null || isOfOtherPart || copy === undefined)
    return folder.proofs.prove({ ...request, copy: name, choice: forTime });
  const { max_age, rpo, wal_rpo, sha256 } = own.check;
  const isNewest = name === undefined && !isSingledOut(own, request.backup);
  const check = isNewest ? { max_age, rpo, wal_rpo, sha256 } : {};
  const choice = forTime ?? ({ by: isNewest ? 'newest' : 'person', among: copies.length } as const);
  const proof = await withRunbookSecrets(folder, own.runbook, (secrets) =>
    testRestorePointByCheck(folder, own, { ...request, copy, choice, check, secrets }, 'lowered'),
  );
  if (copy === copies[0] && time === undefined && !isSingledOut(own, request.backup))
    updateCheck(folder, own, proof, isNewest);
  return proof;
}

/** The check must fail once the latest backup fails, and pass again after a complete successful test. */
function updateCheck(
  { readiness, dataDir }: DataFolder,
  { runbook, check }: OwnBackup,
  proof: RestoreTest,
  isComplete: boolean,
): void {
  if (!concernsSystem(proof.evidence, check, runbook)) return;
  const stays = hostsOfSystem(dataDir, runbook.system?.definition)();
  if ((check.stanza === undefined || stays.length > 1) && isOfOtherHost(proof, stays)) return;
  const hasFailed = readiness.view(runbook).checks.some((one) => one.id === check.id && isFailedBackup(one));
  if (proof.outcome === 'fail' || (hasFailed && isComplete && isVerified(proof.outcome)))
    readiness.recordProof(runbook, check.id, proof);
}

/** In a repository with several series, that of another host says nothing about the one that the check follows. */
function isOfOtherHost({ backup, evidence }: RestoreTest, stays: readonly HostStay[]): boolean {
  const { host } = factsOf(evidence);
  const current = stays.at(-1);
  if (backup.source.stanza === undefined || host === undefined || current === undefined) return false;
  return !isSameHost(current.name, host);
}

/** Returns true if the user specified a single file from the runbook's series, which may not be the latest. */
function isSingledOut({ check }: OwnBackup, { source, copies }: RestorePointsRequest['backup']): boolean {
  return copies.length === 1 && copies[0]?.at === source.at && check.at !== source.at;
}

/**
 * @param minimums With `lowered`, an older backup may have fewer rows than the current checks require, but at least
 * one.
 */
export function testRestorePointByCheck(
  folder: DataFolder,
  own: OwnBackup | null,
  request: RestoreTestRequest & { copy: DatedRestorePoint },
  minimums: 'same' | 'lowered',
): Promise<RestoreTest> {
  if (own === null) return folder.proofs.prove(request);
  const { backup, copy, secrets } = request;
  const engine = own.check.engine ?? backup.engine;
  const { assert = [], key, cipher, sums, restore, database, full_size: fullSize } = own.check;
  const time = hasWalArchive(engine, backup.source.wal) ? request.time : undefined;
  const isNewest = copy === backup.copies[0] && time === undefined && !isSingledOut(own, backup);
  const dated = assert.map((one) => (engine === null ? one : withClockAt(one, engine, time ?? copy.made_at)));
  const isLowered = minimums === 'lowered' && !isNewest;
  const asked = isLowered ? dated.map(lowerMinimum) : dated;
  const secret = cipher && secrets?.get(cipher.secret);
  // If the check does not specify the encryption, detect it from the backup.
  const isByContent = isRecognisedByContent(own.check);
  const definition = own.runbook.system?.definition;
  return folder.proofs.prove({
    ...request,
    ...watchProduction(folder, own, request),
    ...keyOfBackup(own.runbook, own.check),
    backup: {
      ...backup,
      engine: backup.engine ?? engine,
      source: { ...backup.source, database: backup.source.database ?? database },
    },
    runbook: own.runbook.front.id,
    productionImages: request.productionImages ?? imagesOfSystem(folder.dataDir, definition?.system),
    hosts: hostsOfSystem(folder.dataDir, definition),
    assert: asked,
    laterChecks: isLowered ? findLaterChecks(asked, dated, own, copy, folder.proofs.list()) : [],
    key,
    fullSize: request.fullSize ?? fullSize,
    isTimed: own.runbook.front.targets?.rto !== undefined,
    // Omit the age limit, digest and recovery target time, because they only apply to the latest backup.
    check: {
      ...request.check,
      sums,
      restores: own.check.restores,
      ...demandsOf(own, copy, isLowered),
      cipher: secret == null || isByContent ? undefined : cipher,
      restore: restore && { config: restore.config },
    },
  });
}

/**
 * Returns the `rows` and `holds` requirements. A backup from before the runbook's review date may predate a table or
 * file.
 */
function demandsOf(
  { check, runbook }: OwnBackup,
  copy: DatedRestorePoint,
  isLowered: boolean,
): RestoreTestRequest['check'] {
  const { rows, holds, only } = sourcesOf(check)[0] ?? check;
  if (!isLowered) return { rows, holds, only };
  if (copy.made_at.slice(0, 10) <= runbook.front.reviewed) return {};
  return { rows: rows?.map(({ table, min }) => ({ table, min: Math.min(1, Number(min)) })), holds, only };
}

/**
 * Finds checks that may be newer than the backup. A review moves the runbook's date, so checks that this or an older
 * backup already passed are excluded.
 */
function findLaterChecks(
  asked: readonly QueryAssertion[],
  beforeLowering: readonly QueryAssertion[],
  own: OwnBackup,
  copy: DatedRestorePoint,
  proofs: readonly RestoreTest[],
): QueryAssertion[] {
  const made = new Date(copy.made_at);
  if (made.toISOString().slice(0, 10) > own.runbook.front.reviewed) return [];
  const passed = proofs
    .filter((proof) => Date.parse(proof.copy.made_at) <= made.getTime() && coversBackup(own, proof.backup, proof.copy))
    .flatMap(({ checks }) => checks.filter(({ ok }) => ok).map(({ title }) => title));
  const hasPassed = (one: QueryAssertion | undefined): boolean =>
    one !== undefined && passed.includes(one.title ?? one.query);
  return asked.filter((one, index) => !hasPassed(one) && !hasPassed(beforeLowering[index]));
}

/** Also matches quoted strings, so they can be skipped as a unit. */
const CLOCK =
  /'(?:[^']|'')*'|"[^"]*"|\b(?:(?:now|sysdate|curdate)\(\d?\)|(?:current_timestamp|localtimestamp|utc_timestamp|current_date)\b(?:\(\d?\))?)/giu;
const SECONDS_NOW = /\b(unix_timestamp|unixepoch)\(\)/giu;

function withClockAt(assertion: QueryAssertion, engine: BackupFormatId, instant: string): QueryAssertion {
  // `max_age` is already measured from the backup time.
  if (FORMATS[engine].content.dialect === undefined || assertion.max_age !== undefined) return assertion;
  const isSqlite = FORMATS[engine].content.dialect === SQLITE;
  const time = new Date(instant).toISOString().slice(0, 19).replace('T', ' ');
  const literal = (type: string, text: string): string => (isSqlite ? `'${text}'` : `(${type} '${text}')`);
  const query = assertion.query.replace(SECONDS_NOW, '$1(now())').replace(CLOCK, (found) => {
    if (/^['"]/u.test(found)) return isSqlite && found.toLowerCase() === "'now'" ? `'${time}'` : found;
    return /^(?:curdate|current_date)/iu.test(found) ? literal('DATE', time.slice(0, 10)) : literal('TIMESTAMP', time);
  });
  return { ...assertion, query };
}

function lowerMinimum(assertion: QueryAssertion): QueryAssertion {
  const { query, title = query, number } = assertion;
  if ((number?.min ?? 0) <= 1 || !/\bcount\b/iu.test(query)) return assertion;
  return { ...assertion, title: `${title}${LOWERED}`, number: { ...number, min: 1 } };
}

/**
 * Lets a restore test outside the checks use the baselines of the systems in its backup.
 * Returns nothing unless each system that the test is for has a baseline.
 */
function watchProduction(
  folder: DataFolder,
  own: OwnBackup,
  request: RestoreTestRequest & { copy: DatedRestorePoint },
): Observer {
  if (request.witnesses !== undefined || own.runbook.system?.definition.snapshot === undefined) return {};
  const all = listOwnEntries(folder).flatMap(({ runbook }) => backupsOf(folder, runbook));
  const sharing = all.filter(({ check }) => check.at === own.check.at && check.stanza === own.check.stanza);
  const users = request.scope === undefined ? [own, ...sharing] : [own];
  const distinct = Map.groupBy(users, ({ runbook, check }) => `${runbook.front.system}/${check.id}`);
  const madeMs = Date.parse(request.time ?? request.copy.made_at);
  const watches = [...distinct.values()].flatMap(([user = own]) => watch(folder, user, sharing, madeMs) ?? []);
  if (watches.length < distinct.size) return {};
  return {
    witnesses: watches.map(({ witness }) => witness),
    digestsFile: (name, size) => [request, ...watches].some((one) => one.digestsFile?.(name, size) === true),
    async onOpened(content) {
      await request.onOpened?.(content);
      for (const { see } of watches) await see(content);
    },
  };
}

function watch(folder: DataFolder, { runbook, check }: OwnBackup, sharing: readonly OwnBackup[], madeMs: number) {
  const steps = findCoverageProbe(runbook, (block) => fillCheck(block, valuesFor(folder, runbook)));
  if (steps === undefined) return null;
  const selected = new BaselineStore(folder.dataDir).around(steps.system, madeMs);
  const snapshot = new SnapshotCatalog(folder.dataDir).latest(steps.system);
  if (selected === null || snapshot === null) return null;
  const others = sharing
    .filter((other) => other.runbook.front.system !== runbook.front.system)
    .map((other) => other.check);
  return new BackupComparer(folder.dataDir, snapshot, selected).watch(
    check.id,
    steps,
    sharedScopeOf(check, runbook, others),
  );
}
