/**
 * A kit's `people.json` lists the people enrolled on the laptop that built it. Each key remains encrypted with its
 * owner's passphrase.
 */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { Journal, NewEvent } from '../journal/journal.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { Enrolled, readPeople, type EnrolledPerson } from './people.ts';

export const PEOPLE_FILE = 'people.json';
const PeopleFile = z.object({ people: z.array(Enrolled.extend({ revoked: z.boolean() })) });

/** Names of people, grouped by import result. */
export interface PeopleImport {
  enrolled: string[];
  revoked: string[];
  /** People who have a different key or are revoked on this laptop. The local audit log takes precedence. */
  different: string[];
}

export function formatPeopleFile(people: readonly EnrolledPerson[]): string {
  const listed = people.map((person) => ({ ...Enrolled.parse(person), revoked: person.revoked_at !== null }));
  return `${JSON.stringify({ people: listed }, null, 2)}\n`;
}

/**
 * Imported people count as enrolled now, not at their original date. Otherwise a kit built after the incident start
 * could introduce backdated approvers.
 * @param kit root hash of the signed kit that contains the file
 */
export function importPeople(journal: Journal, text: string, kit: string): PeopleImport {
  const file = PeopleFile.safeParse(parseJson(text));
  if (!file.success)
    throw new EngineError('refused', `The kit's ${PEOPLE_FILE} is not a valid list of people.`, {
      hint: 'To rebuild the kit on the laptop that created it, run: blackstart kit pack FOLDER',
    });
  const known = readPeople(journal);
  const done: PeopleImport = { enrolled: [], revoked: [], different: [] };
  const events: NewEvent[] = [];
  for (const { revoked, ...person } of file.data.people) {
    const here = known.get(person.id);
    const isActiveHere = here?.vkey === person.vkey && here.revoked_at === null;
    if (revoked && isActiveHere) {
      events.push({ type: 'person.revoked', run: null, actor: 'device', data: { id: person.id, kit } });
      done.revoked.push(person.name);
    } else if (!revoked && here === undefined) {
      events.push({ type: 'person.enrolled', run: null, actor: 'device', data: { ...person, kit } });
      done.enrolled.push(person.name);
    } else if (!revoked && !isActiveHere) done.different.push(person.name);
  }
  if (events.length > 0) journal.appendAll(events);
  return done;
}
