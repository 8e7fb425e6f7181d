/** A check consists of several statements, and the worst one decides its outcome. */
import { z } from 'zod';
import { WORST_FIRST } from '../../../contract/restore-test-tree.ts';
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import { NO_DATA_FOUND } from '../../../contract/prerequisites.ts';
import type { Observation } from '../../../contract/findings.ts';
import { actionOf } from '../../findings/of-check.ts';

export interface Statement extends Observation {
  evidence?: Evidence;
}

const statementOf =
  (outcome: Statement['outcome']) =>
  (text: string, evidence?: Evidence): Statement => ({
    outcome,
    text,
    ...(evidence === undefined ? {} : { evidence }),
  });

export const passed = statementOf('pass');
export const warned = statementOf('warn');
export const failed = statementOf('fail');
export const notChecked = (reason: string, text: string, evidence?: Evidence): Statement =>
  statementOf('unknown')(text, { ...evidence, reason });

/** The system has nothing that the prerequisite is about. Unlike a person's reason, this is checked again each time. */
export const notNeeded = (text: string): Statement => passed(text, { is_not_needed: true });

/** The window has a button for this, and `status` prints the command. */
export const needsRefresh = (outcome: 'warn' | 'fail', text: string): Statement =>
  statementOf(outcome)(`${text} Refresh the snapshot.`, { is_fixed_by_refresh: true });

export const limitedTo = (items: readonly { id: string }[], statement: Statement): Statement => ({
  ...statement,
  items: items.map(({ id }) => id),
});

/** Lower is worse. */
export const rankOf = (statements: readonly Statement[]): number =>
  Math.min(WORST_FIRST.length - 1, ...statements.map(({ outcome }) => WORST_FIRST.indexOf(outcome)));

const MAX_SHOWN = 3;
const MAX_RECORDED = 20;

/** The summary names only the problems, if there are any. */
export function summarize(statements: readonly Statement[]): ProbeResult {
  const sorted = statements.toSorted((a, b) => rankOf([a]) - rankOf([b]));
  const outcome = sorted[0]?.outcome ?? 'unknown';
  const texts = [
    ...new Set(sorted.filter((one) => outcome === 'pass' || one.outcome !== 'pass').map(({ text }) => text)),
  ];
  const shown = outcome === 'pass' ? texts : texts.slice(0, MAX_SHOWN);
  const more = texts.length > shown.length ? [`(${texts.length - shown.length} more)`] : [];
  const evidence = Object.fromEntries(sorted.toReversed().flatMap((one) => Object.entries(one.evidence ?? {})));
  // The result is out of date as soon as any of its statements is.
  const [until] = sorted
    .map((one) => one.evidence?.['holds_until'])
    .filter((at) => typeof at === 'string')
    .toSorted();
  if (until !== undefined) evidence['holds_until'] = until;
  const reasons = new Set(
    sorted.filter((one) => one.outcome !== 'pass').map((one) => one.evidence?.['reason'] ?? one.outcome),
  );
  // A rehearsal in a sandbox or a person can complete the check, unless something else is open too.
  if (reasons.has('not-restored') || reasons.has('no-proof') || reasons.has(NO_DATA_FOUND))
    evidence['open_reasons'] = [...reasons];
  const all = sorted.slice(0, MAX_RECORDED).map((one) => `${one.outcome}: ${one.text}`);
  const observations = sorted
    .filter((one) => one.outcome !== 'pass' || one.code !== undefined)
    .map(({ evidence: own = {}, ...observation }) => z.json().parse({ ...actionOf(own), ...observation }));
  return { outcome, summary: [...shown, ...more].join(' '), evidence: { ...evidence, findings: all, observations } };
}
