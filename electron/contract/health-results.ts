/** The results of health checks, and their wording for the window, the terminal and the reports. */
import { z } from 'zod';
import type { ListedCheck } from './health-checks.ts';
import { joinWithAnd, pluralize } from './wording.ts';
import { RESULT_WORDS } from './results.ts';

/**
 * - `unknown`: it should have run, but gave no answer about the system. That never counts as a pass.
 * - `skipped`: it does not apply here, such as a check that is not safe on production.
 */
export const HealthResult = z.enum(['passed', 'failed', 'unknown', 'skipped']);
export type HealthResult = z.infer<typeof HealthResult>;

export const CheckOrigin = z.enum(['proposed', 'user', 'script']);
export type CheckOrigin = z.infer<typeof CheckOrigin>;

export const HealthRow = z.object({
  /** The title of the check. A script has a row for each of its results. */
  check: z.string(),
  name: z.string(),
  origin: CheckOrigin,
  result: HealthResult,
  /** What happened, in full sentences. It can quote the output of a script, so it stays on this laptop. */
  detail: z.string(),
  /** Absent if it has not been tried on production. */
  production: HealthResult.optional(),
});
export type HealthRow = z.infer<typeof HealthRow>;

/** A service that clients can reach, and that no check tries. */
export const UncoveredService = z.object({ service: z.string(), ports: z.array(z.int()) });
export type UncoveredService = z.infer<typeof UncoveredService>;

export const HealthReport = z.object({
  rows: z.array(HealthRow),
  /** When the checks last ran on production. */
  production_at: z.string().optional(),
  uncovered: z.array(UncoveredService).optional(),
});
export type HealthReport = z.infer<typeof HealthReport>;

/** The last results of a system's client checks on production. */
export const ProductionHealth = z.object({
  at: z.iso.datetime(),
  /** The IP address from which this laptop connected. */
  client: z.string().optional(),
  /** Keyed by the digest of the check, so a changed check has no result. */
  results: z.record(z.string(), z.array(HealthRow)),
});
export type ProductionHealth = z.infer<typeof ProductionHealth>;

export const HealthSummary = z.object({
  passed: z.int(),
  failed: z.int(),
  unknown: z.int(),
  skipped: z.int(),
  /** Names the checks that failed, or else says why one has no result. It quotes no failure. */
  problem: z.string().exactOptional(),
});
export type HealthSummary = z.infer<typeof HealthSummary>;

export const RESULT_LABELS: Readonly<Record<HealthResult, string>> = {
  passed: RESULT_WORDS.passed,
  failed: RESULT_WORDS.failed,
  unknown: RESULT_WORDS.inconclusive,
  skipped: 'Not run',
};

export const ORIGIN_LABELS: Readonly<Record<CheckOrigin, string>> = {
  proposed: 'Proposed',
  user: 'Your check',
  script: 'Your script',
};

export function originOf(check: ListedCheck): CheckOrigin {
  if ('script' in check) return 'script';
  return 'proposed' in check && check.proposed === true ? 'proposed' : 'user';
}

const ORDER: readonly HealthResult[] = ['failed', 'unknown', 'skipped', 'passed'];

export const worstRowsFirst = (rows: readonly HealthRow[]): HealthRow[] =>
  rows.toSorted((a, b) => ORDER.indexOf(a.result) - ORDER.indexOf(b.result));

export const FAILS_ON_PRODUCTION = 'It also fails on production.';

const MAX_NAMED = 3;
const MAX_PROBLEM = 700;

export function nameChecks(rows: readonly HealthRow[]): string {
  const names = rows.slice(0, MAX_NAMED).map(({ name }) => `“${name}”`);
  const rest = rows.length - names.length;
  return joinWithAnd(rest === 0 ? names : [...names, `${rest} more`]);
}

function describeProblem(failed: readonly HealthRow[], unknown: readonly HealthRow[]): string | undefined {
  if (failed.length > 0) return `Failed: ${nameChecks(failed)}.`;
  const [first] = unknown;
  if (first === undefined) return undefined;
  return `Not verified: ${nameChecks(unknown)}. ${first.production === 'failed' ? FAILS_ON_PRODUCTION : first.detail}`;
}

export function summariseHealth(rows: readonly HealthRow[]): HealthSummary {
  const { passed = [], failed = [], unknown = [], skipped = [] } = Object.groupBy(rows, ({ result }) => result);
  const problem = describeProblem(failed, unknown)?.slice(0, MAX_PROBLEM).toWellFormed();
  const counts = { passed: passed.length, failed: failed.length, unknown: unknown.length, skipped: skipped.length };
  return problem === undefined ? counts : { ...counts, problem };
}

export function addSummaries(a: HealthSummary, b: HealthSummary): HealthSummary {
  const problem = a.failed === 0 && b.failed > 0 ? b.problem : (a.problem ?? b.problem);
  return {
    passed: a.passed + b.passed,
    failed: a.failed + b.failed,
    unknown: a.unknown + b.unknown,
    skipped: a.skipped + b.skipped,
    ...(problem !== undefined && { problem }),
  };
}

/** A check in this state stands against a recovery. */
export const OpenResult = HealthResult.extract(['failed', 'unknown']);
export type OpenResult = z.infer<typeof OpenResult>;

/** The one judgement of a set of health checks. Returns undefined if none stands against the system. */
export const judgeChecks = (summary: HealthSummary | undefined): OpenResult | undefined =>
  OpenResult.options.find((result) => (summary?.[result] ?? 0) > 0);

export const hasOpenChecks = (summary: HealthSummary | undefined): boolean => judgeChecks(summary) !== undefined;

const countChecks = ({ passed, failed, unknown, skipped }: HealthSummary): number =>
  passed + failed + unknown + skipped;

/** Returns a sentence such as "2 of 9 health checks failed." */
export function describeHealth(summary: HealthSummary): string {
  const { passed, failed, unknown, skipped } = summary;
  const all = pluralize(countChecks(summary), 'health check', 'health checks');
  if (countChecks(summary) === 1 && skipped === 0)
    return `The health check ${passed === 1 ? 'passed' : failed === 1 ? 'failed' : 'could not be verified'}.`;
  if (failed > 0) return `${failed} of ${all} failed.`;
  if (unknown > 0) return `${unknown} of ${all} could not be verified.`;
  if (skipped > 0) return `${passed} of ${all} passed, and ${skipped} did not run.`;
  return `All ${all} passed.`;
}

/** Counts and names the checks that failed or are not verified. Returns null if there is none. */
export function describeOpenChecks(summary: HealthSummary | undefined): string | null {
  return summary?.problem === undefined ? null : `${describeHealth(summary)} ${summary.problem}`;
}

export const describeUncovered = ({ service, ports }: UncoveredService): string =>
  `${service} (${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')})`;
