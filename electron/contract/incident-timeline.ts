/** The one timeline of an incident's report: backup, failure, kit, rebuild, cutover, and what is still open. */
import { describeComparisons } from './comparison-view.ts';
import type { Attempt, IncidentFacts, IncidentSummary } from './incident-summary.ts';
import { listOpenItems, nameSystems } from './incident-open-items.ts';
import { timeInIncident } from './incident-times.ts';
import type { KeyEvent } from './run/key-events.ts';
import { joinWithAnd, pluralize, systemName } from './wording.ts';
import { describeProvisioning } from './team-scripts.ts';

export interface TimelineEntry {
  /** One time, or the first and the last if several systems share the entry. */
  time: string;
  text: string;
}

interface Moment {
  instants: readonly (string | null | undefined)[];
  text: string;
}

function describeShareUse({ use, what, by, holders }: NonNullable<IncidentFacts['share_uses']>[number]): string {
  const shares = holders.length === 0 ? '' : `, with the shares of ${joinWithAnd(holders)}`;
  if (use === 'kit') return `Recovery kit ${what} was opened by ${by}${shares}.`;
  return use === 'run' ? `Key ${what} was reconstructed${shares}.` : `${by} wrote the ${what} to a file${shares}.`;
}

const namesOf = (some: readonly { system: string }[]): string => nameSystems(some.map(({ system }) => system));

function listAttemptMoments(attempts: readonly Attempt[]): Moment[] {
  const last = [...Map.groupBy(attempts, ({ system }) => system).values()].flatMap((same) => same.slice(-1));
  const restored = last.flatMap((attempt) => attempt.restored ?? []);
  const rebuilt = last.filter(({ rebuilt_at }) => rebuilt_at !== undefined);
  const switched = last.filter(({ cutover_at }) => cutover_at !== undefined);
  const aborted = attempts.filter((attempt) => attempt.aborted !== null);
  const comparisons = rebuilt.flatMap(({ comparison }) => comparison ?? []);
  return [
    {
      instants: restored.map(({ made_at }) => made_at),
      text: `The ${restored.length === 1 ? 'backup that was restored was' : 'backups that were restored were'} made.`,
    },
    { instants: [attempts[0]?.begun_at], text: 'The recovery started.' },
    {
      instants: aborted.map(({ finished_at }) => finished_at),
      text: `An attempt for ${namesOf(aborted)} was aborted.`,
    },
    {
      instants: rebuilt.map(({ rebuilt_at }) => rebuilt_at),
      text: `The rebuild of ${namesOf(rebuilt)} finished. ${describeComparisons(comparisons)}`,
    },
    {
      instants: switched.map(({ cutover_at }) => cutover_at),
      text: `The cutover of ${namesOf(switched)} was confirmed.`,
    },
  ];
}

export function listKeyEvents({ attempts, systems }: IncidentSummary): KeyEvent[] {
  const events = attempts.flatMap(({ system, key_events = [] }) =>
    key_events.map(({ at, text }) => ({ at, text: systems.length === 1 ? text : `${systemName(system)}: ${text}` })),
  );
  return events.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

/** The timeline has to fit on the first pages. */
const MAX_KEY_EVENTS = 8;

function listKeyMoments(outage: IncidentSummary): Moment[] {
  const events = listKeyEvents(outage);
  const rest = events.slice(MAX_KEY_EVENTS);
  return [
    ...events.slice(0, MAX_KEY_EVENTS).map(({ at, text }) => ({ instants: [at], text })),
    {
      instants: rest.map(({ at }) => at),
      text: `The annex lists ${pluralize(rest.length, 'more key event', 'more key events')}.`,
    },
  ];
}

export function describeTimeline(outage: IncidentSummary): TimelineEntry[] {
  const { since, systems, attempts, incident, closing } = outage;
  const back = systems.filter(({ state }) => state === 'back');
  const closed = incident?.closed ?? closing;
  const moments: Moment[] = [
    { instants: [since], text: `${namesOf(systems) || 'The site'} went down.` },
    ...(incident?.share_uses ?? []).map((use) => ({ instants: [use.at], text: describeShareUse(use) })),
    ...(incident?.provisioning ?? []).map((one) => ({
      instants: [one.started_at, one.result?.at],
      text: describeProvisioning(one),
    })),
    ...listAttemptMoments(attempts),
    ...listKeyMoments(outage),
    {
      instants: back.map(({ back_at }) => back_at),
      text: `${namesOf(back)} ${back.length === 1 ? 'was' : 'were'} back.`,
    },
    { instants: [closed?.at], text: `${closed?.by ?? ''} closed the incident.` },
  ];
  const dated = moments.flatMap(({ instants, text }) => {
    const sorted = instants.filter((one) => one != null).toSorted((a, b) => Date.parse(a) - Date.parse(b));
    const times = new Set([...sorted.slice(0, 1), ...sorted.slice(-1)].map((one) => timeInIncident(one, since)));
    return sorted[0] === undefined ? [] : { at: Date.parse(sorted[0]), time: [...times].join(' to '), text };
  });
  const open = listOpenItems(outage).length;
  return [
    ...dated.toSorted((a, b) => a.at - b.at).map(({ time, text }) => ({ time, text })),
    ...(open === 0 ? [] : [{ time: 'Now', text: `${pluralize(open, 'item is', 'items are')} still open.` }]),
  ];
}
