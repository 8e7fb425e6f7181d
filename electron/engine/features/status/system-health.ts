/** Lists a system's health checks with their last results: on production, and in a rehearsal or a recovery. */
import type { CheckListing } from '../../../contract/check-edits.ts';
import type { HealthRow } from '../../../contract/health-results.ts';
import { hasProcedure } from '../../../contract/recovery-time.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { SystemHealth } from '../../../contract/system-view.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { loadHealthReport } from '../../recovery/run/state/health-results.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { listChecks } from '../health-checks/list-checks.ts';
import type { Attempt } from './rehearsals.ts';

/** A row takes production's result of today, which can be newer than the rehearsal. */
function rowsOfCheck({ title, origin, production }: CheckListing, tested: readonly HealthRow[]): HealthRow[] {
  const own = tested.filter(({ check }) => check === title);
  const untested = production.filter(({ name }) => own.every((row) => row.name !== name));
  const rows = [...own, ...untested.map((row): HealthRow => ({ ...row, result: 'skipped', detail: '' }))];
  if (rows.length === 0) return [{ check: title, name: title, origin, result: 'skipped', detail: '' }];
  return rows.map(({ production: _, ...row }) => {
    const there = production.find(({ name }) => name === row.name);
    if (there === undefined) return row;
    const isExplained = row.detail !== '' || there.result === 'passed' || there.detail === '';
    return { ...row, production: there.result, detail: isExplained ? row.detail : `On production: ${there.detail}` };
  });
}

/** A run fills in the parameters of a direct check, or has another one for its sandbox, so its title can differ. */
export function joinResults(checks: readonly CheckListing[], tested: readonly HealthRow[]): HealthRow[] {
  const renamed = tested.filter((row) => checks.every(({ title }) => title !== row.check));
  const isRenamed = ({ position, title }: CheckListing): boolean =>
    position === 'direct' && renamed.length > 0 && tested.every(({ check }) => check !== title);
  return [...renamed, ...checks.filter((check) => !isRenamed(check)).flatMap((check) => rowsOfCheck(check, tested))];
}

/**
 * Returns undefined if the system has no check.
 * @param attempts Latest first. Those from before a change of the checks say nothing about today's list.
 */
export function viewHealth(
  { dataDir, journal }: { dataDir: string; journal: Pick<JournalReader, 'blobs'> },
  runbooks: readonly Runbook[],
  attempts: readonly Attempt[],
): SystemHealth | undefined {
  const definition = runbooks.find(({ system }) => system !== undefined)?.system?.definition;
  if (definition?.works === undefined) return undefined;
  const production = new SnapshotCatalog(dataDir).productionHealth(definition.system);
  const last = attempts.find(
    ({ coverage }) => coverage.health_reports !== undefined && runbooks.some((one) => hasProcedure(one, coverage)),
  );
  const blobs = last?.coverage.health_reports ?? [];
  const implied = last?.coverage.implied_health ?? [];
  const report = loadHealthReport(blobs, implied, ({ sha256 }) => readBlobText(journal.blobs, sha256));
  return {
    rows: joinResults(listChecks(definition, production), report?.rows ?? []),
    production_at: production?.at,
    tested: report && last && { at: last.at, is_live: last.coverage.scope === 'live' },
  };
}
