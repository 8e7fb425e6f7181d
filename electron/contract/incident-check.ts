/** The pre-flight check of all systems of an incident, and the one rule that may call it ready. */
import { z } from 'zod';
import { HostKey } from './host-key.ts';
import { TargetFinding } from './target-tests.ts';
import type { PrerequisiteState } from './prerequisites.ts';
import { OldSiteProbe, RebuildCheck } from './rebuild.ts';
import { RefusedLogin } from './host-address.ts';

export const SystemCheck = z.object({
  system: z.string(),
  /** The findings for each target, with free space already evaluated. A rebuild has one target. */
  targets: z.array(z.object({ title: z.string(), findings: z.array(TargetFinding) })),
  /** The details of a rebuild's check, such as `brief` for table cells. Null for a data restore. */
  rebuild: RebuildCheck.nullable(),
});
export type SystemCheck = z.infer<typeof SystemCheck>;

/** Systems that each fit on their new host, but not together. */
export const TargetConflict = z.object({
  about: z.enum(['ports', 'disk', 'names']),
  outcome: z.enum(['warn', 'fail']),
  target: z.string(),
  systems: z.array(z.string()),
  text: z.string(),
  fix: z.string(),
});
export type TargetConflict = z.infer<typeof TargetConflict>;

/** If the site still `answers` after the fence, its rebuilds need a reason in `old_site_reasons`. */
export const OldSiteCheck = OldSiteProbe.extend({ site: z.string() });
export type OldSiteCheck = z.infer<typeof OldSiteCheck>;

export const IncidentCheck = z.object({
  systems: z.array(SystemCheck),
  conflicts: z.array(TargetConflict),
  /** Each key that must be accepted before its host can be checked. */
  host_keys: z.array(HostKey),
  /** The new servers that need a password or a key file. */
  refused_logins: z.array(RefusedLogin).optional(),
  /** Only the old sites of rebuilds. */
  old_sites: z.array(OldSiteCheck),
  /** The backups that were not found, and as warnings those whose restore point has findings. */
  backups: z
    .array(z.object({ system: z.string(), outcome: z.enum(['fail', 'unknown', 'warn']), text: z.string() }))
    .optional(),
});
export type IncidentCheck = z.infer<typeof IncidentCheck>;

export interface PreflightResult {
  /**
   * `not-checked`: there is no result, or a system has no target that can be tested. `unanswered`: a login did not
   * succeed. Only `ok` may be shown as ready.
   */
  state: Exclude<PrerequisiteState, 'not-needed'> | 'unanswered';
  passed: number;
  of: number;
}

/** @param check Null while the check for the current request has not finished. */
export function judgePreflight(check: IncidentCheck | null): PreflightResult {
  if (check === null) return { state: 'not-checked', passed: 0, of: 0 };
  const findings = check.systems.flatMap(({ targets }) => targets.flatMap((target) => target.findings));
  const outcomes = [
    ...[...findings, ...check.conflicts, ...(check.backups ?? [])].map(({ outcome }) => outcome),
    ...check.old_sites.map(({ state }) => (state === 'silent' ? 'pass' : 'warn')),
  ];
  const passed = outcomes.filter((outcome) => outcome === 'pass').length;
  const states: [PreflightResult['state'], boolean][] = [
    [
      'unanswered',
      check.host_keys.length > 0 || findings.some(({ about, outcome }) => about === 'login' && outcome !== 'pass'),
    ],
    ['failed', outcomes.includes('fail')],
    ['not-checked', check.systems.length === 0 || check.systems.some(({ targets }) => targets.length === 0)],
    ['warning', passed < outcomes.length],
  ];
  return { state: states.find(([, applies]) => applies)?.[0] ?? 'ok', passed, of: outcomes.length };
}

/** Starting then takes a confirmation. A new host key is no obstacle, because the first run asks for it. */
export function blocksStart(check: IncidentCheck | null): boolean {
  const { state } = judgePreflight(check);
  return state === 'failed' || (state === 'unanswered' && check?.host_keys.length === 0);
}
