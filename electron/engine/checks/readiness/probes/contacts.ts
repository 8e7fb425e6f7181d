/**
 * The `contacts` probe checks that the file is valid, that everyone has contact details, and that they were verified
 * recently.
 */
import { basename } from 'node:path';
import type { Evidence } from '../../../../contract/readiness.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { type Contact, readContacts, findContactProblem } from '../../../audit-log/people/read-contacts.ts';
import { judgeAge } from '../../../backups/core/age.ts';
import { fail, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

/** The path can select one group, as in `contacts.yaml#executives`. */
export const probeContacts: ProbeRunner<'contacts'> = async (probe, context) => {
  const [file = '', group] = probe.path.split('#');
  const path = context.resolve(file);
  const { contacts, problem } = readContacts(path);
  if (problem !== null) return fail(problem, { path });
  if (group !== undefined && contacts[group] === undefined)
    return fail(`Group "${group}" was not found in ${basename(path)}.`, { path });
  const people = (group === undefined ? Object.values(contacts).flat() : contacts[group]) ?? [];
  const empty = Object.entries(contacts).find(
    ([name, members]) => members.length === 0 && (group === undefined || group === name),
  );
  const evidence: Evidence = { path, people: people.length, groups: Object.keys(contacts).length };
  if (people.length === 0) return fail(`${basename(path)} contains no contacts.`, evidence);
  if (empty !== undefined) return fail(`Group "${empty[0]}" in ${basename(path)} is empty.`, evidence);
  const fault = people.map((person) => faultOf(person, context.clock.now(), probe.max_age)).find((one) => one !== null);
  if (fault !== undefined) return fail(`${fault}.`, evidence);
  return pass(
    `${pluralize(people.length, 'person has', 'people have')} contact details${probe.max_age === undefined ? '' : ', all verified recently'}.`,
    evidence,
  );
};

/** Returns null if the contact entry is valid. */
function faultOf(person: Contact, now: number, maxAge: string | undefined): string | null {
  const fault = findContactProblem(person);
  if (fault !== null || maxAge === undefined) return fault;
  if (person.verified === undefined) return `The entry for ${person.name} has never been verified`;
  const age = judgeAge(
    `The last verification for ${person.name}`,
    Date.parse(`${person.verified}T00:00:00Z`),
    now,
    maxAge,
  );
  return age.ok ? null : age.summary.replace(/\.$/u, '');
}
