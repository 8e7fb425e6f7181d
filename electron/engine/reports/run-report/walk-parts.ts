/** The summary and the step table of an attended rehearsal. They are written for a reader who was not there. */
import type { Report, WalkedReportStep } from '../../../contract/report.ts';
import { describeOperator } from '../../../contract/run/operator.ts';
import { WALK_LABELS } from '../../../contract/run/walk.ts';
import { sum } from '../../../contract/sum.ts';
import { systemName, formatDuration, pluralize } from '../../../contract/wording.ts';
import {
  formatReportDateTime,
  pairs,
  type ReportBlock,
  type ReportCell,
  type ReportPart,
  statusMark,
  type StatusMark,
} from '../../base/document/block.ts';

type Walk = NonNullable<Report['walk']>;
type Result = WalkedReportStep['result'];

export const WALK_MARKS: Readonly<Record<Result, StatusMark>> = {
  done: statusMark('good', WALK_LABELS.done, '☑'),
  talked: statusMark('sim', WALK_LABELS.talked),
  failed: statusMark('bad', WALK_LABELS.failed),
  ran: statusMark('good', 'Ran in the rehearsal'),
  error: statusMark('bad', 'Failed'),
  'not-run': statusMark('quiet', 'Not run', '–'),
};

const GROUPS: readonly (readonly [Result, string])[] = [
  ['failed', 'Could not be done'],
  ['error', 'Failed'],
  ['not-run', 'Not run'],
  ['talked', 'Only talked through'],
  ['done', 'Only confirmed by a person'],
  ['ran', 'Run by Blackstart, in the form for a rehearsal'],
];

/** The step table has the others. */
const MAX_NAMED_STEPS = 5;

const nameOf = ({ number, title }: WalkedReportStep): string => `${number}. ${title}`;
const formatTime = (seconds: number | null): string => (seconds === null ? '–' : formatDuration(seconds));

function describeGroup(steps: readonly WalkedReportStep[], all: number): string {
  const rest = steps.length - MAX_NAMED_STEPS;
  const names = steps.slice(0, MAX_NAMED_STEPS).map(nameOf).join('; ');
  return `${steps.length} of ${pluralize(all, 'step', 'steps')}: ${names}${rest > 0 ? `; and ${rest} more` : ''}`;
}

function describeTime({ activation, results: { rto, coverage } }: Report): string {
  if (rto.achieved_s === null) return 'not measured';
  const { planned_s: planned = 0, unplanned_steps: unplanned = 0 } = coverage?.walk ?? {};
  const isSetBack = Date.parse(activation.declared_at ?? '') - Date.parse(activation.outage_at ?? '') > 5000;
  const since = isSetBack
    ? ` since the assumed incident start, ${formatReportDateTime(activation.outage_at)}`
    : ' in this rehearsal';
  const sentences = [`${formatDuration(rto.achieved_s - planned)} measured${since}`];
  if (planned > 0) sentences.push(`, plus ${formatDuration(planned)} planned for the steps that were not done`);
  if (unplanned > 0)
    sentences.push(
      `. A real recovery takes longer: ${pluralize(unplanned, 'step that was not done has', 'steps that were not done have')} no planned time`,
    );
  return `${sentences.join('')}.`;
}

/** A rehearsal form may take far less time than the live command, so the reader needs the plan's total too. */
function describePlanned({ steps }: Walk): string {
  const times = steps.flatMap(({ planned_s }) => planned_s ?? []);
  if (times.length === 0) return 'not stated in the plan';
  return `${formatDuration(sum(times))} for ${times.length} of ${pluralize(steps.length, 'step', 'steps')}`;
}

function describeLast({ last }: Walk): string {
  if (last === null) return 'none';
  const time = last.recovery_s === null ? 'not measured' : formatDuration(last.recovery_s);
  return `${last.at.slice(0, 10)}, recovery time ${time}`;
}

