/** Renders section 7: the execution log, followed by each step's commands and assertions. */
import type { Report, ReportLine, ReportStep } from '../../../contract/report.ts';
import { pluralize, formatBytes, formatDuration, formatUtcTime } from '../../../contract/wording.ts';
import {
  statusMark,
  formatSpan,
  formatReportTime,
  type ReportBlock,
  type ReportCell,
  type StatusMark,
  pairs,
} from '../../base/document/block.ts';
import { shownSteps } from './shown-steps.ts';
import { nameResult } from '../../../contract/results.ts';
import { WALK_MARKS } from './walk-parts.ts';

const SIGNATURE_LABELS = {
  valid: 'signature verified',
  simulated: 'simulated, not signed',
  'other-laptop': 'signature not verified on this laptop: the key is in the other laptop’s bundle',
};

const VERDICT: Readonly<Record<ReportStep['verdict'], StatusMark>> = {
  pass: statusMark('good', nameResult('passed')),
  fail: statusMark('bad', nameResult('failed')),
  'not executed': statusMark('care', 'not executed', '–'),
  simulated: statusMark('sim', 'simulated'),
  open: statusMark('quiet', '○ open'),
};

const LINE_STATE: Readonly<Record<ReportLine['state'], StatusMark>> = {
  done: statusMark('good', 'done'),
  'partly done': statusMark('care', 'deviations'),
  simulated: VERDICT.simulated,
  failed: VERDICT.fail,
  'not run': statusMark('care', 'not run', '–'),
  'not restored': statusMark('bad', 'not restored'),
  'not needed': statusMark('quiet', '– not needed'),
  open: VERDICT.open,
};

const OWN_COMMANDS: ReportBlock = {
  kind: 'text',
  text: 'The commands that Blackstart generated are in the evidence bundle.',
  quiet: true,
};

export function executionPart(report: Report): ReportBlock[] {
  const { execution, deviations, notes } = report;
  return [
    logTable(report),
    { kind: 'title', text: 'Deviations' },
    {
      kind: 'table',
      head: ['Time', 'Step', 'Deviation', 'Person and reason'],
      rows: deviations.map(({ at, step, what, who }) => [
        formatReportTime(at),
        step === '' ? '–' : step,
        what,
        who === '' ? '–' : who,
      ]),
      none: `None${describeNoDeviations(report)}`,
    },
    { kind: 'title', text: 'Steps not executed' },
    notExecuted(shownSteps(execution), report),
    { kind: 'title', text: 'Step details' },
    ...(execution.some(({ actions }) => actions !== undefined) ? [OWN_COMMANDS] : []),
    ...shownSteps(execution).filter(hasDetail).flatMap(stepDetail),
    { kind: 'title', text: 'Notes' },
    {
      kind: 'table',
      head: ['Time', 'Author', 'Note'],
      rows: notes.map(({ at, by, text }) => [formatReportTime(at), by, text]),
      none: 'None.',
    },
  ];
}

/** Builds the execution log table, which compares budgeted and measured times for each stage and its steps. */
function logTable({ execution, lines = [], walk }: Report): ReportBlock {
  const head = ['', 'Step', 'Result', 'Budget', 'Measured', 'Planned', 'Actual', 'Wait time', 'By', 'Deviation'];
  const shown = shownSteps(execution);
  const answers = new Map(walk?.steps.map(({ number, result }) => [number, WALK_MARKS[result]]));
  const cellsOf = (step: ReportStep) => stepCells(step, answers.get(step.number) ?? VERDICT[step.verdict]);
  const rows: ReportCell[][] = [];
  const groups: number[] = [];
  const beginGroup = (cells: readonly ReportCell[]): void => {
    groups.push(rows.length);
    rows.push(head.map((_, column) => cells[column] ?? ''));
  };
  for (const line of lines) {
    beginGroup(lineCells(line, walk !== undefined));
    rows.push(...shown.filter(({ id }) => line.steps.includes(id)).map(cellsOf));
  }
  const others = shown.filter(({ id }) => !lines.some(({ steps }) => steps.includes(id)));
  if (lines.length > 0 && others.length > 0) beginGroup(['', 'Notifications and cleanup']);
  return { kind: 'table', steps: true, head, none: 'No steps.', rows: [...rows, ...others.map(cellsOf)], groups };
}

export function lineCells(line: ReportLine, isAttended = false): ReportCell[] {
  return [
    `Stage ${line.number}`,
    line.title,
    isAttended && line.state === 'simulated' ? WALK_MARKS.talked : LINE_STATE[line.state],
    formatSpan(line.target_s) ?? 'none',
    measuredCell(line),
  ];
}

function stepCells(step: ReportStep, result: StatusMark): ReportCell[] {
  return [
    step.number,
    step.title,
    result,
    formatSpan(step.target_s) ?? 'none',
    measuredCell(step),
    step.planned_start === step.planned_end ? '–' : window(step.planned_start, step.planned_end),
    window(step.started_at, step.finished_at),
    step.human_s < 1 ? '–' : formatSpan(step.human_s),
    step.executor ?? '–',
    step.deviation ?? '–',
  ];
}

export function measuredCell({ measured_s: value, target_s: target }: ReportStep | ReportLine): ReportCell {
  if (value === null) return '–';
  return target !== null && value > target
    ? statusMark('bad', `${formatDuration(value)}, late`)
    : formatDuration(value);
}

