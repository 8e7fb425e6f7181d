/** Opens, updates and closes incidents. Each change is journaled before it takes effect. */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { IncidentEvent } from './incident-schema.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { IncidentMode, IncidentView } from '../../../contract/incident-view.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Journal, JournalEvent, JournalReader, NewEvent } from '../../audit-log/journal/journal.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { createRunId } from '../../audit-log/journal/run-id.ts';
import { parseIncidentTime } from './incident-times.ts';
import { readIncidents, type IncidentRecord } from './read-incidents.ts';
import { viewIncident } from './view-incident.ts';
import { type ClosingAnswers, NOTHING_SAID } from '../../../contract/closing.ts';
import { findLeftDown } from './left-down.ts';
import { findCycle, refuseCycle } from './recovery-order.ts';

export interface NewIncident {
  title: string;
  mode: IncidentMode;
  outage_at?: string | undefined;
  outage_as_typed?: string | undefined;
  declared_at?: string | undefined;
  by: string;
  /** The run that opens the incident when it starts. */
  run?: string | undefined;
  unattended_systems?: number | undefined;
}

/**
 * A runbook to add, with its expected run duration. `after` lists runbooks or systems in the incident that it depends
 * on.
 */
export interface NewMember {
  runbook: Runbook;
  expected_ms: number | null;
  after: readonly string[];
  place?: number | undefined;
  replaces?: string | undefined;
}

/**
 * @throws EngineError `usage` if the name or title is missing, a time is invalid, or a live incident has no start time.
 */
export function openIncident(journal: Journal, clock: Clock, opening: NewIncident): string {
  const opened = createOpenedEvent(opening, clock.now());
  append(journal, opened);
  return opened.data.incident;
}

/** Throws like `openIncident`. */
export function createOpenedEvent(
  { title, mode, outage_at, outage_as_typed, declared_at, by, run, unattended_systems }: NewIncident,
  now: number,
): Extract<IncidentEvent, { type: 'incident.opened' }> {
  const begun = new Date(now).toISOString();
  if (title.trim() === '')
    throw new EngineError('usage', 'An incident title is required.', {
      hint: 'Enter a title such as "Data centre failure".',
    });
  if (mode === 'live' && outage_at === undefined)
    throw new EngineError(
      'usage',
      'The incident start is required. The recovery time of every run is measured from it.',
      {
        hint: 'Add --incident-start TIME.',
      },
    );
  const declared = parseIncidentTime('--declared-at', declared_at, now) ?? begun;
  return {
    type: 'incident.opened',
    data: {
      incident: createRunId(now),
      title: title.trim(),
      mode,
      outage_at: parseIncidentTime('--incident-start', outage_at, now) ?? declared,
      outage_as_typed,
      declared_at: declared,
      by: named(by),
      run,
      unattended_systems,
    },
  };
}

/**
 * @throws EngineError `usage` for a self-dependency or a cycle, `not-found` for a dependency outside the incident,
 * `refused` if the incident is closed.
 */
export function addToIncident(journal: Journal, id: string, joining: readonly NewMember[], by: string): void {
  journal.appendAll(createAddedEvents(requireOpenIncident(journal, id), joining, by).map(toEntry));
}

/** Throws like `addToIncident`. */
export function createAddedEvents(
  incident: Pick<IncidentRecord, 'id' | 'members'>,
  joining: readonly NewMember[],
  by: string,
): IncidentEvent[] {
  const { id } = incident;
  const known = [
    ...incident.members.map(({ runbook, system, after }) => ({ id: runbook.id, system, after })),
    ...joining.map(({ runbook: { front } }) => ({ id: front.id, system: front.system, after: [] })),
  ];
  const events = joining.map(({ runbook: { front, sha256 }, expected_ms, after, place, replaces }): IncidentEvent => {
    const at = incident.members.findIndex(({ runbook }) => runbook.id === (replaces ?? front.id));
    return {
      type: 'incident.added',
      data: {
        incident: id,
        by: named(by),
        runbook: { id: front.id, sha256 },
        title: front.title,
        system: front.system,
        after: [...new Set(after.flatMap((name) => membersCalled(name, front.id, known)))],
        place: place ?? (at === -1 ? incident.members.length + joining.length : at),
        target_s: front.targets?.rto === undefined ? null : durationSeconds(front.targets.rto),
        expected_ms,
        ...(replaces === undefined ? {} : { replaces }),
      },
    };
  });
  const cycle = findCycle(
    new Map([
      ...known.map(({ id: one, after }): [string, readonly string[]] => [one, after]),
      ...events.flatMap((event): [string, readonly string[]][] =>
        event.type === 'incident.added' ? [[event.data.runbook.id, event.data.after]] : [],
      ),
    ]),
  );
  refuseCycle(cycle, 'runbooks');
  return events;
}

