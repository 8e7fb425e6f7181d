/** UI strings for creating and editing runbooks. */
import { pluralize } from '../../../../electron/contract/wording.ts';

export const NEW = {
  cancel: 'Cancel',
  detail: 'Answer five questions to generate a runbook. You can edit it later.',
  example: (text: string) => `For example: ${text}`,
  missing: 'Answer all five questions',
};

export const EDITOR = {
  title: 'Edit runbook',
  opening: 'Opening…',
  close: 'Close editor',
  text: 'Runbook source',
  page: 'Runbook preview',
  problems: 'Errors and warnings',
  noProblems: 'No errors or warnings.',
  problem: (isError: boolean, line: number) => `${isError ? 'Error' : 'Warning'} on line ${line}:`,
  outdated: 'The runbook has errors. Fix them to update the preview.',
  state: (path: string, isSaved: boolean) => `${isSaved ? 'Saved' : 'Unsaved'}: ${path}`,
  save: 'Save',
  discard: 'Discard changes',
  saveAs: 'Save as…',
  saveAndSign: 'Save and sign…',
  correct: 'Fix the errors first',
  chooseFile: (id: string | null) => ({ title: 'Save runbook', name: `${id ?? 'new'}.runbook.md`, kinds: [] }),
  toReview: (steps: number) =>
    `${pluralize(steps, 'step', 'steps')} to review. The runbook cannot run until you accept them.`,
  accept: 'Accept all steps',
};
