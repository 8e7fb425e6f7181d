/** Validates a correction to an incident start and builds the events that record it. */
import { EngineError } from '../../../../contract/errors.ts';
import type { StartCorrectionRequest, IncidentStartChange } from '../../../../contract/start-correction.ts';
import type { Mode } from '../../../../contract/vocabulary.ts';
import { formatUtcDateTime } from '../../../../contract/wording.ts';
import { parseIncidentTime } from '../../incident/incident-times.ts';
import { toEntry } from '../../incident/incidents.ts';
import type { NewEvent } from '../../../audit-log/journal/journal.ts';
import { toNoteLine } from '../../../base/signed-note/note.ts';
import { type People, revokedRefusal } from '../../../audit-log/people/people.ts';

const MAX_TEXT_LENGTH = 500;

/** @throws EngineError `usage` if the name, reason or time is missing, `refused` if the time is not allowed. */
export function judgeStartCorrection(
  { mode, outage_at: was, declared_at: declared }: { mode: Mode; outage_at: string; declared_at: string },
  { outage_at, by, reason }: Omit<StartCorrectionRequest, 'run'>,
  people: People,
  now: number,
): { change: IncidentStartChange; actor: string } {
  if (mode === 'tabletop')
    throw new EngineError('refused', 'A tabletop exercise uses the exercise clock and has no incident start.', {
      hint: 'No correction is needed. You can set the exercise clock in the window during the exercise.',
    });
  if ([by, reason].some((text) => text.trim() === '' || text.length > MAX_TEXT_LENGTH))
    throw new EngineError('usage', 'A correction requires your name and a reason.', {
      hint: `Enter both, with at most ${MAX_TEXT_LENGTH} characters each.`,
    });
  const person = people.findNamed(by);
  const refusal = revokedRefusal(person);
  if (refusal !== null) throw refusal;
  const time = parseIncidentTime('--incident-start', outage_at, now) ?? was;
  if (Date.parse(time) === Date.parse(was))
    throw new EngineError('refused', `The incident start is already ${formatUtcDateTime(was)}.`, {
      hint: 'Enter a different time.',
    });
  // A later time would exclude actual recovery work from the recovery time.
  if (Date.parse(time) > Date.parse(declared))
    throw new EngineError(
      'refused',
      `The incident start cannot be later than its declaration at ${formatUtcDateTime(declared)}.`,
      { hint: 'Enter an earlier time. For a new outage, close the open incident first.' },
    );
  return {
    change: { was, now: time, by: person?.name ?? toNoteLine(by), reason: toNoteLine(reason) },
    actor: `person/${people.idOf(by)}`,
  };
}

/** Returns one event per run, plus one for the incident if there is one. */
export function listCorrectionEvents(
  { change, actor }: ReturnType<typeof judgeStartCorrection>,
  runs: readonly { id: string }[],
  of: { incident: string | undefined; outage_as_typed?: string | undefined },
): NewEvent[] {
  const events = runs.map(({ id }): NewEvent => ({ type: 'run.outage-corrected', run: id, actor, data: change }));
  const { incident } = of;
  if (incident === undefined) return events;
  return [
    ...events,
    { ...toEntry({ type: 'incident.outage-corrected', data: { ...change, ...of, incident } }), actor },
  ];
}
