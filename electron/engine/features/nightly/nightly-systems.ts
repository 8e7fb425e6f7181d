/** Adds the systems, their servers and the open findings to the nightly result, and decides which of them alert. */
import { type Finding, findingsFor, keyOf } from '../../../contract/findings.ts';
import {
  isUnfinished,
  type NightlyFinding,
  type NightlyResult,
  type NightlySystem,
} from '../../../contract/nightly.ts';
import type { ServerStatus } from '../../../contract/not-protected.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readSystems } from '../../data-folder/open/systems-reader.ts';
import { readFirstSeen, recordOpenFindings } from '../../findings/first-seen.ts';
import { loadHome } from '../status/collect-home.ts';

export type SnapshotWork = Pick<NightlySystem, 'refresh' | 'rehearsal' | 'problems'>;

/**
 * @param work Keyed by system.
 * @param earlierScans The servers as they were before this run.
 */
export async function withFindings(
  result: NightlyResult,
  { options, journal }: DataFolder,
  work: ReadonlyMap<string, SnapshotWork>,
  earlierScans: readonly ServerStatus[],
): Promise<NightlyResult> {
  const reader = readSystems(options);
  try {
    const { all_findings: all, systems: rows, servers = [] } = await loadHome(reader, options.clock.now());
    const systems = rows.map(({ system, verdict, because, prerequisites, disk_space, standby, loadComparisons }) => ({
      system,
      verdict,
      because,
      prerequisites,
      ...(disk_space && { disk_space }),
      ...(standby && { standby }),
      comparisons: loadComparisons(),
      ...(work.get(system) ?? { refresh: null, rehearsal: null, problems: [] }),
    }));
    const seen = readFirstSeen(journal);
    const findings = findingsFor('nightly', all).map((finding) => ({
      ...finding,
      is_new: !seen.has(keyOf(finding)),
      outcome: outcomeOf(finding, systems, earlierScans),
    }));
    // The result must be delivered even if the audit log cannot be written.
    attempt(() => recordOpenFindings(journal, findings));
    return withOutcome({ ...result, systems, findings, ...(servers.length > 0 && { servers }) });
  } finally {
    reader.close();
  }
}

/** For a system without snapshots, only the restore tests and the disk space decide the outcome of a nightly run. */
function outcomeOf(
  finding: Finding,
  systems: readonly NightlySystem[],
  earlierScans: readonly ServerStatus[],
): NightlyFinding['outcome'] {
  const { code, level, since } = finding;
  if (code === 'laptop-disk') return 'fail';
  if (code === 'not-protected') {
    // It warns once, and not in the first scan of its server.
    const scanned = earlierScans.find(({ server }) => server === finding.server)?.scanned_at;
    return since !== null && since > (scanned ?? since) ? 'warn' : 'pass';
  }
  if (!systems.some(({ system, refresh }) => refresh !== null && finding.systems.includes(system))) return 'pass';
  if (level === 'not-ready') return 'fail';
  return level === 'at-risk' ? 'warn' : 'pass';
}

function withOutcome(result: NightlyResult): NightlyResult {
  const { systems = [], findings = [] } = result;
  const broken = systems.filter(
    ({ system, verdict, refresh, rehearsal }) =>
      (refresh !== null && verdict === 'not-ready') ||
      rehearsal?.outcome === 'fail' ||
      findings.some((finding) => finding.outcome === 'fail' && finding.systems.includes(system)),
  );
  if (broken.length > 0) {
    const names = joinWithAnd(broken.map(({ system }) => systemName(system)));
    const summary = `${result.summary} ${names} ${broken.length === 1 ? 'is' : 'are'} not ready.`;
    return { ...result, outcome: 'fail', summary };
  }
  const warns = systems.some(isUnfinished) || findings.some(({ outcome }) => outcome === 'warn');
  return warns && result.outcome === 'pass' ? { ...result, outcome: 'warn' } : result;
}
