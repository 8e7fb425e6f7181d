/** UI strings for comparisons with production. */
import { describeTimes, type RowStatus } from '../../../../electron/contract/comparison-view.ts';
import { type ProductionComparison, RESULT_LABELS } from '../../../../electron/contract/production-comparison.ts';
import { formatAgo } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatDayTime } from '../../wording.ts';

export const ROW_LOOKS: Readonly<Record<RowStatus, StatusLabel>> = {
  'not-ready': { word: 'Not ready', shape: 'failed', tone: 'red' },
  'at-risk': { word: 'At risk', shape: 'needs', tone: 'amber' },
  accepted: { word: 'Accepted', shape: 'overridden', tone: 'grey' },
  'not-compared': { word: RESULT_LABELS['not-compared'], shape: 'unknown', tone: 'grey' },
  expected: { word: RESULT_LABELS.expected, shape: 'skipped', tone: 'grey' },
  fine: { word: 'OK', shape: 'sensed', tone: 'green' },
};

export const COMPARISON = {
  differences: 'Differences',
  item: 'Item',
  production: 'Production',
  result: 'Result',
  actions: 'Actions',
  inBackup: 'In the latest backup',
  selectBackup: 'Select backup…',
  viewLog: 'View log',
  review: 'Review differences',
  rehearseAgain: 'Rehearse again',
  close: 'Close',
  actionFor: (action: string, item: string): string => `${action} (${item})`,
  logTitle: 'Last log lines',
  logNote: 'Known secrets are masked.',
  times: (comparison: ProductionComparison, now: number): string =>
    describeTimes(comparison, { time: (at) => formatDayTime(at, now), when: (at) => formatAgo(at, now) }),
};
