/** UI strings for closing an incident. */
import type { OpenWork } from '../../../../electron/contract/closing.ts';
import { systemName } from '../../wording.ts';

export const CLOSING = {
  title: 'Close the outage',
  loading: 'Loading the outage.',
  detail: 'Your answers make the first page of the report.',
  closed: 'The outage is closed',
  works: (system: string) => `Does ${systemName(system)} work again?`,
  answers: [
    { value: 'yes', label: 'Yes' },
    { value: 'partly', label: 'Partly' },
    { value: 'no', label: 'No' },
  ] as const,
  note: 'How did you see that? (optional)',
  since: { label: 'Since when, in UTC? (optional)', placeholder: 'hh:mm' },
  what: 'What happened? (optional)',
  keep: 'What should the runbook keep for next time?',
  unfinished: 'A recovery has not ended. Why close the outage all the same?',
  passphrase: 'Your passphrase, to sign the report',
  closing: 'Closing the outage',
  submit: (signs: boolean) => (signs ? 'Sign and close the outage' : 'Close without a signature'),
  later: 'Not yet',
  report: 'Open the report',
  needAnswer: (system: string) => `Say whether ${systemName(system)} works.`,
  needTime: 'Write the time as 01:12.',
  page: 'The first page of the report',
};

export const OPEN_WORK = {
  title: 'What is still open?',
  what: (number: number) => `Open work ${number}`,
  owner: 'Who does it?',
  add: 'Add something',
  blank: (owner: string): OpenWork => ({ title: '', owner, due: null }),
};
