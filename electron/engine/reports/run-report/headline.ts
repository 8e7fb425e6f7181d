/** Formats a judgement as the verdict line at the top of a report. */
import type { Report } from '../../../contract/report.ts';
import type { RunOutcome } from '../../../contract/run/conclusion.ts';
import type { ReportSheet } from '../../base/document/sheet.ts';

const IS_MET = { success: true, warning: null, failure: false } as const;

export function toVerdict({ result, title, summary }: RunOutcome): ReportSheet['verdict'] {
  return { met: IS_MET[result], answer: title, sentence: summary };
}

export function headlineOf({ results, identity }: Report): ReportSheet['verdict'] {
  const { judgement, met, verdict: sentence } = results;
  if (judgement !== undefined) return toVerdict(judgement);
  if (met !== true || identity.type === 'escrow verification' || identity.type === 'tabletop') return { met, sentence };
  // In a report of an earlier release, `met` only compared the times.
  return { met: null, answer: 'As recorded', sentence };
}
