/** The wording that the kit summary has both on screen and on paper. */
import type { KitRow, KitRowState } from './kit.ts';

export const KIT_SUMMARY = {
  title: 'Kit summary',
  contents: 'Kit contents',
  data: 'Restorable data',
  columns: ['Status', 'Item', 'Result', 'Checked', 'Valid until'],
} as const;

export const KIT_ROW_LABELS: Readonly<Record<KitRowState, string>> = {
  measured: 'verified',
  said: 'signed off manually',
  overridden: 'overridden',
  expired: 'expired',
  unknown: 'not verified',
  failed: 'failed',
};

/** The "Valid until" cell of a row. */
export function describeValidity({ state, good_until }: KitRow, now: number, toDay: (at: string) => string): string {
  if (state === 'failed') return KIT_ROW_LABELS.failed;
  if (good_until === null) return 'unknown';
  return Date.parse(good_until) <= now ? KIT_ROW_LABELS.expired : toDay(good_until);
}