/** Resolves a name to the runbook with that ID, or to all runbooks of the system with that name. */
function membersCalled(name: string, self: string, known: readonly { id: string; system: string }[]): string[] {
  const found = known.some(({ id }) => id === name)
    ? [name]
    : known.filter(({ system, id }) => system === name && id !== self).map(({ id }) => id);
  if (found.includes(self))
    throw new EngineError('usage', `${self} cannot depend on itself.`, { hint: 'Specify a different system.' });
  if (found.length > 0) return found;
  if (known.some(({ system }) => system === name))
    throw new EngineError(
      'not-found',
      `${self} is the only runbook for ${name} in this incident and cannot depend on itself.`,
      {
        hint: 'Specify a different system.',
      },
    );
  const meant = closestWord(
    name,
    known.map(({ id }) => id),
  );
  throw new EngineError('not-found', `${name} is not part of this incident, so it cannot be a dependency.`, {
    hint: meant === null || meant === self ? 'Add it to the incident first.' : `Did you mean ${meant}?`,
  });
}

/** @throws EngineError `not-found`, or `refused` if a run of the runbook has started. */
export function removeFromIncident(
  journal: Journal,
  id: string,
  { runbook, by, reason }: { runbook: string; by: string; reason: string },
  runs: readonly RunView[],
): void {
  const incident = requireOpenIncident(journal, id);
  if (!incident.members.some((member) => member.runbook.id === runbook))
    throw new EngineError('not-found', `${runbook} is not part of incident ${id}.`, {
      hint: 'To list its systems, run: blackstart incident show',
    });
  const [run] = runsOf(id, runs).filter((one) => one.runbook.id === runbook);
  if (run !== undefined)
    throw new EngineError('refused', `${runbook} cannot be removed: run ${run.id} has already started.`, {
      hint: 'To abandon this recovery, abort the run.',
    });
  if (reason.trim() === '')
    throw new EngineError('usage', 'A reason is required to remove a runbook.', {
      hint: 'Add --reason TEXT. The reason is recorded in the audit log.',
    });
  append(journal, { type: 'incident.removed', data: { incident: id, runbook, by: named(by), reason: reason.trim() } });
}

export interface ClosingRequest {
  by: string;
  reason?: string | undefined;
  answers?: ClosingAnswers | undefined;
  unattended?: boolean;
  /**
   * Extra events to write in the same commit, so that the change is atomic across a power loss. They are not returned.
   */
  alongside?: readonly NewEvent[];
}

/**
 * For a live incident, the closing answers are copied to each run so that its report and bundle include them.
 * @throws EngineError `waiting` if runs are open or systems are not recovered, unless a reason or each system's status
 * is given.
 */
export function closeIncident(
  journal: Journal,
  id: string,
  { by, reason, answers = NOTHING_SAID, unattended = false, alongside = [] }: ClosingRequest,
  runs: readonly RunView[],
): JournalEvent[] {
  const { mode } = requireOpenIncident(journal, id);
  const who = named(by);
  const view = viewIncidentByName(journal, id, runs, 0);
  const open = runsOf(id, runs)
    .filter(({ state }) => state !== 'succeeded' && state !== 'aborted')
    .map((run) => run.id);
  const lost = view.members.filter(({ state }) => state !== 'recovered').map(({ runbook }) => runbook);
  const why = reason?.trim() ?? '';
  const isUnsaid = view.members.some(
    ({ runbook, system }) => lost.includes(runbook) && answers.works[system] === undefined,
  );
  if (why === '' && (open.length > 0 || isUnsaid)) {
    const reasons = [
      ...(open.length === 0 ? [] : [`${pluralize(open.length, 'run is', 'runs are')} still open (${open.join(', ')})`]),
      ...(lost.length === 0 ? [] : [`${lost.join(', ')} ${lost.length === 1 ? 'is' : 'are'} not recovered`]),
    ];
    throw new EngineError('waiting', `The incident cannot be closed yet: ${reasons.join(', and ')}.`, {
      hint: 'Finish the recovery first, or close the incident anyway with --reason TEXT. The reason is recorded in the audit log.',
    });
  }
  const concluded = { type: 'run.concluded', actor: 'engine', data: { ...answers, by: who, unattended } } as const;
  const own: NewEvent[] = [
    {
      type: 'incident.closed',
      run: null,
      actor: 'engine',
      data: { incident: id, by: who, reason: why === '' ? null : why, open, lost, works: answers.works },
    },
    ...(mode === 'live' ? runsOf(id, runs) : []).map((run) => ({ ...concluded, run: run.id })),
  ];
  return journal.appendAll([...own, ...alongside]).slice(0, own.length);
}