function window(from: string | null, to: string | null): string {
  if (from === null) return '–';
  return to === null ? `${formatReportTime(from)} –` : `${formatReportTime(from)}\u00a0– ${formatReportTime(to)}`;
}

/**
 * Returns the text that follows "None" in an empty list of deviations. Simulating or replacing a step is no deviation,
 * because the runbook asks for it, but the reader must not conclude that the step ran.
 */
export function describeNoDeviations({ execution, not_proven = [], walk }: Report): string {
  if (walk !== undefined) return ' beside the answers in the table “Steps”.';
  const notRun = execution.filter(({ verdict }) => verdict === 'simulated' || verdict === 'open');
  const { size } = new Set([...notRun, ...not_proven].map(({ id }) => id));
  return size === 0
    ? '. All steps followed the runbook.'
    : `, but ${pluralize(size, 'step was', 'steps were')} simulated, replaced or not run.`;
}

function whyNotExecuted({ verdict, deviation }: ReportStep, isAttended: boolean): string | undefined {
  if (verdict === 'simulated') return isAttended ? 'Only talked through' : 'Simulated only';
  if (verdict === 'open') return 'Not finished';
  return verdict === 'not executed' ? (deviation ?? 'Not run') : undefined;
}

function notExecuted(shown: readonly ReportStep[], { not_executed, not_proven = [], walk }: Report): ReportBlock {
  const rows = shown.flatMap((step) => {
    const why = not_executed.find(({ id }) => id === step.id)?.why ?? whyNotExecuted(step, walk !== undefined);
    return why === undefined ? [] : [[step.title, why]];
  });
  const none =
    not_proven.length === 0
      ? 'None. All steps were executed.'
      : `None, but ${pluralize(not_proven.length, 'step is', 'steps are')} listed under “Not verified”.`;
  return { kind: 'table', head: ['Step', 'Reason'], rows, none };
}

/** A step that did not run only has details if it has assertion results or approvals. */
function hasDetail(step: ReportStep): boolean {
  return (
    ((step.commands.length > 0 || step.actions !== undefined) && step.verdict !== 'not executed') ||
    step.assertions.length > 0 ||
    step.approvers.length > 0
  );
}

function rowTable({ rows }: ReportStep): ReportBlock[] {
  if (rows === undefined) return [];
  const head = [...Object.keys(rows[0]?.values ?? {}), 'Command succeeded'];
  return [
    {
      kind: 'table',
      head,
      rows: rows.map(({ values, done }) => [...Object.values(values), done ? 'yes' : 'no']),
      none: 'No rows.',
    },
  ];
}

/** Blackstart writes the commands of a step with actions. Their scripts would fill many pages. */
function actionBlocks({ actions = [] }: ReportStep): ReportBlock[] {
  const text = actions.map(({ title, done }) => `${title}: ${done ? 'done' : 'not finished'}.`).join(' ');
  return text === '' ? [] : [{ kind: 'text', text, quiet: true }];
}

function stepDetail(step: ReportStep): ReportBlock[] {
  const facts: [string, ReportCell][] = [
    ...(step.place === undefined ? [] : [['Target', step.place] satisfies [string, ReportCell]]),
    [
      'Time',
      `automated ${formatDuration(step.tool_s)}, manual ${formatDuration(step.human_s)}, ${pluralize(step.attempts, 'attempt', 'attempts')}`,
    ],
    ...(step.exit_codes.length === 0 ? [] : [['Exit codes', step.exit_codes.join(' ')] satisfies [string, ReportCell]]),
    ...step.tools.map(({ program, version, sha256 }): [string, ReportCell] => [
      'Tool',
      `${program}, version ${version ?? 'not recorded'}${sha256 === null ? '' : `, SHA-256 ${sha256}`}`,
    ]),
    ...(step.output === null
      ? []
      : [['Output', `${formatBytes(step.output.size)}, SHA-256 ${step.output.sha256}`] satisfies [string, ReportCell]]),
    ...(step.said === undefined ? [] : [['Last output', step.said] satisfies [string, ReportCell]]),
    ...step.approvers.map((one): [string, ReportCell] => ['Approval', approvalCell(one)]),
  ];
  return [
    { kind: 'title', text: `${step.number} ${step.title}` },
    ...(step.commands.length === 0 ? [] : [{ kind: 'command' as const, stages: step.commands }]),
    ...rowTable(step),
    ...actionBlocks(step),
    pairs(facts),
    ...(step.assertions.length === 0
      ? []
      : [
          {
            kind: 'table' as const,
            head: ['', 'Expected', 'Actual'],
            rows: step.assertions.map(({ ok, expected, actual }) => [
              ok ? statusMark('good', '') : statusMark('bad', ''),
              expected,
              actual,
            ]),
            none: '',
          },
        ]),
  ];
}

function approvalCell(approver: ReportStep['approvers'][number]): ReportCell {
  const { name, role, at, verdict, unattended, reason, signature } = approver;
  const who = `${name} (${role}) at ${formatUtcTime(at)}`;
  if (signature?.state === 'invalid') return statusMark('bad', `Invalid: no valid signature from ${who}`);
  const checked = signature === undefined ? '' : `, ${SIGNATURE_LABELS[signature.state]}`;
  return `${verdict} by ${who}${unattended ? ', unattended' : ''}${checked}${reason === undefined ? '' : `: “${reason}”`}`;
}