function listFacts(report: Report, walk: Walk): [string, ReportCell][] {
  const { identity, people, results, data, approval } = report;
  const names = people.map((person) => describeOperator(person));
  const owners = [...new Set(walk.steps.flatMap(({ owner }) => owner ?? []))];
  const facts: [string, ReportCell][] = [
    ['System', systemName(identity.system)],
    ['Rehearsed by', names.length === 0 ? null : [...new Set(names)].join(', ')],
  ];
  if (owners.length > 0) facts.push(['Step owners', owners.join(', ')]);
  facts.push(['Recovery time', describeTime(report)], ['Planned time', describePlanned(walk)]);
  if (results.rpo.stated_by !== undefined) {
    const time = formatReportDateTime(data.newest_row);
    facts.push(['Data restored as of', `${time}, stated by ${results.rpo.stated_by}, not measured`]);
  }
  facts.push(['Last rehearsal', describeLast(walk)]);
  if (approval.next_due !== null) facts.push(['Next exercise due', approval.next_due.slice(0, 10)]);
  return facts;
}

function notesTable({ steps }: Walk): ReportBlock {
  const rows = steps.flatMap((step) => (step.note === null ? [] : [[nameOf(step), step.note]]));
  return { kind: 'table', head: ['Step', 'Note'], rows, none: 'None.' };
}

function actionItemsTable({ findings }: Report): ReportBlock {
  const rows = findings.map(({ title, owner, due, status }) => [title, owner ?? '–', due ?? '–', status]);
  return { kind: 'table', head: ['Action item', 'Owner', 'Due', 'Status'], rows, none: 'None.' };
}

/** Returns the sections of the first page. */
export function walkSummaryParts(report: Report): ReportPart[] {
  const { walk } = report;
  if (walk === undefined) return [];
  const groups = GROUPS.flatMap(([result, label]): [string, ReportCell][] => {
    const steps = walk.steps.filter((step) => step.result === result);
    return steps.length === 0 ? [] : [[label, describeGroup(steps, walk.steps.length)]];
  });
  return [
    { id: 'walk-facts', title: 'Summary', blocks: [pairs(listFacts(report, walk))] },
    { id: 'walk-groups', title: 'What was rehearsed', blocks: [pairs(groups)] },
    { id: 'walk-notes', title: 'Notes', blocks: [notesTable(walk)] },
    { id: 'walk-items', title: 'Action items', blocks: [actionItemsTable(report)] },
  ];
}

function timeCell({ result, measured_s: measured, planned_s: planned }: WalkedReportStep): ReportCell {
  if (result === 'talked' || result === 'failed') return planned === null ? '–' : 'plan counted';
  const isLate = measured !== null && planned !== null && measured > planned;
  return isLate ? statusMark('care', formatDuration(measured)) : formatTime(measured);
}

function lastCell({ last }: WalkedReportStep): ReportCell {
  if (last === null) return '–';
  return last.result === 'done' || last.result === 'ran' ? formatTime(last.measured_s) : WALK_MARKS[last.result];
}

export function walkStepParts({ walk }: Report): ReportPart[] {
  if (walk === undefined) return [];
  const rows = walk.steps.map((step) => [
    step.number,
    step.option === null ? step.title : `${step.title} (${step.option})`,
    step.owner ?? '–',
    WALK_MARKS[step.result],
    timeCell(step),
    formatTime(step.planned_s),
    lastCell(step),
  ]);
  const head = ['', 'Step', 'Owner', 'Answer', 'Time', 'Planned', 'Last rehearsal'];
  const legend =
    '“Done” is a person’s statement, which Blackstart has not verified. “!” marks a step that took longer than planned.';
  const blocks: ReportBlock[] = [
    { kind: 'table', head, rows, none: 'None.' },
    { kind: 'text', quiet: true, text: legend },
  ];
  return [{ id: 'walk-steps', title: 'Steps', blocks }];
}
