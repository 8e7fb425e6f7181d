/** The limits of proposed checks as people type them. Pure. */
import { formatAmount, type ProposedCheck } from '../../../../electron/contract/proposed-check.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import { parseTypedDuration } from '../../../../electron/contract/typed-duration.ts';
import { formatCount } from './texts.ts';

export type CheckDraft = ProposedCheck & { typed: string };

export function draftCheck(check: ProposedCheck): CheckDraft {
  return { ...check, typed: check.unit === 'hour' ? formatAmount(check.limit, 'hour') : formatCount(check.limit) };
}

/** Null unless it is a whole number, or whole hours, above zero. */
export function parseLimit({ typed, unit }: Pick<CheckDraft, 'typed' | 'unit'>): number | null {
  const text = typed.trim().replaceAll(/(?<=\d)[,. '](?=\d{3}\b)/gu, '');
  const limit = unit === 'hour' ? durationSeconds(parseTypedDuration(text) ?? '0s') / 3600 : Number(text);
  return Number.isSafeInteger(limit) && limit > 0 ? limit : null;
}
