/** UI strings for step prompts. */
import type { ReactNode } from 'react';
import type { StepView } from '../../../../../electron/contract/run.ts';
import { formatUtcTime } from '../../../../../electron/contract/wording.ts';
import { rich } from '../../../rich.ts';

export const APPROVALS = {
  needed: (quorum: number, roles: string, notSelf: boolean) =>
    `Requires ${quorum === 1 ? 'one approval' : `${quorum} approvals from different people`}. Role: ${roles}.${notSelf ? ' The operator cannot approve.' : ''}`,
  given: ({ role, verdict, at, unattended, reason }: StepView['approvals'][number]) =>
    `${role}, ${verdict} at ${formatUtcTime(at)} UTC${unattended ? ', unattended' : ''}${reason === undefined ? '' : `: ${reason}`}`,
};

/** Sign-off, decision, manual and notification steps. */
export const QUESTION = {
  confirmThat: (statement: string) => `Confirm: ${statement}`,
  needReason: 'Describe the evidence.',
  reason: 'Evidence',
  decide: (label: string) => `Decide: ${label}`,
  chooseOption: 'Select an option.',
  chooseEvidence: { title: 'Select evidence for this step', kinds: [] },
  value: 'Value',
  note: (isRequired: boolean) => (isRequired ? 'Note (required)' : 'Note (optional)'),
  addEvidence: (isPhoto: boolean) => `Add ${isPhoto ? 'photo' : 'file'}…`,
  notify: (title: string) => `Notify: ${title}`,
  noAnswer: (channel: string) => `Record no answer by ${channel}`,
  preview: (question: string) => `Decision: ${question}`,
  needTicks: (open: number, count: number) => `Check all items to continue (${open} of ${count} left).`,
  reviewCommand: 'Review it before you run it.',
  enterValue: 'Enter the value.',
  enterNote: 'Enter a note.',
  needEvidence: (evidence: string) => `Add a ${evidence}.`,
};

export const SECRET = {
  startCeremony: 'Start key ceremony…',
  inEscrow: (key: ReactNode) =>
    rich`This key is in escrow as ${key}. Its custodians can reconstruct it from their shares.`,
  notFound: (places: string) => `Not found in: ${places}.`,
  label: (noKey: boolean, secret: string) => (noKey ? `Secret ${secret}` : `Or enter the complete secret ${secret}`),
  inLockedFile: 'This secret is stored in the encrypted credential file, which is locked.',
  unlock: 'Unlock…',
  needSecret: 'Type or paste the secret.',
  tooShort: 'The secret must be at least 6 bytes long to be masked in output.',
};

export const HOST_KEY = {
  isNew: (host: string) => `Unknown host key for ${host}`,
  hasChanged: (host: string) => `The host key for ${host} has changed`,
  now: (type: string) => `Fingerprint (${type}):`,
  before: 'Previous fingerprint:',
  compared: 'I have verified this fingerprint',
  compareFirst: 'Verify the fingerprint first',
};
