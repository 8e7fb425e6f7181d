/** Builds the contact cards for an audience, including the age of each contact's last verification. */
import { isAbsolute, join } from 'node:path';
import { type AudienceContacts, type ContactBook, ContactCard } from '../../../contract/comms.ts';
import type { Audience, Contacts, Runbook } from '../../../contract/runbook.ts';
import { describeCadence } from '../run/state/audiences.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import { MASKED_CONTACT } from '../../../contract/tabletop/mask-contacts.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import {
  type Contact,
  readContacts,
  findContactProblem,
  DEFAULT_VERIFICATION_DAYS,
} from '../../audit-log/people/read-contacts.ts';
import { DAY_MS, DAY_S } from '../../../contract/wording.ts';

/** Resolves a reference such as `contacts.yaml#executives` relative to the runbook folder. */
export function resolveContactsReference(people: string, folder: string): { path: string; group: string | null } {
  const [file = '', group] = people.split('#');
  return { path: isAbsolute(file) ? file : join(folder, file), group: group ?? null };
}

/** Returns the number of days for which a contact verification is valid, taken from the runbook's `contacts` check. */
export function maxVerificationDays({ checks }: Pick<Runbook, 'checks'>): number {
  const ages = checks.flatMap(({ block }) =>
    block.kind === 'contacts' && block.max_age !== undefined ? [durationSeconds(block.max_age) / DAY_S] : [],
  );
  return ages.length === 0 ? DEFAULT_VERIFICATION_DAYS : Math.floor(Math.min(...ages));
}

/**
 * @param folder The runbook folder.
 * @param now Milliseconds since the epoch.
 */
export function readAudienceContacts(
  runbook: Pick<Runbook, 'checks'>,
  folder: string,
  audience: Audience,
  now: number,
): AudienceContacts {
  const days = maxVerificationDays(runbook);
  const none = (problem: string): AudienceContacts => ({ people: [], max_age_days: days, problem });
  if (audience.people === undefined)
    return none('The runbook has no contact list for this audience. Use your own list if needed.');
  const { path, group } = resolveContactsReference(audience.people, folder);
  const { contacts, problem } = readContacts(path);
  if (group !== null && contacts[group] === undefined) return none(problem ?? `${path} has no group "${group}".`);
  const people = (group === null ? Object.values(contacts).flat() : contacts[group]) ?? [];
  return {
    people: people.map((person) => createContactCard(person, days, now)),
    max_age_days: days,
    problem: problem ?? (people.length === 0 ? `This group has no contacts in ${path}.` : null),
  };
}

function createContactCard(person: Contact, days: number, now: number): ContactCard {
  const age =
    person.verified === undefined ? null : Math.floor((now - Date.parse(`${person.verified}T00:00:00Z`)) / DAY_MS);
  return ContactCard.parse({
    name: person.name,
    role: person.role ?? null,
    organisation: person.organisation ?? null,
    phone: way(person.phone),
    email: way(person.email),
    sms: way(person.sms),
    verified: person.verified ?? null,
    age_days: age,
    stale: age === null || age > days || age < 0,
    problem: findContactProblem(person),
  });
}

function way(text: string | undefined): string | null {
  return text === undefined || text.trim() === '' ? null : text.trim();
}

/** Masks the contact details, so that participants in an exercise cannot dial a real number by mistake. */
export function redactContacts(contacts: AudienceContacts): AudienceContacts {
  const blot = (text: string | null): string | null => (text === null ? null : MASKED_CONTACT);
  return {
    ...contacts,
    people: contacts.people.map((card) => ({
      ...card,
      phone: blot(card.phone),
      email: blot(card.email),
      sms: blot(card.sms),
      problem: null,
    })),
  };
}

/** A runbook and the folder that contains its file. */
export interface LocatedRunbook {
  runbook: Runbook;
  folder: string;
}

/** Returns one contact book per contacts file that the runbooks reference, sorted by system and path. */
export function createContactBooks(runbooks: readonly LocatedRunbook[], now: number): ContactBook[] {
  const users = new Map<string, LocatedRunbook[]>();
  for (const one of runbooks) {
    const paths = new Set(
      one.runbook.audiences.flatMap(({ people }) =>
        people === undefined ? [] : [resolveContactsReference(people, one.folder).path],
      ),
    );
    for (const path of paths) users.set(path, [...(users.get(path) ?? []), one]);
  }
  return [...users]
    .map(([path, of]) => bookOf(path, of, now))
    .sort(
      (a, b) => compareCodeUnits(a.system.toLowerCase(), b.system.toLowerCase()) || compareCodeUnits(a.path, b.path),
    );
}

function bookOf(path: string, users: readonly LocatedRunbook[], now: number): ContactBook {
  const days = Math.min(...users.map(({ runbook }) => maxVerificationDays(runbook)));
  const { contacts, problem } = readContacts(path);
  return {
    path,
    system: users[0]?.runbook.front.system ?? '',
    runbooks: users.map(({ runbook: { front } }) => ({ id: front.id, title: front.title })),
    max_age_days: days,
    problem,
    groups: groupsOf(contacts, path, users).map(({ id, audiences, people }) => ({
      id,
      audiences,
      people: people.map((person) => createContactCard(person, days, now)),
    })),
  };
}

type Group = Pick<ContactBook['groups'][number], 'id' | 'audiences'> & { people: Contact[] };

function groupsOf(contacts: Contacts, path: string, users: readonly LocatedRunbook[]): Group[] {
  return Object.entries(contacts).map(([id, people]) => {
    const asked = users.flatMap(({ runbook, folder }) =>
      runbook.audiences.filter((audience) => {
        const place = audience.people === undefined ? null : resolveContactsReference(audience.people, folder);
        return place?.path === path && (place.group === null || place.group === id);
      }),
    );
    const audiences = new Map(
      asked.map((audience) => {
        const row = {
          title: audience.title ?? audience.id,
          cadence: describeCadence(audience),
          channels: audience.channels.map((channel) =>
            typeof channel === 'string'
              ? { kind: channel, address: null }
              : { kind: channel.kind, address: channel.address ?? null },
          ),
        };
        return [JSON.stringify(row), row];
      }),
    );
    return { id, audiences: [...audiences.values()], people };
  });
}
