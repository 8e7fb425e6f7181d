/** Builds the full after-action report as sections and as Markdown. */
import { REPORT_FACT_FIELDS, REPORT_FACT_NAMES, type ReportFactName } from '../../../../contract/report-facts.ts';
import { capitalize } from '../../../../contract/wording.ts';
import {
  formatReportTime,
  pairs,
  withAttribution,
  type ReportBlock,
  type ReportCell,
  type ReportPart,
} from '../../../base/document/block.ts';
import { sheetMarkdown } from '../../../base/document/markdown.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { hotWash, messageBlocks } from '../parts.ts';
import { formatFact } from '../report-history.ts';
import { approvalPart, integrityPart } from '../trust-parts.ts';
import { courseBlocks, expectedActionBlocks } from './course.ts';
import {
  hasRunbook,
  afterActionTitle,
  attendanceOf,
  authorOf,
  countAttendance,
  describeOccasion,
  facilitatorOf,
  formatMinute,
  gapsOf,
  improvementsOf,
  notesOf,
  NOTHING_WAS_RUN,
  objectivesOf,
  verdictOf,
  type TabletopReport,
} from './tabletop-report.ts';

const RATING_SCALE =
  'Assigned by the facilitator. Met: performed without challenges (P) or with some challenges (S). Partly met: performed with major challenges (M). Not met: unable to be performed (U).';

export const NONE = {
  objectives: 'None defined.',
  decisions: 'None recorded.',
  attendance: 'No attendees recorded.',
  strengths: 'None recorded.',
  gaps: 'None recorded.',
  improvements: 'No action items recorded.',
};

export function afterActionMarkdown(report: TabletopReport): string {
  const title = afterActionTitle(report);
  const sub = `${NOTHING_WAS_RUN}. ${describeOccasion(report)}`;
  const parts = [...findingParts(report), ...courseParts(report), ...evidenceParts(report)];
  return sheetMarkdown({ title, sub, verdict: verdictOf(report), parts });
}

/** Returns the full versions of the sections summarised on page one. */
export function findingParts(report: TabletopReport): ReportPart[] {
  const objectives = objectivesOf(report).map(({ mark, text, reason }) => [mark, text, reason]);
  const decisions = notesOf(report, 'decision').map((note) => [formatMinute(note.h_ms), note.text, authorOf(note)]);
  const strengths = notesOf(report, 'strength').map(({ text }) => [text]);
  const gaps = gapsOf(report).map((text) => [text]);
  return [
    ...part('Scenario', [scenario(report)]),
    ...part('Attendance', attendance(report)),
    ...part('Objectives', [table(['Rating', 'Objective', 'Rationale'], objectives, NONE.objectives)]),
    ...part('Decisions', [table(['Elapsed', 'Decision', 'Decided by'], decisions, NONE.decisions)]),
    ...part('Strengths', [table(['What went well'], strengths, NONE.strengths)]),
    ...part('Gaps', [table(['What fell short'], gaps, describeNoGaps(report))]),
    ...part('Improvement plan', [improvementPlan(report)]),
  ];
}

export function describeNoGaps(report: TabletopReport): string {
  return improvementsOf(report).length === 0 ? NONE.gaps : 'None other than those in the improvement plan.';
}

export function courseParts(report: TabletopReport): ReportPart[] {
  const { hot_wash, communications, notes, deviations } = report;
  const remarks = [
    ...deviations.map(({ at, step, what, who }) => [formatReportTime(at), `${step}: ${what}`, who]),
    ...notes.map(({ at, text, by }) => [formatReportTime(at), text, by]),
  ];
  return [
    ...part('Timeline', courseBlocks(report)),
    ...part('Expected actions', expectedActionBlocks(report)),
    ...part('Deviations and notes', remarks.length === 0 ? [] : [table(['UTC', 'Description', 'Person'], remarks, '')]),
    ...part('Notifications', communications.messages.length === 0 ? [] : messageBlocks(report)),
    ...part('Debrief', hot_wash == null ? [] : hotWash(hot_wash)),
  ];
}

