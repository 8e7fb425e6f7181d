/**
 * Returns the report's headline verdict. It is "met" only if both RTO and RPO were assessed and the system was not
 * reported as down.
 */
import { metRpo, metRto } from '../../../contract/incident-summary.ts';
import type { Report } from '../../../contract/report.ts';
import { DATA_NOT_VERIFIED, isDataUnverified } from '../../../contract/run/outcome.ts';
import type { ReportSheet } from '../../base/document/sheet.ts';
import { assessRto } from './results-part.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';
import { isOpen } from '../../../contract/findings.ts';

export function headlineOf({ results, identity, outage, rebuild, carried_findings }: Report): ReportSheet['verdict'] {
  const { met, rpo, verdict: sentence } = results;
  if (met !== true || identity.type === 'escrow verification') return { met, sentence };
  const system = identity.type === 'live' ? outage?.systems.find((one) => one.system === identity.system) : undefined;
  if (system?.said === 'no')
    return { met: false, sentence: 'The runbook completed, but the system is not operational.' };
  if (system?.state === 'restored')
    return { met: null, sentence: 'The runbook completed. The system has not been confirmed as operational.' };
  const isRpoMet = rpo.has_no_data ?? rpo.met;
  const judged =
    system === undefined ? [assessRto(results).met, isRpoMet] : [metRto(system), system.has_no_data ?? metRpo(system)];
  if (judged.includes(false))
    return { met: false, sentence: 'The system was recovered, but the incident exceeded its RTO or RPO.' };
  if (results.overrides !== undefined)
    return { met: null, answer: 'Overridden', sentence: `${sentence} ${results.overrides[0] ?? ''}` };
  if (rebuild?.comparison?.rows.some(isOpenDifference) === true) return { met: null, answer: 'Differences', sentence };
  if (carried_findings?.some(isOpen) === true) return { met: null, answer: 'Open findings', sentence };
  if (isDataUnverified(results.coverage))
    return { met: null, answer: 'Partly assessed', sentence: `${sentence} ${DATA_NOT_VERIFIED}` };
  if (!judged.includes(null)) return { met, sentence };
  const open = isRpoMet !== null ? '' : rpo.target_s === null ? ' No RPO is defined.' : ' Data loss was not measured.';
  return { met: null, answer: 'Partly assessed', sentence: `${sentence}${open}` };
}
