import { describe, expect, it } from 'vitest';
import type { ActionItem } from '../../../../electron/contract/after-action.ts';
import {
  needsReasonWithoutRetest,
  toActionItemDraft,
  actionItemProblems,
  EMPTY_ACTION_ITEM_DRAFT,
  changedFields,
  missingInDraft,
} from '../../../../renderer/src/screens/action-items/action-item-draft.ts';
import { actionItemLabel, formatDueDate } from '../../../../renderer/src/screens/action-items/texts.ts';
import { TEXTS } from '../../../support/texts.ts';

const FINDING: ActionItem = {
  id: 'late',
  runbook: 'wiki',
  run: 'r1',
  source: 'raised',
  title: 'The key came late',
  description: null,
  severity: 'high',
  root_cause: null,
  action: 'Keep a register',
  owner: 'Priya Raman',
  due: '2026-10-01',
  status: 'open',
  retest_drill: null,
  retest_run: null,
  raised_by: 'Ruth Adeyemi',
  raised_at: '2026-09-20T12:00:00.000Z',
  closed: false,
  overdue_days: 0,
  history: [],
};
const said = { by: 'Ruth Adeyemi', reason: 'done' };

describe('the finding form', () => {
  it('returns only changed fields, and null for an emptied one', () => {
    const draft = toActionItemDraft(FINDING);
    expect(changedFields(draft, FINDING)).toEqual({});
    expect(changedFields({ ...draft, owner: ' ', due: '2026-12-01 ', status: 'in-work' }, FINDING)).toEqual({
      owner: null,
      due: '2026-12-01',
      status: 'in-work',
    });
  });

  it('names the missing field', () => {
    const draft = { ...toActionItemDraft(FINDING), ...said };
    expect(missingInDraft(EMPTY_ACTION_ITEM_DRAFT, null)).toBe('Enter a title.');
    expect(missingInDraft({ ...EMPTY_ACTION_ITEM_DRAFT, title: 'x' }, null)).toBe('Enter your name.');
    expect(missingInDraft({ ...EMPTY_ACTION_ITEM_DRAFT, title: 'x', by: 'Ruth' }, null)).toBeUndefined();
    expect(missingInDraft(draft, FINDING)).toBe('No changes to save.');
    expect(missingInDraft({ ...draft, owner: 'Jonas', reason: ' ' }, FINDING)).toBe('Enter a reason for the change.');
    expect(missingInDraft({ ...draft, due: 'soon' }, FINDING)).toBe('Fix the highlighted field.');
    expect(actionItemProblems({ ...draft, due: '2026-02-30' }).due).toBe(TEXTS.dateForm);
  });

  it('requires a retest for high severity, even if the same edit lowers the severity', () => {
    const closing = { ...toActionItemDraft(FINDING), ...said, status: 'done' };
    expect(missingInDraft(closing, FINDING)).toBe(TEXTS.retestMissing);
    expect(needsReasonWithoutRetest({ ...closing, severity: 'low' }, FINDING)).toBe(true);
    expect(missingInDraft({ ...closing, retest_run: 'r2' }, FINDING)).toBeUndefined();
    expect(missingInDraft({ ...closing, without_retest: 'given up' }, FINDING)).toBeUndefined();
    expect(needsReasonWithoutRetest({ ...closing, severity: 'low' }, { ...FINDING, severity: 'low' })).toBe(false);
  });
});

describe('a finding on the page', () => {
  const now = Date.parse('2026-10-13T12:00:00Z');
  it('shows how long it is overdue', () => {
    expect(formatDueDate({ ...FINDING, overdue_days: 12 }, now)).toBe('1 Oct, 12 days overdue');
    expect(formatDueDate(FINDING, now)).toBe('1 Oct');
    expect(formatDueDate({ ...FINDING, due: null }, now)).toBe('no date');
  });
  it.each([
    ['open', 0, 'grey'],
    ['open', 3, 'red'],
    ['in-work', 0, 'blue'],
    ['in-work', 3, 'red'],
    ['done', 0, 'green'],
    ['accepted', 0, 'amber'],
  ] as const)('is %s, %i days late: %s', (status, overdue_days, tone) => {
    expect(actionItemLabel({ status, overdue_days }).tone).toBe(tone);
  });
});
