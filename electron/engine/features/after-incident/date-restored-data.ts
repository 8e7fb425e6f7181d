/** Records a person's statement of how recent the restored data is, for the runs that have not measured it. */
import { EngineError } from '../../../contract/errors.ts';
import type { RunView } from '../../../contract/run.ts';
import { acceptsDataTime } from '../../../contract/run/stated-loss.ts';
import { findImpossibleDataTime } from '../../../contract/impossible-times.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import { revokedRefusal } from '../../audit-log/people/people.ts';
import { toNoteLine } from '../../base/signed-note/note.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { parseIncidentTime } from '../../recovery/incident/incident-times.ts';

export interface DataTimeStatement {
  /** Unparsed user input. */
  asOf: string;
  by: string;
  reason: string;
}

/**
 * Checks a statement, and returns the function that records it.
 * @throws EngineError `usage` if the time is invalid, `refused` if no run lacks it or it follows the incident start.
 */
export function prepareDataTime(
  { journal, people, runs: manager, options }: DataFolder,
  runs: readonly RunView[],
  { asOf, by, reason }: DataTimeStatement,
): () => void {
  const time = parseIncidentTime('Data restored as of', asOf, options.clock.now()) ?? '';
  const person = people.findNamed(by);
  const refusal = revokedRefusal(person);
  if (refusal !== null) throw refusal;
  const unmeasured = runs.filter(acceptsDataTime);
  const start = unmeasured[0]?.outage_at;
  if (start == null)
    throw new EngineError('refused', 'The time of the restored data can only be stated if it was not measured.', {
      hint: 'Leave it out. It applies to a finished run that has restored all of its data.',
    });
  const impossible = findImpossibleDataTime(time, start);
  if (impossible !== null)
    throw new EngineError('refused', impossible, { hint: 'If no data was lost, enter the incident start.' });
  const data = { as_of: time, by: person?.name ?? toNoteLine(by), reason: toNoteLine(reason) };
  const actor = `person/${people.idOf(by)}`;
  const events = unmeasured.map(({ id }): NewEvent => ({ type: 'run.data-dated', run: id, actor, data }));
  return () => manager.takeRecorded(journal.appendAll(events));
}

/** Records the statement at the end of an attended rehearsal. Throws like `prepareDataTime`. */
export function dateRehearsedData(folder: DataFolder, said: { run: string; as_of: string; by: string }): void {
  if (said.by.trim() === '')
    throw new EngineError('usage', 'The statement requires a name.', { hint: 'Enter your name.' });
  const statement = { asOf: said.as_of, by: said.by, reason: 'Stated at the end of the rehearsal' };
  const record = prepareDataTime(folder, [folder.runs.view(said.run)], statement);
  record();
}
