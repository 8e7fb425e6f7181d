/** Proposes the import of a text, and parses its runbooks. */
import { expect } from 'vitest';
import { type ImportChoices, type ImportedDocument, NO_CHOICES } from '../../electron/contract/plan-import.ts';
import { openDocument } from '../../electron/engine/features/import-plan/import-plan.ts';
import { checkRunbookText } from '../../electron/engine/runbooks/authoring/save-runbook.ts';

export const sh = (code: string, meta = ''): string => `\n\`\`\`sh ${meta}\n${code}\n\`\`\`\n`;

export async function importPlan(document: ImportedDocument, choices: Partial<ImportChoices> = {}, isReviewed = true) {
  const propose = await openDocument(document);
  const plan = propose(
    { ...NO_CHOICES, ...choices },
    { isReviewed, withPlaces: false, hasSystemFile: false, taken: [] },
  );
  const parsed = plan.runbooks
    .filter(({ steps }) => steps.length > 0)
    .map(({ text }) => {
      const { runbook, findings } = checkRunbookText(text, null, new Date());
      expect(
        findings.filter(({ severity, message }) => severity === 'error' && !message.includes('contacts.yaml')),
        text,
      ).toEqual([]);
      return runbook;
    });
  const [runbook] = parsed;
  return {
    ...plan,
    ...plan.proposal,
    drafts: plan.runbooks,
    parsed,
    runbook,
    blocks: runbook?.steps.map(({ block }) => block) ?? [],
  };
}
