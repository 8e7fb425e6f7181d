/** UI strings for the Runbooks screen and for the on-screen and printed runbook. */
import type { AddedRunbooks } from '../../../../electron/contract/added-runbooks.ts';
import type { KitChanges } from '../../../../electron/contract/kit.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import type { Approval } from '../../../../electron/contract/step.ts';
import { formatBytes, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';

export const durationText = (written: string): string => formatDuration(durationSeconds(written));

export const RUNBOOKS = {
  draft: 'Draft',
  title: 'Runbooks',
  count: (own: number, examples: number) =>
    `${own === 0 ? 'No runbook of your own' : pluralize(own, 'runbook', 'runbooks')}${examples === 0 ? '' : `, ${pluralize(examples, 'example', 'examples')}`}`,
  cameWithBlackstart: 'Came with Blackstart',
  detail: (broken: number, hasUnsigned: boolean) =>
    `${broken === 0 ? '' : `${broken} cannot be read. `}Drop a runbook, a wiki page or a script here to add it.${hasUnsigned ? ' One that is not signed can run, but a live recovery asks for a reason.' : ''}`,
  own: 'Your runbooks',
  examples: 'Examples',
  columns: ['System', 'Severity', { numeric: 'Steps' }, 'Signature', { hidden: 'Actions' }],
  readiness: 'Readiness',
  readinessOf: (title: string) => `Readiness of ${title}`,
  run: 'Run…',
  runNamed: (title: string) => `Run ${title}`,
  runAny: 'Run a runbook…',
  create: 'New runbook…',
  edit: 'Edit',
  addFile: 'Add a runbook…',
  addFolder: 'Add a folder…',
  chooseFile: { title: 'Choose a runbook, or a page, script or job to import', kinds: [] },
  chooseFolder: { title: 'Choose a folder of runbooks', kinds: [], folder: true },
};

export const ADDED = {
  title: 'Files and folders that you added',
  columns: ['Added by you', 'How', 'Signature', { hidden: 'Actions' }],
  how: ({ linked, by }: AddedRunbooks, day: string) => `${linked ? 'Linked' : 'Copied'} by ${by}, ${day}`,
  unfold: 'Update or remove what you added',
  update: 'Update…',
  sign: 'Check and sign…',
  remove: 'Remove…',
  named: (action: string, name: string) => `${action.replace('…', '')} ${name}`,
};

export const ADD = {
  words: {
    add: { title: 'Add a runbook', signed: 'Add and sign', unsigned: 'Add without signing' },
    update: { title: 'Update and sign a runbook', signed: 'Update and sign', unsigned: 'Update without signing' },
    sign: { title: 'Check and sign a runbook', signed: 'Sign the runbook', unsigned: 'Save without signing' },
  },
  checking: 'Checking…',
  notRunbook:
    'This file is not a runbook yet. A page, a notebook, a shell script or a Rundeck job can be imported as a draft. Nothing runs, and the file stays as it is.',
  importFile: 'Import as a draft',
  editHere: 'Edit here',
  checkAgain: 'Check again',
  correct: (errors: number) =>
    `Correct ${pluralize(errors, 'error', 'errors')} in your editor and save. Blackstart checks again when you come back.`,
  onlyCopy: 'The original is not there. You see the copy on this laptop.',
  changes: ({ added, changed, removed }: KitChanges) =>
    Object.entries({ Changed: changed, New: added, Removed: removed })
      .flatMap(([word, paths]) => (paths.length === 0 ? [] : `${word}: ${paths.join(', ')}.`))
      .join(' ') || 'No runbook or script has changed since it was added.',
  files: (count: number, bytes: number) => `${pluralize(count, 'file', 'files')}, ${formatBytes(bytes)}`,
  fileSize: (size: number, isData: boolean) => `${formatBytes(size)}${isData ? ', backup data, not signed' : ''}`,
  onlyNamed: 'These are the files that the runbook names. If its scripts need more, add the whole folder.',
  how: 'How to keep it',
  copy: (hasData: boolean) => ({
    label: 'Copy to this laptop',
    detail: `Works without the original.${hasData ? ' Backups that arrive later in the original folder are not copied.' : ''}`,
  }),
  link: { label: 'Link to the original', detail: 'Changes show at once. The original must be there in an outage.' },
  sign: 'I have read it and trust its commands. Sign it with this laptop’s key.',
  unsigned: 'Without a trusted signature, a live run asks for a reason.',
  needTrust: 'Tick the box to sign.',
};

export const REMOVE = {
  title: (name: string) => `Remove ${name}`,
  consequence: ({ linked, runbooks }: AddedRunbooks) =>
    `This removes ${pluralize(runbooks.length, 'runbook', 'runbooks')} from this laptop${linked ? '' : ', and deletes every file that was copied here with it'}. The original files and the reports of past runs stay.`,
  submit: 'Remove',
};

export const LINTER = {
  title: 'Linter',
  checking: 'Checking…',
  errors: (count: number) => (count === 0 ? 'No errors' : pluralize(count, 'error', 'errors')),
  warnings: (count: number) => (count === 0 ? 'No warnings' : pluralize(count, 'warning', 'warnings')),
  result: (errors: number, warnings: number) =>
    errors + warnings === 0
      ? 'The linter finds nothing'
      : `${pluralize(errors, 'error', 'errors')}, ${pluralize(warnings, 'warning', 'warnings')}`,
  close: 'Close',
};

export const RUNBOOK = {
  draft: 'Draft. You can rehearse it now. Add targets and people, then remove “draft: true”.',
  title: 'Runbook',
  loading: 'Loading…',
  all: 'All runbooks',
  print: 'Print',
  parts: 'Read, print or run one part',
  whole: 'Open the whole runbook',
  lint: 'Check with linter',
  steps: 'Steps',
  line: (number: number, total: number) => `stage ${number} of ${total}`,
  budget: (written: string) => `planned time ${durationText(written)}`,
};

/** The summary at the top of a runbook. */
export const SUMMARY = {
  title: 'In short',
  when: 'When to use it',
  declaredBy: (roles: readonly string[]) => `Who declares the disaster: ${roles.join(' or ')}.`,
  targets: (rto: string | undefined, rpo: string | undefined) =>
    [rto && `Be back within ${durationText(rto)}.`, rpo && `Lose at most ${durationText(rpo)} of data.`].join(' '),
  needs: 'What you need',
  nothingNeeded: 'The runbook names nothing.',
  people: 'People',
  programs: 'Programs',
  secrets: 'Secrets',
  values: 'Values',
  material: 'Checks that must pass',
  more: (count: number) => `and ${count} more under “Checks”`,
  lines: 'What you do',
  columns: ['Stage', 'What', 'Steps', { numeric: 'Target' }],
  noReturn: 'cannot be undone',
  calls: (titles: readonly string[]) => `Also print: ${titles.join('; ')}.`,
  missingCall: (id: string) => `The called runbook ${id} is missing, so this summary is not complete.`,
  approves: 'Who approves',
  nobody: 'No step needs an approval.',
  inSteps: (numbers: readonly number[]) => `${numbers.length === 1 ? 'step' : 'steps'} ${numbers.join(', ')}`,
};

export function approvalText({ quorum, by, not_self }: Approval): string {
  return `${quorum === 1 ? by.join(' or ') : `${quorum} of ${by.join(', ')}`}${not_self ? ', not the operator' : ''}`;
}

/** The details panel next to a runbook. */
export const FACTS = {
  about: 'About this runbook',
  targets: 'Targets',
  noTargets: 'none set',
  checkSeverity: { blocker: 'must pass', warning: 'warning only' },
  recommended: ', as recommended',
  severity: 'Severity',
  owner: 'Owner',
  reviewed: 'Reviewed',
  version: 'Version',
  digest: (sha256: string) => `sha256:${sha256.replace(/^sha256:/u, '').slice(0, 12)}`,
  signature: 'Signature',
  aboutUnsigned: 'It can run; a live recovery asks for a reason. Sign your own runbooks under This laptop, Runbooks.',
  otherTargets: (name: string) => `Other targets (${name})`,
  steps: 'Steps',
  stepCount: (count: number, seconds: number) => `${count}, planned time ${formatDuration(seconds)}`,
  noReturn: 'Points of no return',
  drills: 'Drills',
  checks: 'Checks',
  symptoms: 'When something looks wrong',
  values: 'Values asked for',
  noDefault: (type: string) => `${type}, no default`,
  injects: 'Injects (surprises) for exercises',
  expected: (action: string) => `Expected: ${action}`,
  gaps: 'Known problems',
  sources: 'Written from',
};

export const STEP = {
  noReturn: 'This step cannot be undone.',
  forEach: (rows: number) =>
    `Run and check it once for each row, in order (${pluralize(rows, 'row', 'rows')}). Stop at the first that fails.`,
  task: 'Task',
  where: 'Where',
  byHand: 'Without Blackstart',
  input: 'Reads',
  who: 'Who',
  approval: 'Approval',
  doneWhen: 'Done when',
  onlyWhen: 'Only when',
  alarm: 'Alarm',
  silence: (written: string) => `no output for ${durationText(written)}`,
  timeLimit: 'Time limit',
  needsUp: 'Needs these services',
  whileDown: 'If they are down',
  ifItFails: 'If it fails',
  wayBack: 'To undo it',
  inRehearsal: 'In a rehearsal',
  rehearsal: { simulate: 'nothing runs', skip: 'skipped', run: 'runs as it is', replaced: 'another command runs' },
  provenBy: 'To prove it',
  checks: (what: string) => `Checks: ${what}`,
  answers: (url: string, status: string) => `${url} answers ${status}`,
  opens: (secret: string) => `the secret ${secret} decrypts a test sample`,
  evidence: (kind: string) => `a ${kind} is kept as evidence`,
  approvalBy: (approval: Approval) => `Approval by ${approvalText(approval)}`,
  obtain: (secret: string) => `Obtain the secret ${secret}`,
  notify: (audience: string) => `Notify ${audience}`,
  calls: (id: string) => `Runs the runbook ${id}`,
  waits: (written: string | undefined) =>
    `Waits ${written === undefined ? 'until the check passes' : durationText(written)}`,
};
