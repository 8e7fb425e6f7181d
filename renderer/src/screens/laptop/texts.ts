/** UI strings for the laptop status. The audit log strings are in `record/texts.ts`. */
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { StatusLabel } from '../../components/texts.ts';

export const LAPTOP = { condition: 'Laptop status' };

export const CONDITION_LABELS: Readonly<Record<HomeView['kit'][number]['state'], StatusLabel>> = {
  good: { shape: 'sensed', tone: 'green', word: 'OK' },
  due: { shape: 'stale', tone: 'amber', word: 'Needs attention' },
  bad: { shape: 'failed', tone: 'red', word: 'Failed' },
  unknown: { shape: 'unknown', tone: 'amber', word: 'Unknown' },
};
