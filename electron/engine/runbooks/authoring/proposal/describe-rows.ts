/** Says beside each row of the document what it has become. */
import type { ImportRow } from '../../../../contract/plan-import.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { mayChangeAnything } from '../../format/drafts/imported-steps.ts';
import type { DraftedRunbook } from './draft-runbook.ts';
import type { DraftStep } from './draft-steps.ts';
import { findBackupLocation } from './facts.ts';
import type { DecidedRow } from './rows.ts';

const OF_ROLE: Readonly<Partial<Record<DecidedRow['role'], string>>> = {
  scenario: 'A runbook of its own',
  reference: 'Nothing in its section becomes a step',
  prerequisites: 'Each item is a prerequisite',
  output: 'Shown as text, and never run',
  elsewhere: 'The commands after it are manual steps',
};

function describeStep({ fields, asks, approver, byHand, simulated, title }: DraftStep): string[] {
  if (approver !== undefined) return [`By the role ${approver}`];
  if (asks !== undefined) return [`Asks for ${title.replace(/^Enter /u, '')} at this step`];
  if (fields === null) return byHand === undefined ? [] : [`Manual step: ${byHand}`];
  return [
    simulated === undefined ? 'Runs in a rehearsal' : `Simulated in a rehearsal: ${simulated}`,
    ...(fields.on === undefined ? [] : [`Runs on ${fields.on}`]),
    ...(mayChangeAnything(fields) ? ['You confirm it before it runs'] : []),
  ];
}

function describeRole({ role, plain }: DecidedRow, steps: readonly DraftStep[]): string[] {
  if (role === 'prerequisite')
    return [
      findBackupLocation(plain) === undefined ? 'You confirm it every 90 days' : 'The nightly run tests this backup',
    ];
  if (role === 'command' && steps.length === 0) return ['Applies to the later commands'];
  const commands = steps.filter(({ command }) => command !== null).length;
  return [OF_ROLE[role] ?? [], commands > 1 ? pluralize(commands, 'step', 'steps') : []].flat();
}

export function describeRow(row: DecidedRow, scenario: number | null, runbook: DraftedRunbook | undefined): ImportRow {
  const steps = runbook?.steps.filter(({ rows }) => rows.some(({ id }) => id === row.id)) ?? [];
  const offered = steps.flatMap((step) => runbook?.offered.get(step) ?? []);
  const isLeftToPerson =
    row.role === 'command' && !row.isChosen && steps.length > 0 && steps.every(({ fields }) => fields === null);
  return {
    id: row.id,
    line: row.piece.line,
    kind: row.kind,
    text: row.plain,
    role: isLeftToPerson ? 'manual' : row.role,
    scenario,
    details: [...new Set([...describeRole(row, steps), ...steps.flatMap(describeStep)])],
    question: row.question,
    values: [...new Set(offered.flatMap(({ values }) => values))],
    words: [...new Set(offered.flatMap(({ words }) => words))],
  };
}
