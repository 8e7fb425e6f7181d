/**
 * Builds the annex sections that cover the whole incident: all recovery attempts and any actions outside the runbook.
 */
import type { Attempt } from '../../../contract/outage-summary.ts';
import type { Report } from '../../../contract/report.ts';
import { formatBytes, toSentence } from '../../../contract/wording.ts';
import {
  formatReportDateTime,
  formatReportTime,
  pairs,
  type ReportBlock,
  type ReportPart,
  statusMark,
} from '../../base/document/block.ts';

export function outageParts({ outage, identity }: Report): ReportPart[] {
  if (outage === undefined) return [];
  const { attempts } = outage;
  const rows = attempts.map(({ run, title, state, begun_at, finished_at, operators, aborted }, index) => [
    index + 1,
    title,
    formatReportDateTime(begun_at),
    formatReportTime(finished_at),
    aborted === null ? state : `aborted: ${aborted}`,
    operators.join(', '),
    run === identity.run ? `${run} (see parts 1 to 14)` : run,
  ]);
  const table: ReportBlock = {
    kind: 'table',
    head: ['', 'Runbook', 'Started', 'Ended', 'Result', 'Operator', 'Run'],
    rows,
    none: '',
  };
  const unplanned = attempts.flatMap((attempt, index) =>
    unplannedBlocks(attempt, attempts.length > 1 ? `, attempt ${index + 1}` : ''),
  );
  return [
    { id: 'attempts', title: 'Recovery attempts', blocks: [table] },
    ...(unplanned.length === 0 ? [] : [{ id: 'unplanned', title: 'Actions outside the runbook', blocks: unplanned }]),
  ];
}

function unplannedBlocks({ changed_values: changes, commands }: Attempt, where: string): ReportBlock[] {
  const changed: ReportBlock = {
    kind: 'table',
    head: ['Time', 'Parameter', 'Old value', 'New value', 'Person and reason'],
    rows: changes.map(({ at, name, was, now, by, reason }) => [
      formatReportTime(at),
      name,
      was || '–',
      now || '–',
      `${by}: “${reason}”`,
    ]),
    none: '',
  };
  return [
    ...(changes.length === 0 ? [] : [{ kind: 'title', text: `Changed parameters${where}` } as const, changed]),
    ...commands.flatMap((command) => commandBlocks(command, where)),
  ];
}

function commandBlocks(command: Attempt['commands'][number], where: string): ReportBlock[] {
  const { number, text, target, by, at, end, kept, open_approvals: open } = command;
  const isTerminal = command.terminal === true;
  const endedWell = isTerminal
    ? 'closed; session activity was not assessed'
    : statusMark('good', 'completed without error');
  const result =
    end === null
      ? statusMark('care', 'unknown: Blackstart was stopped', '?')
      : end.problem === null
        ? endedWell
        : toSentence(end.problem);
  return [
    { kind: 'title', text: `Ad-hoc ${isTerminal ? 'terminal' : 'command'} ${number}${where}` },
    ...(isTerminal ? [] : [{ kind: 'code', text, label: 'Command' } as const]),
    pairs([
      ['Run by', `${by}, at ${formatReportTime(at)} UTC`],
      ['Target', target.title],
      ...(isTerminal ? [['Keystrokes', 'not recorded'] as const] : []),
      ...(open.length === 0
        ? []
        : [['Approval', statusMark('bad', `ran while approval of ${open.join(', ')} was pending`)] as const]),
      ['Result', result],
      [
        'Output',
        end === null
          ? null
          : `${formatBytes(end.output_bytes)}, SHA-256 ${end.output_sha256}; ${kept === null ? 'not stored' : 'stored in the audit log'}`,
      ],
    ]),
  ];
}
