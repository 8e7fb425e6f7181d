/** UI strings for people and contacts. */
import type { ContactBook } from '../../../../electron/contract/comms.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';
import { formatShortDay } from '../../wording.ts';

export const PEOPLE = {
  title: 'People',
  enrolled: (count: number) =>
    `${count === 0 ? 'Nobody is' : pluralize(count, 'person is', 'people are')} registered. A registered person can start a live recovery and sign reports. A second one is only needed for approvals and witnesses.`,
  enrolPerson: 'Add person…',
  aboutEndorsing: '“Confirm identity” is only required for approvers who were registered after an incident started.',
  endorsed: (name: string) => `Identity of ${name} confirmed. The audit log records who confirmed it.`,
  columns: ['Name', 'Roles', 'Status', 'Since', 'Public key', { hidden: 'Actions' }],
  period: (day: string, revokedAt: string | null, now: number) =>
    `${day}${revokedAt === null ? '' : `, until ${formatShortDay(revokedAt, now)}`}`,
  endorseNamed: (name: string) => `Confirm identity of ${name}`,
  endorse: 'Confirm identity…',
  revokeNamed: (name: string) => `Revoke ${name}`,
  revoke: 'Revoke…',
};

export const ENROLLED = { word: 'Registered', shape: 'confirmed', tone: 'green' } as const;
export const REVOKED = { word: 'Revoked', shape: 'out', tone: 'grey' } as const;

export const CONTACTS = {
  contacts: 'Contacts',
  contactsOfRunbooks: 'Runbook contacts',
  status: (outdated: number) =>
    outdated === 0
      ? 'All contacts were entered or verified recently.'
      : `${pluralize(outdated, 'contact needs', 'contacts need')} a test call or email. Afterwards, update the “verified:” date in the contacts file shown below.`,
  printCallTree: 'Print call tree…',
  file: (path: string, count: number, maxAgeDays: number) =>
    `${path}, used by ${pluralize(count, 'runbook', 'runbooks')}; verify contacts every ${maxAgeDays} days`,
  rules: (rules: readonly string[]) => `${rules.length > 1 ? 'varies by runbook: ' : ''}${rules.join('; ')}`,
  audience: ({ cadence, channels }: ContactBook['groups'][number]['audiences'][number]) =>
    `notify ${cadence}, by ${channels.map(({ kind }) => kind).join(', then ')}`,
  unused: 'not used by any runbook',
  empty: 'No contacts in this group.',
  phone: (withSms: boolean) => (withSms ? 'Phone, SMS' : 'Phone'),
  sms: 'SMS',
  mail: 'Email',
};

export const ENROL = {
  title: 'Add a person',
  name: 'Name',
  roles: 'Roles (control who can approve steps and sign reports)',
  role: (role: string, systems: readonly string[]) =>
    systems.length === 0 ? role : `${role} (${systems.length > 2 ? `${systems.length} systems` : systems.join(', ')})`,
  otherRoles: 'Additional roles, for future runbooks',
  unused: (roles: readonly string[]) => `No runbook on this laptop uses “${roles.join('”, “')}”. Check the spelling.`,
  passphrase: 'Passphrase for approvals and signatures (entered by this person)',
  invalidRole: (role: string) => `Invalid role “${role}”. Use a-z, 0-9 and “-”, starting with a letter.`,
  ownedStore: (owner: string) =>
    `The credential file opens with the personal passphrase of ${owner}. To give it one that a team can share, run: blackstart credentials passphrase`,
  enterName: 'Enter a name.',
  enterRole: 'Select a role.',
  typePassphraseTwice: 'Enter the passphrase twice.',
  submit: (name: string) => (name === '' ? 'Add' : `Add ${name}`),
};

/** The "Confirm identity" dialog. */
export const ENDORSE = {
  title: (name: string) => `Confirm the identity of ${name}`,
  introduction:
    'A person registered after an incident started cannot approve steps in that recovery. To allow this, someone who was registered before the incident must confirm the person’s identity with their own passphrase.',
  whoEndorses: 'Confirmed by',
  chooseWhoEndorses: 'Select who is confirming.',
};

export const REVOKE = {
  title: (name: string) => `Revoke ${name}`,
  consequence:
    'This person will no longer be able to run or approve recoveries on this laptop. Their existing signatures remain valid.',
  confirm: (name: string) => `Type the name to confirm: ${name}`,
  needName: 'Type the name to confirm.',
};
