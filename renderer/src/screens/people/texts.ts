/** UI strings for the People screen. */
import type { ContactBook } from '../../../../electron/contract/comms.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';
import { formatShortDay } from '../../wording.ts';

export const PEOPLE = {
  title: 'People',
  introduction:
    'Each person has a passphrase. This laptop checks it without a network, and uses it to sign what the person approves.',
  enrolled: (count: number) =>
    count === 0
      ? 'Nobody is enrolled yet'
      : `${count} ${count === 1 ? 'person is' : 'people are'} enrolled on this laptop`,
  enrolPerson: 'Enrol a person…',
  aboutEndorsing: '“Confirm identity” is needed only for an approver who is enrolled after an outage began.',
  endorsed: (name: string) => `The identity of ${name} is confirmed. The record shows by whom.`,
  columns: ['Name', 'Roles', 'State', 'Since', 'Public key', { hidden: 'Actions' }],
  period: (day: string, revokedAt: string | null, now: number) =>
    `${day}${revokedAt === null ? '' : `, until ${formatShortDay(revokedAt, now)}`}`,
  endorseNamed: (name: string) => `Confirm identity of ${name}`,
  endorse: 'Confirm identity…',
  revokeNamed: (name: string) => `Revoke ${name}`,
  revoke: 'Revoke…',
};

export const ENROLLED = { word: 'Enrolled', shape: 'confirmed', tone: 'green' } as const;
export const REVOKED = { word: 'Revoked', shape: 'out', tone: 'grey' } as const;

export const CONTACTS = {
  contacts: 'Contacts',
  contactsOfRunbooks: 'Contacts of the runbooks',
  status: (outdated: number) =>
    outdated === 0
      ? 'All contacts were verified recently.'
      : `${pluralize(outdated, 'contact needs', 'contacts need')} a test call or mail. Then write its date after “verified:” in the contacts file named below.`,
  printCallTree: 'Print the call tree…',
  file: (path: string, count: number, maxAgeDays: number) =>
    `${path}, for ${pluralize(count, 'runbook', 'runbooks')}; verify contacts every ${maxAgeDays} days`,
  rules: (rules: readonly string[]) => `${rules.length > 1 ? 'depends on the runbook: ' : ''}${rules.join('; ')}`,
  audience: ({ cadence, channels }: ContactBook['groups'][number]['audiences'][number]) =>
    `notify ${cadence}, by ${channels.map(({ kind }) => kind).join(', else ')}`,
  unused: 'not used by a runbook',
  empty: 'There are no contacts in this group.',
  phone: (withSms: boolean) => (withSms ? 'Phone, SMS' : 'Phone'),
  sms: 'SMS',
  mail: 'Mail',
};

export const ENROL = {
  title: 'Enrol a person',
  name: 'Name',
  roles: 'Roles decide who may approve steps and sign reports',
  role: (role: string, systems: readonly string[]) =>
    systems.length === 0 ? role : `${role} (${systems.length > 2 ? `${systems.length} systems` : systems.join(', ')})`,
  otherRoles: 'Other roles, for runbooks that you add later',
  unused: (roles: readonly string[]) => `No runbook on this laptop uses “${roles.join('”, “')}”. Check the spelling.`,
  passphrase: 'Passphrase to approve and sign with, typed by the person',
  invalidRole: (role: string) => `“${role}” is not a valid role. Use a-z, 0-9 and “-”, and start with a letter.`,
  enterName: 'Enter the name.',
  enterRole: 'Choose a role.',
  typePassphraseTwice: 'Type the passphrase twice.',
  submit: (name: string) => (name === '' ? 'Enrol' : `Enrol ${name}`),
};

/** The "Confirm identity" dialog. */
export const ENDORSE = {
  title: (name: string) => `Confirm the identity of ${name}`,
  introduction:
    'A person who was enrolled after an outage began cannot approve in that recovery. To allow it, somebody who was enrolled before the outage confirms who they are, with their own passphrase.',
  whoEndorses: 'Who confirms it',
  chooseWhoEndorses: 'Choose who confirms it.',
};

export const REVOKE = {
  title: (name: string) => `Revoke ${name}`,
  consequence:
    'This person can no longer run or approve recoveries on this laptop. Their earlier signatures stay valid.',
  confirm: (name: string) => `Type the name to confirm: ${name}`,
  needName: 'Type the name to confirm.',
};
