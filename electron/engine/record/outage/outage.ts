/** The outage status of this laptop: marks in the journal, and what they mean for the available runbooks. */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { ServiceDependency, OutageView } from '../../../contract/outage.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import type { Journal, JournalReader, JournalEvent } from '../journal/journal.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { dependentsOf, listDependencies } from './dependencies.ts';

/** The newest event holds the whole set; one that belongs to a run is that run's alone. */
export const OUTAGE_EVENT_TYPE = 'outage.marked';

const Marked = z.object({ dead: z.array(z.string()), by: z.string() });

export interface OutageStatus {
  dead: readonly string[];
  marked: { by: string; at: string } | null;
}

export const ALL_SERVICES_UP: OutageStatus = { dead: [], marked: null };

/** Events of other types and of runs are passed over. */
export function reduceOutage(events: Iterable<JournalEvent>, from: OutageStatus = ALL_SERVICES_UP): OutageStatus {
  let marks = from;
  for (const event of events) {
    if (event.type !== OUTAGE_EVENT_TYPE || event.run !== null) continue;
    const { dead, by } = Marked.parse(event.data);
    marks = { dead, marked: { by, at: event.wall } };
  }
  return marks;
}

export function readOutageStatus(journal: Pick<JournalReader, 'events'>): OutageStatus {
  return reduceOutage(journal.events({ types: [OUTAGE_EVENT_TYPE] }));
}

/**
 * Marks the whole set of what is down; an empty one says that everything is up.
 * @param by the person who says so
 * @throws EngineError `usage` without a name, `not-found` for a thing that no runbook here depends on
 */
export function saveOutageStatus(
  journal: Journal,
  runbooks: readonly Runbook[],
  down: readonly string[],
  by: string,
): void {
  const name = by.trim();
  if (name === '')
    throw new EngineError('usage', 'Your name is missing.', { hint: 'Give your name. The record keeps it.' });
  requireKnownDependencies(runbooks, down, ['No runbook here depends on', 'They depend on']);
  journal.append({
    type: OUTAGE_EVENT_TYPE,
    run: null,
    actor: 'engine',
    data: { dead: [...new Set(down)].sort(), by: name },
  });
}

/** @throws EngineError `not-found` for a thing that none of the runbooks depends on: a mark that changes nothing is a mistake */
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
 * What a run begins with as down, beside what its scenario has lost: a live one what is marked on this laptop, a drill what
 * its facilitator says, as a drill has a world of its own.
 * @param runbooks that of the run and those that it calls
 * @throws EngineError `usage` for marks given to a live run, `not-found` for a thing that nothing of the drill depends on
 */
export function findDownAtStart(
  mode: Mode,
  said: readonly string[],
  runbooks: readonly Runbook[],
  marked: () => readonly string[],
): string[] {
  if (mode === 'live') {
    if (said.length > 0)
      throw new EngineError(
        'usage',
        '--dead only works in a drill. A live run uses the services that are marked as down on this laptop.',
        { hint: 'To mark services as down, run: blackstart outage mark SERVICE… --by NAME' },
      );
    return [...marked()];
  }
  requireKnownDependencies(runbooks, said, ['This drill does not depend on', 'It depends on']);
  return [...new Set(said)].sort();
}

export function createOutageView(runbooks: readonly Runbook[], { dead, marked }: OutageStatus): OutageView {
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
