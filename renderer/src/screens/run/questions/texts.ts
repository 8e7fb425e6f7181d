/** UI strings for step prompts. */
import type { ReactNode } from 'react';
import type { StepView } from '../../../../../electron/contract/run.ts';
import { formatUtcTime } from '../../../../../electron/contract/wording.ts';
import { rich } from '../../../rich.ts';

export const APPROVALS = {
  needed: (quorum: number, roles: string, notSelf: boolean) =>
    `Needs ${quorum === 1 ? 'one approval' : `${quorum} approvals by different people`}. Role: ${roles}.${notSelf ? ' The operator cannot approve it.' : ''}`,
  given: ({ role, verdict, at, unattended, reason }: StepView['approvals'][number]) =>
    `${role}, ${verdict} at ${formatUtcTime(at)} UTC${unattended ? ', unattended' : ''}${reason === undefined ? '' : `: ${reason}`}`,
};

/** Sign-off, decision, manual and notification steps. */
export const QUESTION = {
  confirmThat: (statement: string) => `Confirm when true: ${statement}`,
  needReason: 'Enter how you know.',
  reason: 'How do you know?',
  decide: (label: string) => `Decide: ${label}`,
  chooseOption: 'Choose an option.',
  chooseEvidence: { title: 'Evidence of this step', kinds: [] },
  note: (isRequired: boolean) => (isRequired ? 'Note (required)' : 'Note (optional)'),
  addEvidence: (isPhoto: boolean) => `Add a ${isPhoto ? 'photo' : 'file'}…`,
  notify: (title: string) => `Notify: ${title}`,
  noAnswer: (channel: string) => `Record: no answer by ${channel}`,
  preview: (question: string) => `Question in this step: ${question}`,
  needTicks: (open: number, count: number) => `Tick the remaining ${open} of ${count}.`,
  enterNote: 'Enter a note.',
  needEvidence: (evidence: string) => `Add a ${evidence}.`,
};

export const SECRET = {
  startCeremony: 'Start the ceremony…',
  inEscrow: (key: ReactNode) => rich`This key is in escrow as ${key}. Its custodians can rebuild it together.`,
  notFound: (places: string) => `Not found in: ${places}.`,
  label: (noKey: boolean, secret: string) =>
    noKey ? `Secret ${secret}` : `Or enter the secret ${secret}, if somebody has all of it`,
  needSecret: 'Type or paste the secret.',
  tooShort: 'The secret is too short to be hidden in the output. It needs at least 6 bytes.',
};

export const HOST_KEY = {
  isNew: (host: string) => `The host key of ${host} is new`,
  hasChanged: (host: string) => `The host key of ${host} has changed`,
  now: (type: string) => `Fingerprint (${type}):`,
  before: 'It was:',
  compared: 'This is the fingerprint of that host',
  compareFirst: 'Compare the fingerprint first',
};
