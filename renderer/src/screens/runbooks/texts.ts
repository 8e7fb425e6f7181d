/** UI strings for the Runbooks tab and for a single runbook. */
import type { AddedRunbooks } from '../../../../electron/contract/added-runbooks.ts';
import type { KitChanges } from '../../../../electron/contract/kit.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import type { Approval } from '../../../../electron/contract/step.ts';
import { formatBytes, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';

export const durationText = (written: string): string => formatDuration(durationSeconds(written));

export const RUNBOOKS = {
  draft: 'Draft',
  title: 'Runbooks',
  builtIn: 'Built-in',
  add: 'Add a runbook',
  addOrFix: (broken: number): string =>
    broken === 0 ? RUNBOOKS.add : `${pluralize(broken, 'runbook', 'runbooks')} failed to load`,
  addDetail: 'An added runbook is listed under the system that it names.',
  drop: 'You can also drop a runbook, wiki page or script here.',
  columns: ['Runbook', { numeric: 'Steps' }, 'Signature', { hidden: 'Actions' }],
  run: 'Rehearse…',
  create: 'New runbook…',
  edit: 'Edit',
  addFile: 'Add file…',
  importPlan: 'Import your plan…',
  addFolder: 'Add folder…',
  chooseFile: { title: 'Select a runbook, or a plan, script or job to import', kinds: [] },
  chooseFolder: { title: 'Select a runbook folder', kinds: [], folder: true },
};

export const TEMPLATES = {
  title: 'Templates',
  columns: ['Name', 'Runbook', { hidden: 'Actions' }],
  use: 'Use template…',
  named: (name: string) => `Use template ${name}`,
  chooseFolder: { title: 'Select a folder for the runbook and its system file', kinds: [], folder: true },
};

export const ADDED = {
  how: ({ linked, from, by }: AddedRunbooks, day: string) =>
    `${linked ? 'Linked to' : 'Copied from'} ${from} by ${by}, ${day}`,
  update: 'Update…',
  sign: 'Review and sign…',
  remove: 'Remove…',
  named: (action: string, name: string) => `${action.replace('…', '')} ${name}`,
};

export const ADD = {
  words: {
    add: { title: 'Add runbook', signed: 'Add and sign', unsigned: 'Add without signing' },
    update: { title: 'Update and sign runbook', signed: 'Update and sign', unsigned: 'Update without signing' },
    sign: { title: 'Review and sign runbook', signed: 'Sign runbook', unsigned: 'Save without signing' },
  },
  checking: 'Checking…',
  editHere: 'Open in editor',
  checkAgain: 'Check again',
  correct: (errors: number) =>
    `Fix ${pluralize(errors, 'error', 'errors')} in the editor, or in a text editor. The file is checked again when you return to this window.`,
  onlyCopy: 'The original was not found. Showing the copy on this laptop.',
  changes: ({ added, changed, removed }: KitChanges) =>
    Object.entries({ Changed: changed, New: added, Removed: removed })
      .flatMap(([word, paths]) => (paths.length === 0 ? [] : `${word}: ${paths.join(', ')}.`))
      .join(' ') || 'No runbooks or scripts have changed since they were added.',
  files: (count: number, bytes: number) => `${pluralize(count, 'file', 'files')}, ${formatBytes(bytes)}`,
  fileSize: (size: number, isData: boolean) => `${formatBytes(size)}${isData ? ', backup data, not signed' : ''}`,
  onlyNamed:
    'Only files referenced by the runbook are included. If its scripts need other files, add the entire folder.',
  how: 'Storage',
  copy: (hasData: boolean) => ({
    label: 'Copy to this laptop',
    detail: `Works without the original.${hasData ? ' Backups added to the original folder later are not copied.' : ''}`,
  }),
  link: {
    label: 'Link to the original',
    detail: 'Changes apply immediately. The original must be available during an incident.',
  },
  sign: 'I have reviewed this runbook and trust its commands. Sign it with the device key.',
  unsigned: 'Without a trusted signature, a live recovery requires a reason.',
  needTrust: 'Confirm your review to sign.',
};

export const REMOVE = {
  title: (name: string) => `Remove ${name}`,
  consequence: ({ linked, runbooks }: AddedRunbooks) =>
    `This removes ${pluralize(runbooks.length, 'runbook', 'runbooks')} from this laptop${linked ? '' : ' and deletes all copied files'}. The original files and past run reports are kept. To also delete a system’s snapshots and secrets, remove it on its Settings tab instead.`,
  submit: 'Remove',
};

export const LINTER = {
  errors: (count: number) => (count === 0 ? 'No errors' : pluralize(count, 'error', 'errors')),
  warnings: (count: number) => (count === 0 ? 'No warnings' : pluralize(count, 'warning', 'warnings')),
  result: (errors: number, warnings: number) =>
    `Linter: ${pluralize(errors, 'error', 'errors')}, ${pluralize(warnings, 'warning', 'warnings')}`,
};

export const RUNBOOK = {
  draft: 'This runbook is a draft. You can rehearse it now. Add the RTO, RPO and people, then remove “draft: true”.',
  noSteps: 'text only, no steps',
  parts: 'View or run a single part',
  whole: 'Open full runbook',
  steps: 'Steps',
  line: (number: number, total: number) => `stage ${number} of ${total}`,
  budget: (written: string) => `planned time ${durationText(written)}`,
};

/** The summary at the top of a runbook. */
export const SUMMARY = {
  title: 'Summary',
  when: 'When to use',
  declaredBy: (roles: readonly string[]) => `Disaster declared by: ${roles.join(' or ')}.`,
  targets: (rto: string | undefined, rpo: string | undefined) =>
    [
      rto && `RTO (recovery time objective): ${durationText(rto)}.`,
      rpo && `RPO (recovery point objective): ${durationText(rpo)}.`,
    ].join(' '),
  needs: 'Requirements',
  nothingNeeded: 'None listed.',
  people: 'People',
  programs: 'Tools',
  secrets: 'Secrets',
  values: 'Parameters',
  material: 'Required checks',
  more: (count: number) => `and ${count} more under “Checks”`,
  lines: 'Stages',
  columns: ['Stage', 'Description', 'Steps', { numeric: 'Planned' }],
  noReturn: 'irreversible',
  calls: (titles: readonly string[]) => `Also runs: ${titles.join('; ')}.`,
  missingCall: (id: string) => `This summary is incomplete: the called runbook ${id} was not found.`,
  approves: 'Approvers',
  nobody: 'No steps require approval.',
  inSteps: (numbers: readonly number[]) => `${numbers.length === 1 ? 'step' : 'steps'} ${numbers.join(', ')}`,
};

export function approvalText({ quorum, by, not_self }: Approval): string {
  return `${quorum === 1 ? by.join(' or ') : `${quorum} of ${by.join(', ')}`}${not_self ? ', excluding the operator' : ''}`;
}

/** The details panel next to a runbook. */
export const FACTS = {
  about: 'About this runbook',
  targets: 'Objectives',
  noTargets: 'not set',
  checkSeverity: { blocker: 'required', warning: 'warning only' },
  recommended: ' (recommended)',
  severity: 'Severity',
  owner: 'Owner',
  reviewed: 'Reviewed',
  version: 'Version',
  digest: (sha256: string) => `sha256:${sha256.replace(/^sha256:/u, '').slice(0, 12)}`,
  otherTargets: (name: string) => `Other objectives (${name})`,
  steps: 'Steps',
  stepCount: (count: number, seconds: number) => `${count}, planned time ${formatDuration(seconds)}`,
  noReturn: 'Points of no return',
  drills: 'Exercises',
  checks: 'Checks',
  symptoms: 'Troubleshooting',
  values: 'Parameters',
  noDefault: (type: string, isAtStep: boolean) => `${type}, ${isAtStep ? 'entered at its step' : 'no default'}`,
  injects: 'Exercise injects',
  expected: (action: string) => `Expected: ${action}`,
  gaps: 'Known issues',
  sources: 'Sources',
};

export const STEP = {
  noReturn: 'This step cannot be undone.',
  forEach: (rows: number) =>
    `Run and verify once per row, in order (${pluralize(rows, 'row', 'rows')}). Stop at the first failure.`,
  task: 'Task',
  where: 'Target',
  byHand: 'Without Blackstart',
  input: 'Input',
  who: 'Role',
  approval: 'Approval',
  doneWhen: 'Success criteria',
  onlyWhen: 'Condition',
  alarm: 'Alert',
  silence: (written: string) => `no output for ${durationText(written)}`,
  timeLimit: 'Timeout',
  needsUp: 'Required services',
  whileDown: 'Fallback if down',
  ifItFails: 'On failure',
  wayBack: 'Undo',
  inRehearsal: 'In a rehearsal',
  rehearsal: { simulate: 'simulated', skip: 'skipped', run: 'runs unchanged', replaced: 'runs a different command' },
  verifiedBy: 'Verification',
  checks: (what: string) => `Checks: ${what}`,
  answers: (url: string, status: string) => `${url} returns ${status}`,
  opens: (secret: string) => `the secret ${secret} decrypts a test sample`,
  evidence: (kind: string) => `a ${kind} is stored as evidence`,
  approvalBy: (approval: Approval) => `Approval by ${approvalText(approval)}`,
  obtain: (secret: string) => `Obtain the secret ${secret}`,
  notify: (audience: string) => `Notify ${audience}`,
  calls: (id: string) => `Runs the runbook ${id}`,
  waits: (written: string | undefined) =>
    `Waits ${written === undefined ? 'until the check passes' : durationText(written)}`,
};
