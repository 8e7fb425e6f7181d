/** Builds the JSON that `incident report` exports. */
import type { IncidentReport } from './incident-schema.ts';
import { pluralize, formatDuration } from '../../../contract/wording.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import { VERSION } from '../../base/platform/version.ts';

export function createIncidentReport(
  incident: IncidentView,
  { now, laptop }: { now: number; laptop: string },
): IncidentReport {
  return {
    blackstart_incident: 1,
    generated_at: new Date(now).toISOString(),
    generated_with: VERSION,
    laptop,
    headline: headlineOf(incident),
    incident,
  };
}

function headlineOf({ total, state }: IncidentView): string {
  if (total.of === 0) return 'This incident has no systems.';
  if (total.achieved_s !== null)
    return `All ${pluralize(total.of, 'system was', 'systems were')} recovered ${formatDuration(total.achieved_s)} after the incident start.`;
  const back = `${total.recovered} of ${pluralize(total.of, 'system', 'systems')} recovered`;
  if (state === 'closed') return `${back}. The incident was closed early.`;
  return total.forecast_s === null
    ? `${back}. The time to full recovery is unknown.`
    : `${back}. Full recovery is expected ${formatDuration(total.forecast_s)} after the incident start.`;
}