/**
 * Returns the ID of the incident that left the system down.
 * @throws EngineError `not-found` if there is no such incident.
 */
export function markSystemUp(journal: Journal, incidents: readonly IncidentView[], system: string, by: string): string {
  const incident = findLeftDown(incidents, system);
  if (incident === undefined)
    throw new EngineError('not-found', `System ${system} is not marked as down by any closed incident.`, {
      hint: 'To see which systems are down, run: blackstart status',
    });
  append(journal, { type: 'incident.marked-up', data: { incident: incident.id, by: named(by), system } });
  return incident.id;
}

function named(by: string): string {
  if (by.trim() === '')
    throw new EngineError('usage', 'Your name is required.', {
      hint: 'Add --by NAME. The name is recorded in the audit log.',
    });
  return by.trim();
}

/** The journal has no `undefined`, so such fields are dropped. */
export function toEntry({ type, data }: IncidentEvent): NewEvent {
  const json = z.record(z.string(), z.json()).parse(JSON.parse(JSON.stringify(data)));
  return { type, run: null, actor: 'engine', data: json };
}

function append(journal: Journal, event: IncidentEvent): void {
  journal.append(toEntry(event));
}

/** Finds an incident by full ID, unique prefix or `last`. Throws EngineError `not-found` or `usage`. */
export function findIncident(journal: Pick<JournalReader, 'events'>, name: string): IncidentRecord {
  const all = readIncidents(journal);
  const last = [...all].reverse().find(({ closed }) => closed === null) ?? all.at(-1);
  if (name === 'last' && last !== undefined) return last;
  if (name === 'last')
    throw new EngineError('not-found', 'No incidents found.', {
      hint: 'To see how to open one, run: blackstart incident open --help',
    });
  const exact = all.find(({ id }) => id === name);
  const matching = exact === undefined ? all.filter(({ id }) => name !== '' && id.startsWith(name)) : [exact];
  if (matching.length > 1)
    throw new EngineError('usage', `The ID prefix "${name}" matches ${matching.length} incidents.`, {
      hint: `Use a longer prefix. Matches include: ${matching
        .map(({ id }) => id)
        .slice(0, 4)
        .join(', ')}.`,
    });
  const [only] = matching;
  if (only === undefined)
    throw new EngineError('not-found', `Incident "${name}" not found.`, {
      hint: 'To list all incidents, run: blackstart incident list',
    });
  return only;
}

/** @throws EngineError `not-found`, or `refused` if the incident is closed. */
export function requireOpenIncident(journal: Pick<JournalReader, 'events'>, id: string): IncidentRecord {
  const incident = findIncident(journal, id);
  if (incident.closed !== null)
    throw new EngineError('refused', `Incident ${incident.id} was closed by ${incident.closed.by}.`, {
      hint: 'Open a new incident.',
    });
  return incident;
}

function runsOf(id: string, runs: readonly RunView[]): RunView[] {
  return runs.filter(({ incident }) => incident?.id === id);
}

export function viewIncidentByName(
  journal: Pick<JournalReader, 'events'>,
  id: string,
  runs: readonly RunView[],
  now: number,
): IncidentView {
  const incident = findIncident(journal, id);
  return viewIncident(incident, runsOf(incident.id, runs), now);
}

/** Returns open incidents first. Each group is sorted latest first. */
export function listIncidents(
  records: readonly IncidentRecord[],
  runs: readonly RunView[],
  now: number,
): IncidentView[] {
  const views = records.toReversed().map((record) => viewIncident(record, runsOf(record.id, runs), now));
  return [...views.filter(({ state }) => state === 'open'), ...views.filter(({ state }) => state === 'closed')];
}
