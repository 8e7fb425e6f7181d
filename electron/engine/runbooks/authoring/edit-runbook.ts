/** A runbook's text while a person works on it. */
import type { CheckedText } from '../../../contract/authoring.ts';
import { EngineError } from '../../../contract/errors.ts';
import { lintRunbook } from '../format/lint.ts';
import { parseOutline } from '../format/outline.ts';
import { parseRunbook } from '../format/parse.ts';

export function checkRunbookText(text: string, path: string | null, at: Date): CheckedText {
  const [bytes, file] = [Buffer.from(text), path ?? 'unsaved.runbook.md'];
  const { id, findings } = lintRunbook(bytes, file, { at });
  return { id, findings, runbook: parseRunbook(bytes, file).runbook };
}

/** @returns the text without the mark `unreviewed` of one step, and that step as it is written */
export function markReviewed(text: string, step: string): { text: string; section: string } {
  const { lines, sections } = parseOutline(text);
  for (const { fences, line, endLine } of sections)
    for (const fence of fences) {
      if (fence.info !== 'yaml step' || /^id: *["']?([\w-]+)/mu.exec(fence.text)?.[1] !== step) continue;
      const mark = fence.text.split('\n').findIndex((one) => one.startsWith('unreviewed:'));
      if (mark >= 0)
        return {
          text: lines.filter((_, at) => at !== fence.contentLine - 1 + mark).join('\n'),
          section: lines.slice(line - 1, endLine).join('\n'),
        };
    }
  throw new EngineError('not-found', `The mark of the step ${step} was not found in this file.`, {
    hint: 'Delete "unreviewed: true" in your editor.',
  });
}