export function evidenceParts(report: TabletopReport): ReportPart[] {
  return [
    ...part('Approval', approvalPart(report).map(withoutEmptyRows)),
    ...part('Integrity', integrityPart(report).map(withoutEmptyRows)),
  ];
}

/** Returns no section if there are no blocks. */
function part(title: string, blocks: readonly ReportBlock[]): ReportPart[] {
  return blocks.length === 0 ? [] : [{ id: title.toLowerCase().replaceAll(' ', '-'), title, blocks }];
}

function table(head: readonly string[], rows: readonly (readonly ReportCell[])[], none: string): ReportBlock {
  return { kind: 'table', head, rows, none };
}

function withoutEmptyRows(block: ReportBlock): ReportBlock {
  return block.kind === 'pairs' ? pairs(block.rows.filter(([, value]) => value !== null && value !== '')) : block;
}

function scenario(report: TabletopReport): ReportBlock {
  const { identity, exercise, scope } = report;
  const { plan } = exercise;
  const { id, version, sha256 } = identity.runbook;
  const isOfRunbook = hasRunbook(report);
  return withoutEmptyRows(
    pairs([
      ['Description', exercise.scenario],
      ['Organisation', plan.organisation ?? null],
      ['Systems', isOfRunbook ? identity.system : (plan.systems ?? []).join(', ')],
      ['Scope', plan.scope === exercise.scenario ? null : plan.scope],
      ['Out of scope', plan.excluded.join('; ')],
      ['Rules', plan.rules.join(' ')],
      ['Ratings', exercise.objectives.length === 0 ? null : RATING_SCALE],
      ['Facilitator', facilitatorOf(report)],
      ['Scenario', plan.scenario ?? null],
      ['Runbook', isOfRunbook ? `${identity.title} (${id}), ${version}` : null],
      ['Source SHA-256', sha256],
      ['Requirements', scope.compliance.join(', ')],
      ['Plan copied from run', plan.reused_from ?? null],
      ['Run', identity.run],
      ...REPORT_FACT_NAMES.flatMap((name) => addedFact(report, name)),
    ]),
  );
}

/** Returns the row for a detail added after the run, unless it has its own section. */
function addedFact(report: TabletopReport, name: ReportFactName): [string, ReportCell][] {
  const field = REPORT_FACT_FIELDS[name];
  const said = report.said[field];
  const [group = '', key] = field.split('.');
  if (said === undefined || key === undefined || group === 'approval') return [];
  const holder: unknown = Object.entries(report).find(([one]) => one === group)?.[1];
  const value = isRecord(holder) ? holder[key] : null;
  return [[capitalize(name.replaceAll('_', ' ')), withAttribution(formatFact(value), said)]];
}

function attendance(report: TabletopReport): ReportBlock[] {
  const all = attendanceOf(report);
  const rows = all.map(({ name, role, organisation, remark }) => [
    name,
    organisation === null ? role : `${role}, ${organisation}`,
    remark || 'attended',
  ]);
  return [
    ...(all.length === 0 ? [] : [{ kind: 'text' as const, text: `${countAttendance(all)}.` }]),
    table(['Name', 'Role', 'Attendance'], rows, NONE.attendance),
  ];
}

function improvementPlan(report: TabletopReport): ReportBlock {
  const rows = improvementsOf(report).map((item) => {
    const { description, severity, root_cause, action, retest } = item;
    const details = Object.entries({
      Details: description,
      Severity: severity,
      Cause: root_cause,
      Action: action,
      Retest: retest,
    });
    const more = details.flatMap(([label, value]) => (value === null ? [] : `${label}: ${value}`));
    return [
      [item.title, ...more].join(' · '),
      item.owner ?? 'unassigned',
      item.due ?? 'no due date',
      item.status,
      item.id,
    ];
  });
  return table(['Action item', 'Owner', 'Due', 'Status', 'ID'], rows, NONE.improvements);
}
