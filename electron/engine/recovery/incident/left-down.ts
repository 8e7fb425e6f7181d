/** Pure functions that find the systems that were still down when their incident was closed. */
import type { IncidentMember, IncidentView } from '../../../contract/incident-view.ts';
import type { RunView } from '../../../contract/run.ts';
import type { IncidentRecord } from './read-incidents.ts';

/** The operator's answer takes precedence over the run result, unless the run recovered the system later. */
export function listLeftDown(
  { mode, closed, works, markedUp }: IncidentRecord,
  members: readonly IncidentMember[],
  runs: readonly RunView[],
): string[] {
  if (mode !== 'live' || closed === null) return [];
  const answers = works ?? runs.find(({ closing }) => closing !== undefined)?.closing?.works ?? {};
  const down = members.filter(({ system, recovered_at: back }) => {
    if (markedUp.includes(system) || (back !== null && Date.parse(back) > Date.parse(closed.at))) return false;
    const answer = answers[system];
    return answer === undefined ? back === null && closed.reason !== null : answer === 'no';
  });
  return [...new Set(down.map(({ system }) => system))];
}

/**
 * Returns the system's latest live incident if it left the system down.
 * @param incidents In the order of `listIncidents`, which no wrong clock affects.
 */
export function findLeftDown(incidents: readonly IncidentView[], system: string): IncidentView | undefined {
  const own = incidents.filter(({ mode, members }) => mode === 'live' && members.some((one) => one.system === system));
  const latest = own.find(({ closed }) => closed !== null);
  if (latest?.left_down?.includes(system) !== true) return undefined;
  return own.some(({ closed, opened }) => closed === null && opened.at > latest.opened.at) ? undefined : latest;
}

/** Selects the open incidents and, if one of them may have left a system down, the latest live one of each system. */
export function selectCurrent(incidents: readonly IncidentRecord[]): IncidentRecord[] {
  const live = incidents.filter(({ mode }) => mode === 'live');
  const latest = new Map(live.flatMap((one) => one.members.map(({ system }) => [system, one] as const)));
  const mayBeDown = [...latest].some(([system, { works }]) => works?.[system] !== 'yes');
  const deciding = new Set(mayBeDown ? latest.values() : []);
  return incidents.filter((one) => one.closed === null || deciding.has(one));
}
