/** A check consists of several findings, and the worst one decides its outcome. */
import { WORST_FIRST } from '../../../contract/proof-tree.ts';
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import { NO_DATA_FOUND } from '../../../contract/prerequisites.ts';

export interface Finding {
  outcome: ProbeResult['outcome'];
  /** One or more full sentences. */
  text: string;
  evidence?: Evidence;
}

const findingOf =
  (outcome: Finding['outcome']) =>
  (text: string, evidence?: Evidence): Finding => ({ outcome, text, ...(evidence === undefined ? {} : { evidence }) });

export const passed = findingOf('pass');
export const warned = findingOf('warn');
export const failed = findingOf('fail');
export const notChecked = (reason: string, text: string, evidence?: Evidence): Finding =>
  findingOf('unknown')(text, { ...evidence, reason });

/** The system has nothing that the prerequisite is about. Unlike a person's reason, this is checked again each time. */
export const notNeeded = (text: string): Finding => passed(text, { is_not_needed: true });

/** The window has a button for this, and `status` prints the command. */
export const needsRefresh = (outcome: 'warn' | 'fail', text: string): Finding =>
  findingOf(outcome)(`${text} Refresh the snapshot.`, { is_fixed_by_refresh: true });

/** Lower is worse. */
export const rankOf = (findings: readonly Finding[]): number =>
  Math.min(WORST_FIRST.length - 1, ...findings.map(({ outcome }) => WORST_FIRST.indexOf(outcome)));

const MAX_SHOWN = 3;
const MAX_RECORDED = 20;

/** The summary names only the problems, if there are any. */
export function summarize(findings: readonly Finding[]): ProbeResult {
  const sorted = findings.toSorted((a, b) => rankOf([a]) - rankOf([b]));
  const outcome = sorted[0]?.outcome ?? 'unknown';
  const texts = [
    ...new Set(sorted.filter((one) => outcome === 'pass' || one.outcome !== 'pass').map(({ text }) => text)),
  ];
  const shown = outcome === 'pass' ? texts : texts.slice(0, MAX_SHOWN);
  const more = texts.length > shown.length ? [`(${texts.length - shown.length} more)`] : [];
  const evidence = Object.fromEntries(sorted.toReversed().flatMap((one) => Object.entries(one.evidence ?? {})));
  // The result is out of date as soon as any of its findings is.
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
  return { outcome, summary: [...shown, ...more].join(' '), evidence: { ...evidence, findings: all } };
}
