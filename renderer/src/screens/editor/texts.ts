/** UI strings for creating and editing runbooks. */
import { pluralize } from '../../../../electron/contract/wording.ts';

export const NEW = {
  title: 'New runbook',
  detail: 'Answer five questions. You can edit the runbook at any time.',
  example: (text: string) => `For example: ${text}`,
  missing: 'Answer all five questions',
};

export const EDITOR = {
  title: 'Edit a runbook',
  imported: (format: string) => `Import this ${format}`,
  opening: 'Opening…',
  back: 'All runbooks',
  text: 'Text of the runbook',
  page: 'The runbook as it is read',
  problems: 'Errors and warnings',
  noProblems: 'No errors, no warnings.',
  problem: (isError: boolean, line: number) => `${isError ? 'Error' : 'Warning'} in line ${line}:`,
  outdated: 'The text has errors. Correct them to update this page.',
  state: (path: string, isSaved: boolean) => `${isSaved ? 'Saved' : 'Not saved'}: ${path}`,
  notSavedImport: (path: string) => `Imported from ${path}. Save asks for a new file name.`,
  save: 'Save',
  discard: 'Discard changes',
  saveAs: 'Save as…',
  saveAndSign: 'Save and sign…',
  correct: 'Correct the errors first',
  chooseFile: (id: string | null) => ({ title: 'Save the runbook', name: `${id ?? 'new'}.runbook.md`, kinds: [] }),
  toReview: (steps: number) =>
    `${pluralize(steps, 'step', 'steps')} to review. Nothing runs until you have accepted each one, with the button under it.`,
  secrets: 'Passwords or keys were left out. The notes from the import say where.',
  accept: (number: number) => `Accept step ${number}`,
  change: (number: number) => `Edit step ${number}`,
  folder: 'Folder',
  input: 'Input',
  secret: (name: string) => `the secret ${name}`,
  asked: 'asked at the start',
};
