/**
 * Service status on this laptop: which services are marked as down in the journal, and how that affects the runbooks.
 */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { ServiceDependency, ServiceStatusView } from '../../../contract/service-status.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import type { Journal, JournalReader, JournalEvent } from '../journal/journal.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { dependentsOf, listDependencies } from './dependencies.ts';

/** The latest event contains the complete set. An event that belongs to a run applies only to that run. */
export const SERVICE_STATUS_EVENT_TYPE = 'outage.marked';

const Marked = z.object({ dead: z.array(z.string()), by: z.string() });

export interface ServiceStatus {
  dead: readonly string[];
  marked: { by: string; at: string } | null;
}

export const ALL_SERVICES_UP: ServiceStatus = { dead: [], marked: null };

/** Ignores events of other types and events that belong to a run. */
export function reduceServiceStatus(
  events: Iterable<JournalEvent>,
  from: ServiceStatus = ALL_SERVICES_UP,
): ServiceStatus {
  let marks = from;
  for (const event of events) {
    if (event.type !== SERVICE_STATUS_EVENT_TYPE || event.run !== null) continue;
    const { dead, by } = Marked.parse(event.data);
    marks = { dead, marked: { by, at: event.wall } };
  }
  return marks;
}

export function readServiceStatus(journal: Pick<JournalReader, 'events'>): ServiceStatus {
  return reduceServiceStatus(journal.events({ types: [SERVICE_STATUS_EVENT_TYPE] }));
}

/**
 * Replaces the set of services that are down. An empty set means that all services are up.
 * @param by name of the user who reports the status
 * @throws EngineError `usage` if the name is missing, or `not-found` if no runbook depends on one of the services
 */
export function saveServiceStatus(
  journal: Journal,
  runbooks: readonly Runbook[],
  down: readonly string[],
  by: string,
): void {
  const name = by.trim();
  if (name === '')
    throw new EngineError('usage', 'Your name is required.', {
      hint: 'Provide your name. It is recorded in the audit log.',
    });
  requireKnownDependencies(runbooks, down, ['No runbook depends on', 'Use one of the known services']);
  journal.append({
    type: SERVICE_STATUS_EVENT_TYPE,
    run: null,
    actor: 'engine',
    data: { dead: [...new Set(down)].sort(), by: name },
  });
}

/**
 * @throws EngineError `not-found` if no runbook depends on a service. Marking it would have no effect, so it must be a
 * mistake.
 */
function requireKnownDependencies(
  runbooks: readonly Runbook[],
  down: readonly string[],
  [no, yes]: readonly [string, string],
): void {
  const known = new Set(runbooks.flatMap((one) => [...listDependencies(one), ...(one.system?.unused_services ?? [])]));
  const unknown = down.find((one) => !known.has(one));
  if (unknown === undefined) return;
  const meant = closestWord(unknown, [...known]);
  throw new EngineError('not-found', `${no} ${unknown}.`, {
    hint: meant === null ? `${yes}: ${[...known].sort().join(', ') || 'nothing'}.` : `Did you mean ${meant}?`,
  });
}

/**
 * Returns the services that are down when a run starts, in addition to those that its scenario lists as lost. A live
 * run uses this laptop's service status. An exercise is independent of it and uses the facilitator's list.
 * @param runbooks the run's runbook and any runbooks that it calls
 * @throws EngineError `usage` if a list is given for a live run, or `not-found` if the exercise does not depend on a
 * listed service
 */
export function findDownAtStart(
  mode: Mode,
  said: readonly string[],
  runbooks: readonly Runbook[],
  marked: () => readonly string[],
): string[] {
  if (mode === 'live') {
    refuseSimulatedInLiveRun(said);
    return [...marked()];
  }
  requireKnownDependencies(runbooks, said, ['This exercise does not depend on', 'Use one of its dependencies']);
  return [...new Set(said)].sort();
}

export function createServiceStatusView(
  runbooks: readonly Runbook[],
  { dead, marked }: ServiceStatus,
): ServiceStatusView {
  const names = [...new Set([...runbooks.flatMap(listDependencies), ...dead])];
  const lifelines = names.map((id): ServiceDependency => ({
    id,
    dead: dead.includes(id),
    runbooks: runbooks.flatMap((runbook) => {
      const dependents = dependentsOf(runbook, id);
      const { front } = runbook;
      return dependents.length === 0 ? [] : [{ id: front.id, title: front.title, system: front.system, dependents }];
    }),
  }));
  return {
    marked,
    lifelines: lifelines
      .filter((line) => line.dead || line.runbooks.length > 0)
      .sort(
        (a, b) =>
          Number(b.dead) - Number(a.dead) || countDependents(b) - countDependents(a) || compareCodeUnits(a.id, b.id),
      ),
  };
}

function countDependents({ runbooks }: ServiceDependency): number {
  return runbooks.reduce((sum, { dependents }) => sum + dependents.length, 0);
}

function refuseSimulatedInLiveRun(services: readonly string[]): void {
  if (services.length > 0)
    throw new EngineError(
      'usage',
      '--simulate-down is only supported in an exercise. A live recovery uses the services that are marked as down on this laptop.',
      { hint: 'To mark services as down, run: blackstart service-status mark SERVICE… --by NAME' },
    );
}
