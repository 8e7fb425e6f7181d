/** Words the estimate before a recovery, for the window and the terminal. */
import type { IncidentOutlook, SystemOutlook } from './incident-start.ts';
import { formatDuration, joinWithAnd, pluralize, systemName } from './wording.ts';

interface Estimated extends Pick<IncidentOutlook, 'estimate_s' | 'is_within_rto' | 'transfer'> {
  systems: readonly Pick<SystemOutlook, 'system' | 'is_rebuild' | 'is_rehearsed' | 'rto_s'>[];
}

function formatEstimate(seconds: number): string {
  if (seconds < 115) return `${Math.max(5, Math.round(seconds / 5) * 5)} seconds`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} minutes` : formatDuration(Math.round(minutes / 10) * 600);
}

function describeRto({ systems }: Estimated): string {
  const objectives = new Set(systems.flatMap(({ rto_s }) => rto_s ?? []));
  if (objectives.size === 0) return '';
  return ` (${objectives.size > 1 ? 'shortest ' : ''}RTO ${formatDuration(Math.min(...objectives))})`;
}

function describeSources({ systems, transfer }: Estimated): string {
  const unrehearsed = systems.filter(({ is_rebuild, is_rehearsed }) => is_rebuild && !is_rehearsed);
  const sources = [
    ...(systems.some(({ is_rehearsed }) => is_rehearsed) ? ['the last rehearsal'] : []),
    ...(systems.some(({ is_rebuild }) => !is_rebuild) ? ['any earlier runs'] : []),
    ...(systems.some(({ is_rehearsed }) => !is_rehearsed) ? ['the steps’ time budgets'] : []),
    ...(transfer?.speed == null ? [] : ['the speed of the link']),
  ];
  const names =
    unrehearsed.length > 3
      ? pluralize(unrehearsed.length, 'system', 'systems')
      : joinWithAnd(unrehearsed.map(({ system }) => systemName(system)));
  const missing = unrehearsed.length === 0 ? '' : ` This laptop has no full rehearsal of ${names}.`;
  const link = transfer?.speed === null ? ' The link speed is unknown, so the upload may add to that.' : '';
  return `from ${joinWithAnd(sources)}.${missing}${link}`;
}

/** `rest` continues the sentence that `duration` begins. */
export function describeEstimate(outlook: Estimated): { duration: string; rest: string } {
  if (outlook.estimate_s === null) return { duration: 'No time estimate', rest: '.' };
  const late = outlook.is_within_rto === false ? ' Counted from the incident start, that misses the RTO.' : '';
  return {
    duration: `About ${formatEstimate(outlook.estimate_s)}`,
    rest: `${describeRto(outlook)}, ${describeSources(outlook)}${late}`,
  };
}
