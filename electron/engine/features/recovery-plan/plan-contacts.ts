/** Lists the people and channels that a system's runbooks notify. */
import type { ContactCard } from '../../../contract/comms.ts';
import { describeCadence } from '../../recovery/run/state/audiences.ts';
import type { Audience } from '../../../contract/runbook.ts';
import { readAudienceContacts, resolveContactsReference } from '../../recovery/comms/contact-cards.ts';
import type { FilledRunbook } from '../status/filled-runbook.ts';
import { readContacts } from '../../audit-log/people/read-contacts.ts';

export type PlannedPerson = Pick<ContactCard, 'name' | 'role' | 'organisation' | 'phone' | 'sms' | 'email'>;

export interface PlannedAudience {
  title: string;
  cadence: string;
  addresses: string[];
  people: PlannedPerson[];
  /** The runbook names a contact list, but it is empty or cannot be read. */
  lacksPeople: boolean;
  /** The faults of the contacts file. Absent otherwise, so that the digest of a printed plan stays the same. */
  fault?: string;
}

/** The path of a webhook is a secret, so only the host of a URL is kept. */
function listAddresses({ channels }: Audience, fill: FilledRunbook['fill']): string[] {
  return channels.flatMap((channel) => {
    const address = typeof channel === 'string' ? '' : fill(channel.address ?? '');
    if (typeof channel === 'string' || address === '' || address.includes('{{')) return [];
    return `${channel.kind}: ${address.replace(/\S+:\/\/\S+/gu, (url) => URL.parse(url)?.host ?? '')}`;
  });
}

function findFault({ people }: Audience, folder: string): Pick<PlannedAudience, 'fault'> {
  if (people === undefined) return {};
  const { problem } = readContacts(resolveContactsReference(people, folder).path);
  return problem === null ? {} : { fault: problem };
}

export function listPlannedAudiences(runbooks: readonly FilledRunbook[], now: number): PlannedAudience[] {
  const all = runbooks.flatMap(({ runbook, fill, pathOf }) =>
    runbook.audiences.map((audience): PlannedAudience => {
      const { people } = readAudienceContacts(runbook, pathOf('.'), audience, now);
      const title = fill(audience.title ?? audience.id);
      return {
        title: title.includes('{{') ? audience.id : title,
        cadence: describeCadence(audience),
        addresses: listAddresses(audience, fill),
        people: people.map(({ name, role, organisation, phone, sms, email }) => {
          return { name, role, organisation, phone, sms, email };
        }),
        lacksPeople: audience.people !== undefined && people.length === 0,
        ...findFault(audience, pathOf('.')),
      };
    }),
  );
  return [...new Map(all.map((audience) => [JSON.stringify(audience), audience])).values()];
}
