/** Makes drafts of the editor, and saves and reopens them without a data folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Draft, Item, StepItem } from '../../electron/contract/editor/draft.ts';
import { proposeStep } from '../../electron/contract/editor/propose-step.ts';
import { planSaving, type SavingPlan } from '../../electron/engine/features/editor/plan-saving.ts';
import { writePlannedFiles, reviewPlan } from '../../electron/engine/features/editor/save-draft.ts';
import { readSavedFile } from '../../electron/engine/features/editor/saved-file.ts';

const AUTHOR = { owner: 'kim', now: new Date('2026-10-01') };

export const newDraft = (items: readonly Item[], more: Partial<Draft> = {}): Draft => ({
  file: null,
  document: 'plan.md',
  facts: { title: 'Ledger', rto: '3h', rpo: null, every: null, attachTo: null },
  front: '',
  items: [...items],
  contacts: [],
  harmless: [],
  ...more,
});

export const stepOf = (title: string, form: Partial<StepItem> = {}): StepItem => ({
  ...proposeStep(title, [], title),
  ...form,
});

export function openSaved(path: string): Draft {
  const { front, facts, items, sha256 } = readSavedFile(path);
  return newDraft(items, { file: { path, sha256 }, document: null, facts, front });
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'draft-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export function planIn(folder: string, draft: Draft): SavingPlan {
  const into = ({ runbook }: { runbook: string }): string => join(folder, `${runbook}.runbook.md`);
  return planSaving(draft, { author: AUTHOR, taken: [], isReviewed: true, into });
}

export function saveIn(folder: string, draft: Draft) {
  const plan = planIn(folder, draft);
  const review = reviewPlan(plan, AUTHOR.now);
  writePlannedFiles(plan);
  const { path = '', text = '' } = plan.runbooks[0] ?? {};
  const errors = review.problems.filter(({ severity }) => severity === 'error').map(({ message }) => message);
  return { ...review, plan, path, text, errors };
}
