/** UI strings for importing a plan and editing a runbook. */
import type { StepKind } from '../../../../electron/contract/editor/draft.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';

export const IMPORT = {
  title: 'Import your plan',
  detail: 'Turn your recovery plan into a checklist that you can rehearse. Nothing in it is run.',
  choose: 'Select a file…',
  chooseFile: { title: 'Select a plan, script or job to import', kinds: [] },
  drop: 'You can also drop it here: a Word file, Markdown, plain text, a wiki or HTML page, or a script.',
  label: 'Or paste its text',
  next: 'Open in the editor',
  missing: 'Paste the text first',
  empty: 'Start with an empty page',
};

export const EDITOR = {
  title: 'Edit runbook',
  loading: 'Reading the document…',
  undo: 'Undo',
  redo: 'Redo',
  item: 'passage or step',
  open: 'Edit the selection, or leave a field',
  leaveField: 'Leave a field',
  toDocument: 'Go to the document',
  toChecklist: 'Go to the checklist',
  runbooks: 'Runbook',
  runbook: (number: number, total: number, title: string) => `Runbook ${number} of ${total}: ${title}`,
  timeFormat: 'Enter a time such as 15 min, 2 h or 3 days.',
};

export const FACTS = {
  title: 'Title',
  rto: { short: 'RTO', label: 'RTO (recovery time objective)' },
  rpo: { short: 'RPO', label: 'RPO (recovery point objective)' },
  notStated: 'not stated',
  interval: { short: 'rehearsed', label: 'Rehearsal interval' },
  byDefault: (value: string) => `${value} (default)`,
  noInterval: 'on no schedule',
  system: { short: 'for', label: 'Attach to a system' },
  newSystem: 'a new system',
};

export const DOCUMENT = {
  title: 'Your document',
  hint: 'Click a passage to make it a step',
  empty: 'This page is empty. Add a step or some text.',
  front: 'Front matter',
  block: (word: string) => `YAML: ${word}`,
  source: 'Text',
  finish: 'Esc finishes editing.',
  runbook: 'Runbook',
  notes: (count: number) => pluralize(count, 'import note', 'import notes'),
  line: (line: number) => `Line ${line}: `,
};

export const CHECKLIST = {
  title: 'Checklist',
  hint: 'Drag to move. Shift-click to select several',
  several: (count: number) => `${count} selected: type, owner, time and host apply to all`,
  empty: 'No steps yet. Click a passage on the left, or point at a heading and click “All steps”.',
  newStep: 'New step',
  shared: 'In every runbook',
  restores: 'Restores service',
  irreversible: 'Irreversible',
  severity: { error: 'Error', warning: 'Warning' },
};

export const ACTIONS = {
  makeStep: { label: 'Make a step', help: 'Make the passage or heading a step' },
  makeText: { label: 'Make text', help: 'Make the step, or the heading’s whole section, text' },
  sectionText: { label: 'All text', help: 'Make the whole section text' },
  sectionSteps: { label: 'All steps', help: 'Make the heading’s whole section steps' },
  runbook: { label: 'Own runbook', help: 'Make the heading’s section a runbook of its own, or undo that' },
  runbooks: {
    label: 'One runbook each',
    help: 'Make a runbook of this section, and of each one beside it that has steps',
  },
  noRunbook: { label: 'Not a runbook' },
  editText: { label: 'Edit', help: 'Edit the text' },
  addText: { label: 'Add text', help: 'Add text below' },
  addStep: { label: 'Add step', help: 'Add a step below' },
  split: { label: 'Split', help: 'Split the step' },
  join: { label: 'Join with previous', help: 'Join the step with the previous one' },
  up: { label: 'Move up', help: 'Move the step up' },
  down: { label: 'Move down', help: 'Move the step down' },
  restores: { label: 'Service is restored after this step', help: 'Mark the step that restores the service' },
  remove: { label: 'Remove', help: 'Remove the step or text' },
};

export const KINDS: Readonly<Record<StepKind, string>> = {
  manual: 'Manual step',
  command: 'Command',
  approval: 'Approval',
  notification: 'Notification',
  decision: 'Decision',
  'health-check': 'Health check',
  restore: 'Restore',
  other: 'YAML',
};

export const STEP_FORM = {
  title: 'Title',
  kind: 'Type',
  setKind: (kind: string) => `Set the type: ${kind.toLowerCase()}`,
  owner: (kind: StepKind) => (kind === 'approval' ? 'Approver' : 'Owner'),
  planned: 'Planned time',
  audience: 'Audience',
  yaml: 'YAML',
  yamlHint: 'This type of step has no form.',
  answers: 'Answers',
  answer: (number: number) => `Answer ${number}`,
  goto: (number: number) => `Step after answer ${number}`,
  nextStep: 'Next step',
  missingStep: 'A removed step',
  addAnswer: 'Add answer',
  removeAnswer: (number: number) => `Remove answer ${number}`,
  backup: 'Backup',
  chooseBackup: 'Select a tested backup',
  noBackups: 'No backup has passed a restore test on this laptop. Test one under Systems first.',
  target: { folder: 'Target folder', database: 'Target database' },
};

export const COMMAND = {
  host: 'Runs on',
  laptop: 'This laptop',
  live: 'Live command',
  liveHint: 'Select any text to make it a <blank>, asked for at this step.',
  checkHint: 'Leave it empty, and a person confirms the check.',
  rehearsal: 'In a rehearsal',
  talkedThrough: { hint: 'Leave it empty, and the step is only talked through.', offer: 'Copy the live command' },
  runsLive: { hint: 'Leave it empty, and a rehearsal runs the live command.', offer: 'Only talk it through' },
  runsHere: 'A rehearsal runs exactly this, on this laptop.',
  sameAsLive: 'This is still the live command, so a rehearsal confines it to the sandbox. Point it at a test system.',
  blankName: 'Name of the blank',
  makeBlank: 'Make it a blank',
  secretBlank: (label: string) => `<${label}> is a secret: hide it, and never store it`,
  irreversible: 'Irreversible: the operator must type the step’s ID',
  readOnly: 'This command is known to be read-only.',
  notReadOnly: 'This command is not known to be read-only, so a live recovery waits for one click.',
  checking: 'Checking the command…',
};

export const SECRETS = {
  title: 'Suspected secrets',
  removed: 'Suspected secret, removed on saving',
  kept: 'Kept as written',
  keep: 'Not a secret',
  remove: 'Remove it',
};

export const SAVING = {
  counts: (steps: number, passages: number) =>
    `${pluralize(steps, 'step', 'steps')}. ${pluralize(passages, 'passage is', 'passages are')} only text.`,
  nothingRan: 'Nothing has run. Saving signs the runbook, and you can edit it again.',
  show: 'Show',
  close: 'Close',
  save: 'Save',
  saveAndRehearse: 'Save and rehearse',
};

export const LEAVING = {
  title: 'Discard your changes?',
  detail: 'This runbook has changes that are not saved.',
  discard: 'Discard changes',
  stay: 'Keep editing',
};
