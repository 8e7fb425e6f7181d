/** A system can only be recovered together with what it needs. No side effects. */

import type { SystemRow } from '../../../contract/home.ts';
import { systemName } from '../../../contract/wording.ts';
import { exclusionOf } from '../../snapshots/links/describe-need.ts';
import type { SystemLinks } from '../../snapshots/links/link-systems.ts';
import type { FindingLevel } from '../../../contract/findings.ts';
import { actionFor, type FindingDraft } from '../../findings/create-finding.ts';
import { isStore } from '../../../contract/links.ts';

export interface JudgedDependency extends Pick<SystemRow, 'system' | 'verdict' | 'because'> {
  /** Set if its runbooks, or some of them, could not be loaded. */
  isUnloaded?: true;
  findings?: SystemRow['findings'];
  lost_s?: number | null;
  recovery_time?: SystemRow['recovery_time'];
  prerequisites?: Pick<SystemRow['prerequisites'], 'backups'>;
}

/** Returns null if the dependency's own row tells everything. */
export function judgeUnloaded(system: string, has: { valid: boolean; invalid: boolean }): JudgedDependency | null {
  if (has.valid && !has.invalid) return null;
  const because = has.invalid
    ? `A runbook of ${systemName(system)} is invalid. To see why, run: blackstart runbook list`
    : `No runbook of ${systemName(system)} is loaded. Add it, or remove the dependency in this system’s settings.`;
  return { system, verdict: has.invalid && !has.valid ? 'not-ready' : 'not-checked', because, isUnloaded: true };
}

/** A system also loses what the system with its database loses. Null if either is unknown. */
export function withDatabaseLoss(
  own: readonly (number | null)[],
  dependencies: readonly Pick<JudgedDependency, 'system' | 'lost_s'>[],
  covered: SystemLinks['covered'] = [],
): number | null {
  const holders = covered.flatMap(({ system, need }) => (need.kind === 'database' ? system : []));
  const shared = dependencies.filter(({ system }) => holders.includes(system));
  const losses = [...own, ...shared.map(({ lost_s }) => lost_s ?? null)];
  return losses.length > 0 && losses.every((loss) => loss !== null) ? Math.max(...losses) : null;
}

/** The other namespace's problem may concern another of its databases, so the outcome is unknown. */
export function listUnverifiedDatabases(
  covered: SystemLinks['covered'],
  dependencies: readonly JudgedDependency[],
): SystemLinks['unmet'] {
  return covered.flatMap(({ need, system }) => {
    if (need.kind !== 'database' || !('namespace' in need.at)) return [];
    const owner = dependencies.find((dependency) => dependency.system === system);
    const backups = owner?.prerequisites?.backups;
    if (owner?.isUnloaded === true || backups?.state === 'ok' || backups?.state === 'warning') return [];
    const why =
      backups === undefined
        ? `which also depends on this system. Check its backups, and add "${exclusionOf(need)}" to Exclusions in the system’s settings.`
        : `whose backups are not verified. ${backups.summary}`;
    const text = `Its database belongs to ${systemName(system)}, ${why}`;
    return { need, prerequisite: 'backups', outcome: 'unknown', text };
  });
}

function findingOf(
  { system, because, isUnloaded, findings }: JudgedDependency,
  level: FindingLevel,
  state: string,
): FindingDraft {
  return {
    code: 'dependency',
    level,
    subject: systemName(system),
    text: `It depends on ${systemName(system)}, which ${state}.`,
    evidence: because,
    // A dependency that was loaded has the action in its own finding.
    action: isUnloaded ? actionFor(system, 'open', 'Fix the dependency on') : null,
    ...(findings?.[0] && { cause: findings[0].id }),
  };
}

export function findFailedDependency(dependencies: readonly JudgedDependency[]): FindingDraft | null {
  const failed = dependencies.find(({ verdict }) => verdict === 'not-ready');
  return failed === undefined ? null : findingOf(failed, 'not-ready', 'is not ready');
}

/** A dependency that only the system file names may have a manual runbook, which never becomes Ready. */
export function findDoubtfulDependency(
  dependencies: readonly JudgedDependency[],
  covered: SystemLinks['covered'],
  rpoSeconds?: number | null,
): FindingDraft | null {
  for (const dependency of dependencies) {
    const needs = covered.flatMap(({ system, need }) => (system === dependency.system ? need : []));
    const hasData = needs.some((need) => need.kind === 'database' || isStore(need));
    const { verdict, isUnloaded } = dependency;
    if (isUnloaded) return findingOf(dependency, 'not-checked', 'cannot be checked');
    const isTooOld = hasData && (dependency.lost_s ?? 0) > (rpoSeconds ?? Infinity);
    if (verdict === 'ready' && isTooOld) {
      const because = 'Back up the database more often, or change the RPO.';
      return findingOf(
        { ...dependency, because, findings: [] },
        'at-risk',
        "has no verified backup within this system's RPO",
      );
    }
    if (needs.length === 0 || verdict === 'ready' || verdict === 'down') continue;
    // Most controllers cannot run in a sandbox cluster, so their clients are rehearsed without them.
    const isController = covered.every(
      ({ system, need }) => system !== dependency.system || 'cluster_object' in need.at,
    );
    if (verdict === 'not-rehearsed' && isController) continue;
    if (verdict === 'not-rehearsed') return findingOf(dependency, verdict, 'is not rehearsed');
    if (verdict !== 'at-risk') return findingOf(dependency, 'not-checked', 'is not fully checked');
    // A risk to the database is a risk to this system's data. A proxy's may concern another site.
    if (hasData) return findingOf(dependency, verdict, 'is at risk');
  }
  return null;
}
