/** UI strings for starting a rebuild. */
import { formatUtcDateTime, pluralize } from '../../../../../electron/contract/wording.ts';

export const SERVER = {
  pairTitle: 'Recover on a new server or on the original one',
  legend: 'Server',
  options: [
    { value: 'new', label: 'New server' },
    { value: 'original', label: 'Original server' },
  ] as const,
  inPlace: 'Restores only the data. The software and its config must still be intact.',
  address: 'SSH address of the new server',
  placeholder: 'root@new.example.com',
  invalid: 'Use USER@HOST or ssh://USER@HOST:PORT.',
  needAddress: 'Enter the SSH address of the new server.',
};

export const PREFLIGHT = {
  waiting: 'The server is checked when you leave the address field. The check changes nothing.',
  checking: 'Checking the server…',
  count: (passed: number, all: number) => `${passed} of ${all} pre-flight checks passed`,
  unreached: 'The server could not be checked',
  columns: { processor: 'Architecture', disk: 'Disk space', software: 'Runtime', ports: 'Ports' },
  outcomes: { pass: 'OK', warn: 'Warning', fail: 'Failed', unknown: 'Not checked' },
  findings: 'Findings',
  acceptKey: 'Accept host key',
  needName: 'Select the operator first. The name is recorded with the key.',
};

export const SNAPSHOT = {
  title: 'Snapshot',
  finding: 'Selecting the snapshot…',
  field: 'Snapshot to rebuild from',
  taken: (at: string) => `Images, config and keys of ${formatUtcDateTime(at)}`,
  automatic: (at: string) => `${formatUtcDateTime(at)} (belongs to the restore point)`,
  none: 'None belongs to the restore point',
  option: (at: string, isAccepted: boolean) => `${formatUtcDateTime(at)}${isAccepted ? ' (last accepted)' : ''}`,
  unchanged: 'No changes since the last accepted snapshot.',
  neverAccepted: 'No snapshot of this system has been accepted. A live recovery asks you to review this one.',
  changed: (count: number) => `${pluralize(count, 'change', 'changes')} since the last accepted snapshot:`,
  more: (count: number) => `Show ${count} more`,
};
