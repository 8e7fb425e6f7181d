/** Imports a text, and plans its runbook without writing it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { Draft } from '../../electron/contract/editor/draft.ts';
import { isStep } from '../../electron/contract/editor/edits.ts';
import { planSaving } from '../../electron/engine/features/editor/plan-saving.ts';
import { reviewPlan } from '../../electron/engine/features/editor/save-draft.ts';
import { importDocument } from '../../electron/engine/runbooks/authoring/import/import-document.ts';
import type { ImportedDocument } from '../../electron/engine/runbooks/authoring/import/read-source.ts';

export const sh = (code: string, meta = ''): string => `\n\`\`\`sh ${meta}\n${code}\n\`\`\`\n`;

export function documentFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'documents-'));
  return {
    write(name: string, content: string | Buffer): string {
      writeFileSync(join(folder, name), content);
      return join(folder, name);
    },
    remove: () => rmSync(folder, { recursive: true }),
  };
}

/** Fails the test if the draft cannot be saved as it is. */
export async function importPlan(document: ImportedDocument) {
  const { draft, notes, format } = await importDocument(document);
  Draft.parse(draft);
  const author = { owner: 'kim', now: new Date() };
  const plan = planSaving(draft, { author, taken: [], isReviewed: true, into: () => '/nowhere/plan.runbook.md' });
  const saved = plan.runbooks[0]?.text ?? '';
  const steps = draft.items.filter(isStep);
  const errors = reviewPlan(plan, author.now).problems.filter(({ severity }) => severity === 'error');
  if (steps.length > 0) expect(errors, saved).toEqual([]);
  const front: Record<string, Record<string, unknown>> = parse(draft.front) ?? {};
  return {
    ...draft,
    notes,
    format,
    front,
    saved,
    steps,
    secrets: plan.secrets,
    titles: steps.map(({ title }) => title),
    commands: steps.filter(({ kind }) => kind === 'command').map(({ command }) => command),
  };
}
