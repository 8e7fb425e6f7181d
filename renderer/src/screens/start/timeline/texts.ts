/** UI strings for the restore point timeline. */
import type { SystemOutlook } from '../../../../../electron/contract/incident-start.ts';
import { formatDataLoss } from '../../../../../electron/contract/wording.ts';
import { POINT_STATUS_LABELS, type PointStatus } from '../../../../../electron/contract/restore-timeline.ts';
import type { StatusLabel } from '../../../components/texts.ts';
import { formatHourMinute, systemName } from '../../../wording.ts';
import { formatPoint, formatWeekday } from '../texts.ts';

/** Each status has its own shape, so none depends on its colour. */
export const POINT_LOOKS: Readonly<Record<PointStatus, StatusLabel>> = {
  verified: { word: POINT_STATUS_LABELS.verified, shape: 'sensed', tone: 'green' },
  untested: { word: POINT_STATUS_LABELS.untested, shape: 'pending', tone: 'grey' },
  incomplete: { word: POINT_STATUS_LABELS.incomplete, shape: 'half', tone: 'red' },
  suspect: { word: POINT_STATUS_LABELS.suspect, shape: 'unknown', tone: 'amber' },
  tampered: { word: POINT_STATUS_LABELS.tampered, shape: 'needs', tone: 'amber' },
  failed: { word: POINT_STATUS_LABELS.failed, shape: 'failed', tone: 'red' },
};

export const TIMELINE = {
  title: 'Restore point',
  order: 'Recovery order',
  system: 'System',
  needs: ({ after, assumed_up }: Pick<SystemOutlook, 'after' | 'assumed_up'>) => {
    const names = [...after.map(systemName), ...assumed_up.map((name) => `${systemName(name)} (assumed up)`)];
    return names.length === 0 ? 'No dependencies' : `Needs ${names.join(', ')}`;
  },
  others: (count: number) => `${count} more systems`,
  fewer: 'Show fewer systems',
  earlier: 'Show earlier restore points',
  later: 'Show later restore points',
  describe: (at: string, status: PointStatus, isLastClean: boolean) =>
    `${formatPoint(at)}: ${POINT_STATUS_LABELS[status]}${isLastClean ? ', last clean' : ''}`,
  carried: (status: string) => `${status} (uses a backup from another time)`,
  lastClean: 'Last clean',
  selected: 'Selected',
  outage: 'Incident',
  lost: (seconds: number) => `${formatDataLoss(seconds)} lost`,
  selectComplete: 'Select the latest complete point',
  backToProposed: 'Reset to proposed',
};

export const TYPED_TIME = {
  open: 'Enter a time…',
  field: { label: 'Point in time, UTC', placeholder: '2026-04-25 14:30' },
  hint: (hasWal: boolean) =>
    `Selects the latest backups up to this time${hasWal ? ', and replays WAL archives to it' : ''}. For another time zone, add an offset such as +02:00.`,
  entered: (time: string) => `Last entered: ${time}`,
};

export const NOTES = {
  firstSign: (at: string) => `First detected ${formatWeekday(at)}, ${formatHourMinute(at)}`,
  basis: 'Based on a comparison with earlier backups. A clean result does not rule out malware.',
  selected: 'Selected restore point',
  more: (count: number) => `Show ${count} more`,
  test: 'Test this restore point',
  failed: 'Failed tests',
  testing: (name: string) => `Testing ${name}… You can start without waiting for the result.`,
  stop: 'Stop the test',
};
