/** A system that is only a plan has runbooks, but no snapshot and no backup that Blackstart could test. */
import { z } from 'zod';
import { prerequisiteOf, type SystemVerdict } from './prerequisites.ts';
import type { Runbook } from './runbook.ts';
import { formatMeasured } from './wording.ts';
import { Grade, nameResult } from './results.ts';

export const PLAN_ONLY = 'Plan only';

const LastRehearsal = z.object({
  run: z.string(),
  at: z.string(),
  /** `confirmed` means that the result rests on the answers of people. `late` means that it missed the RTO or the RPO. */
  result: z.enum(['completed', 'confirmed', 'late', 'incomplete', 'failed']),
  /** The same as in its report. A rehearsal whose data loss is unknown counts as held, but has not passed. */
  grade: Grade,
  seconds: z.number().nullable(),
});
export type LastRehearsal = z.infer<typeof LastRehearsal>;

export const PlanOnly = z.object({
  last_rehearsal: LastRehearsal.nullable(),
  /** Null if no rehearsal is scheduled. */
  next_rehearsal: z.object({ at: z.string(), overdue_days: z.int(), runbook: z.string() }).nullable(),
});
export type PlanOnly = z.infer<typeof PlanOnly>;

/**
 * A statement or a check about any prerequisite makes all five count.
 * @param isImport An unattended import, and that of an earlier release, has no system file.
 */
export function isOnlyPlan(
  system: Runbook['system'],
  checks: readonly { id: string; kind: string }[],
  isImport = false,
): boolean {
  if (system === undefined && !isImport) return false;
  const { snapshot, backups = {}, not_needed: notNeeded = {} } = system?.definition ?? {};
  const isDeclared = snapshot !== undefined || Object.keys({ ...backups, ...notNeeded }).length > 0;
  return !isDeclared && checks.every((check) => prerequisiteOf(check) === undefined);
}

function describeResult({ result, grade, seconds }: LastRehearsal): string {
  const word = nameResult(grade);
  if (result === 'late') return `${word} to meet an objective`;
  if (grade !== 'passed') return word;
  if (result === 'confirmed') return `${word}, confirmed by people`;
  return seconds === null ? word : `${word} in ${formatMeasured(seconds, null)}`;
}

type FormatDay = (instant: string) => string;

const formatIsoDay: FormatDay = (instant) => instant.slice(0, 10);

export function describeLastRehearsal({ last_rehearsal: last }: PlanOnly, formatDay = formatIsoDay): string {
  if (last === null) return 'Never rehearsed on this laptop.';
  return `Last rehearsal on ${formatDay(last.at)}: ${describeResult(last)}.`;
}

export function describeNextRehearsal({ next_rehearsal: next }: PlanOnly, formatDay = formatIsoDay): string {
  if (next === null) return 'No rehearsal is scheduled.';
  return `The next rehearsal ${next.overdue_days > 0 ? 'was' : 'is'} due on ${formatDay(next.at)}.`;
}

export const describeRehearsals = (plan: PlanOnly, formatDay = formatIsoDay): string =>
  `${describeLastRehearsal(plan, formatDay)} ${describeNextRehearsal(plan, formatDay)}`;

/** False if something worse, such as an incident, is the system's status. */
export const isShownAsPlan = ({
  plan_only,
  verdict,
}: {
  plan_only?: PlanOnly | undefined;
  verdict: SystemVerdict;
}): boolean => plan_only !== undefined && verdict === 'not-checked';
