/** UI strings for closing an incident. */
import type { OpenWork } from '../../../../../electron/contract/closing.ts';
import { nameSystems, systemName } from '../../../wording.ts';

export const CLOSING = {
  title: 'Close incident',
  detail: 'Check the statuses, which come from the runs. Your answers appear on the first page of the report.',
  eachSystem: 'Set the status of a single system',
  works: (systems: readonly { system: string }[]) => `Status of ${nameSystems(systems)}`,
  answers: [
    { value: 'yes', label: 'Recovered' },
    { value: 'partly', label: 'Partly recovered' },
    { value: 'no', label: 'Not recovered' },
  ] as const,
  note: 'Verification method (optional)',
  since: { label: 'Recovered at, UTC (optional)', placeholder: 'hh:mm' },
  dataAsOf: { label: 'Data restored as of, UTC (optional)', placeholder: 'hh:mm' },
  what: 'Incident summary (optional)',
  keep: 'Changes to save to the runbook',
  unfinished: 'Reason for closing with an unfinished recovery',
  passphrase: 'Passphrase to sign the report',
  closing: 'Closing incident…',
  submit: (signs: boolean) => (signs ? 'Sign and close incident' : 'Close without signing'),
  needAnswer: (system: string) => `Select the status of ${systemName(system)}.`,
  needTime: 'Correct the time, or leave it empty.',
  columns: ['System', 'Downtime and RTO', 'Data loss and RPO'],
  page: 'First page of the report',
};

export const OPEN_WORK = {
  title: 'Open action items',
  what: (number: number) => `Action item ${number}`,
  owner: 'Owner',
  add: 'Add item',
  blank: (owner: string): OpenWork => ({ title: '', owner, due: null }),
};
