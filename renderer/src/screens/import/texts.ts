/** UI strings for importing a team's own plan. */
import type { ImportProposal } from '../../../../electron/contract/plan-import.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';

export const PASTE = {
  title: 'Import a plan',
  detail: 'Paste your recovery plan, as plain text or Markdown. Nothing in it is run.',
  label: 'Text of the plan',
  next: 'Show proposal',
  missing: 'Paste the text first',
};

export const IMPORT = {
  crumb: 'Import',
  reading: 'Reading the document…',
  headline({ runbooks, rows }: ImportProposal): string {
    const open = rows.filter(({ question }) => question !== null).length;
    const size =
      runbooks.length > 1 ? `${runbooks.length} scenarios` : pluralize(runbooks[0]?.steps ?? 0, 'step', 'steps');
    return `Your plan has ${size}.${open === 0 ? '' : ` ${pluralize(open, 'item needs', 'items need')} a decision.`}`;
  },
  edit: 'Edit these…',
  tabs: 'Scenarios',
  tab: (title: string, steps: number) => `${title}, ${pluralize(steps, 'step', 'steps')}`,
  shared: 'In every scenario',
  openIn: (count: number) => `(${count} to decide)`,
  columns: ['Your document', 'Becomes', 'Details'],
  becomes: (row: number) => `Row ${row} becomes`,
  keep: 'Keep',
  keepRow: (row: number) => `Keep row ${row}`,
  inRehearsal: { before: 'In a rehearsal,', after: 'becomes' },
  otherValue: 'Point another value at a sandbox…',
  otherValueOf: (row: number) => `Other value of row ${row}`,
  kept: (lines: number) => (lines === 1 ? 'The line is kept' : `All ${lines} lines of text are kept`),
  keptHow: ', as steps or as text beside them.',
  nothingRan: (rehearsed: number) =>
    `Nothing has run. A rehearsal runs only the commands that you point at a sandbox: ${rehearsed} so far.`,
  cancel: 'Cancel',
  save: 'Save',
  saveAndRehearse: 'Save and rehearse',
  updating: 'The proposal is being updated',
};

export const FACTS = {
  title: 'Name, objectives and schedule',
  apply: 'Apply',
  name: 'Name of the system',
  rto: 'RTO (recovery time objective)',
  rpo: 'RPO (recovery point objective)',
  duration: 'Such as 4h or 15m',
  drill: 'Exercise',
  every: (interval: string) => `Every ${interval}`,
  system: 'Add the runbooks to',
  newSystem: 'A new system',
  invalid: 'Enter a name, and objectives such as 4h or 15m',
};
