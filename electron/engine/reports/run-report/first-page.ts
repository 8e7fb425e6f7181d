/** Renders the standalone summary page: whether the objectives were met and by how much, and the timeline. */
import type { Element } from 'hast';
import { h, s } from 'hastscript';
import { describeOperator } from '../../../contract/run/operator.ts';
import type { Report } from '../../../contract/report.ts';
import {
  formatDuration,
  formatMeasured,
  formatUtcDateTime,
  formatUtcTime,
  pluralize,
} from '../../../contract/wording.ts';
import { type ReportCell, statusMark, type StatusMark } from '../../base/document/block.ts';
import { REPORT_TYPE_TITLES } from './parts.ts';
import { timelinePicture } from './timeline.ts';
import { roleTitle } from './trust-parts.ts';
import { renderPairs, renderPart, renderStatus, renderTable } from '../../base/document/render-part.ts';
import { sheetHeader, verdictLine } from '../../base/document/sheet.ts';
import { describeNoDeviations } from './execution-part.ts';
import { assessedRto } from './results-part.ts';
import { isWithinAsStated } from '../../../contract/run/stated-loss.ts';
import { headlineOf } from './headline.ts';
import {
  describeCoverage,
  isComplete,
  recoveryTimeOf,
  describeLinkCondition,
  hasUnrestored,
  NOT_RESTORED,
} from '../../../contract/recovery-time.ts';
import { describeHealth } from '../../../contract/health-results.ts';
import { toHealthList } from '../../../contract/health-table.ts';
import { comparisonCells, comparisonColumns } from './comparison-part.ts';
import { COMPARISON_TITLE, listDifferences, summarizeComparisons } from '../../../contract/comparison-view.ts';
import { walkSummaryParts } from './walk-parts.ts';

/** Row limit that keeps the summary on one page. Additional rows are counted here and listed in their own section. */
const FEW = 3;

/** Every report type except a live recovery starts with a banner. */
const BANNERS: Partial<Record<Report['identity']['type'], string>> = {
  rehearsal: 'REHEARSAL: no production system was changed',
  'restore test': 'RESTORE TEST: no production system was changed',
  'escrow verification': 'ESCROW VERIFICATION: no system was recovered',
};

export function firstPage(report: Report): Element[] {
  const { identity, activation, results } = report;
  const day = formatUtcDateTime(activation.outage_at ?? report.generated_at).slice(0, 10);
  const picture =
    identity.type === 'escrow verification'
      ? []
      : [
          heading('Timeline (step numbers, times in UTC)'),
          timelinePicture(report),
          legend(results.clocks, report.timeline.injects.length),
        ];
  const severity = report.walk === undefined ? `, severity ${identity.severity}` : '';
  const scenario = identity.scenario === identity.title ? '' : ` ${identity.scenario}`;
  const head = [
    ...(identity.type === 'live' ? [] : [h('p', { class: 'exercise' }, BANNERS[identity.type])]),
    sheetHeader(identity.title, `${REPORT_TYPE_TITLES[identity.type]} on ${day}${severity}.${scenario}`),
    verdictLine(headlineOf(report)),
    ...warningList(results.judgement?.warnings ?? []),
    resultBoxes(report),
    ...healthSummary(report),
  ];
  if (report.walk !== undefined) return [...head, ...walkSummaryParts(report).flatMap(renderPart)];
  return [
    ...head,
    ...comparisonSummary(report),
    ...picture,
    h('div', { class: 'two' }, [activationBlock(report), peopleBlock(report)]),
    ...shortTable(
      'Deviations from the runbook',
      ['Time', 'Step', 'Deviation', 'Person and reason'],
      deviationRows(report),
      `none${describeNoDeviations(report)}`,
      'part 7',
    ),
    ...shortTable(
      'Action items',
      ['Action item', 'Severity', 'Owner', 'Due'],
      openFindings(report),
      'none open.',
      'part 11',
    ),
  ];
}

function warningList(warnings: readonly string[]): Element[] {
  const rest = warnings.length - FEW;
  const lines = [...warnings.slice(0, FEW), ...(rest > 0 ? [`${rest} more under “Results”.`] : [])];
  const items = lines.map((text) => h('li', text));
  return items.length === 0 ? [] : [h('ul.warnings', items)];
}

function healthSummary({ identity, health_checks }: Report): Element[] {
  const table = toHealthList([{ system: identity.system, health_checks }]);
  return table === null ? [] : [h('p', { class: 'nothing' }, h('strong', describeHealth(table.summary)))];
}

function comparisonSummary({ rebuild }: Report): Element[] {
  if (rebuild?.comparison === undefined) return [];
  const comparisons = [rebuild.comparison];
  const rows = listDifferences(comparisons).map(comparisonCells);
  const columns = comparisonColumns('Rebuild');
  return shortTable(COMPARISON_TITLE, columns, rows, `${summarizeComparisons(comparisons)}.`, 'the full comparison');
}

function heading(text: string): Element {
  return h('h2', { class: 'small' }, text);
}

function measured({ achieved_s: achieved, target_s: target }: Report['results']['rto']): string {
  return achieved === null ? '–' : formatMeasured(achieved, target);
}

function resultBoxes({ results, execution, walk }: Report): Element {
  const asserted = execution.flatMap(({ assertions }) => assertions);
  const failed = execution.filter(({ verdict }) => verdict === 'fail').length;
  const held = asserted.filter(({ ok }) => ok).length;
  const box = (label: string, value: string, mark: StatusMark): Element =>
    h('div', [h('div', { class: 'label' }, label), h('div', { class: 'value' }, value), renderStatus(mark)]);
  const { unplanned_steps: unplanned = 0, has_failed: hasFailed = false } = results.coverage?.walk ?? {};
  const isLowerBound = results.rto.achieved_s !== null && (unplanned > 0 || hasFailed);
  const target = (seconds: number | null): string => (seconds === null ? 'not set' : formatDuration(seconds));
  return h('div', { class: 'results' }, [
    box(
      `Recovery time (RTO ${target(results.rto.target_s)})`,
      `${isLowerBound ? '> ' : ''}${measured(results.rto)}`,
      judgedRto(results),
    ),
    box(
      `Data loss${results.rpo.stated_by === undefined ? '' : `, stated by ${results.rpo.stated_by}`} (RPO ${target(results.rpo.target_s)})`,
      measured(results.rpo),
      hasUnrestored(results.coverage) ? statusMark('bad', NOT_RESTORED) : judgedRpo(results),
    ),
    walk !== undefined && asserted.length === 0
      ? box(...countWalked(walk))
      : box(
          'Result checks',
          asserted.length === 0 ? '–' : `${held} of ${asserted.length} passed`,
          failed > 0
            ? statusMark(
                'bad',
                `${held === asserted.length && held > 0 ? 'But ' : ''}${pluralize(failed, 'step', 'steps')} failed; see part 7`,
              )
            : asserted.length > 0 && held === asserted.length
              ? statusMark('good', 'All passed')
              : asserted.length === 0
                ? statusMark('quiet', '– none checked')
                : statusMark('bad', 'Some failed'),
        ),
  ]);
}

function countWalked({ steps }: NonNullable<Report['walk']>): [label: string, value: string, mark: StatusMark] {
  const count = (...results: string[]): number => steps.filter(({ result }) => results.includes(result)).length;
  const value = `${count('done', 'ran')} of ${steps.length}`;
  const failed = count('failed', 'error');
  if (failed > 0) return ['Steps done', value, statusMark('bad', `${failed} could not be done`)];
  return ['Steps done', value, statusMark('quiet', `${count('talked')} talked through`)];
}

function judgedRpo({ rpo }: Report['results']): StatusMark {
  return isWithinAsStated(rpo) ? statusMark('quiet', 'Within the RPO, as stated', '☑') : judged(rpo);
}

function judgedRto(results: Report['results']): StatusMark {
  const { judgement, coverage } = results;
  if (coverage?.scope === 'attended' && results.rto.met === true && judgement?.ok !== false)
    return statusMark('good', 'Within the RTO, as confirmed by people', '☑');
  const time = recoveryTimeOf(results);
  const rto = assessedRto(results);
  if (time === null) return judged(rto);
  if (rto.met === null && !isComplete(time)) return statusMark('quiet', `– ${describeCoverage(time)}`);
  if (rto.met === null && judgement?.ok === false)
    return statusMark('quiet', `– not assessed: ${judgement.title.toLowerCase()}`);
  const link = describeLinkCondition(time);
  if (rto.met === null || link === '') return judged(rto);
  return rto.met ? statusMark('good', `Met${link}`) : statusMark('bad', `Not met${link}`);
}

function judged({ target_s: target, achieved_s: achieved, met }: Report['results']['rto']): StatusMark {
  if (met === null)
    return statusMark(
      'quiet',
      achieved === null ? '– not measured' : target === null ? '– no objective set' : '– not assessed',
    );
  const gap =
    target === null || achieved === null
      ? ''
      : `, ${formatDuration(target - achieved)} ${met ? 'under the objective' : 'over the objective'}`;
  return met ? statusMark('good', `Met${gap}`) : statusMark('bad', `Not met${gap}`);
}

function legend(clocks: Report['results']['clocks'], injects: number): Element {
  const swatch = (what: string, label: string): Element =>
    h('span', [
      s('svg', { viewBox: '0 0 18 9', class: 'timeline', 'aria-hidden': 'true' }, [
        s('rect', {
          width: 18,
          height: 9,
          class: `bar ${what}`,
          ...(what === 'tool' ? {} : { fill: `url(#${what})` }),
        }),
      ]),
      label,
    ]);
  return h('p', { class: 'legend' }, [
    swatch('tool', `automated ${formatDuration(clocks.tool_s)}`),
    swatch('human', `manual ${formatDuration(clocks.human_s)}`),
    swatch('blocked', `third party ${formatDuration(clocks.blocked_s)}`),
    swatch('approval', 'waiting for approval'),
    swatch('halted', 'failed, waiting for a decision'),
    h('span', `☑ notification${injects === 0 ? '' : ', ◆ inject'}`),
  ]);
}

function full(instant: string | null): string | null {
  return instant === null ? null : formatUtcDateTime(instant);
}

function activationBlock({ activation, identity, approval }: Report): Element {
  const day = (activation.outage_at ?? '').slice(0, 10);
  const brief = (instant: string | null): string | null =>
    instant === null
      ? null
      : instant.startsWith(day) && day !== ''
        ? formatUtcTime(instant)
        : formatUtcDateTime(instant);
  const declared =
    activation.declared_at === null
      ? null
      : `${brief(activation.declared_at) ?? ''}${activation.declared_by === null ? '' : `, ${activation.declared_by}`}`;
  return h('section', [
    heading('Key dates'),
    renderPairs([
      ['Incident start', full(activation.outage_at)],
      ...(activation.outage_corrections ?? [])
        .slice(0, 1)
        .map(({ was }): [string, string | null] => ['Before correction', full(was)]),
      ['Declared', declared],
      ['Trigger', activation.criterion_met ?? activation.criterion],
      ['Service restored', brief(activation.restored_at)],
      [
        'Ended',
        activation.deactivated_at === null
          ? null
          : `${brief(activation.deactivated_at) ?? ''}${activation.deactivated_by === null ? '' : `, ${activation.deactivated_by}`}`,
      ],
      ['Run', identity.run],
      ['Next test due', approval.next_due === null ? null : approval.next_due.slice(0, 10)],
    ]),
  ]);
}

function peopleBlock({ people }: Report): Element {
  const rows = people
    .slice(0, 6)
    .map(
      ({ part, role, from, ...person }) =>
        [
          roleTitle(part === 'participant' ? role : part),
          `${describeOperator(person)}${from === null ? '' : `, from ${formatUtcTime(from)}`}`,
        ] as const,
    );
  const operator = people.some(({ part }) => part === 'operator') ? [] : [['Operator', null] as const];
  return h('section', [heading('People'), renderPairs([...operator, ...rows])]);
}

/** Collapses identical deviations into one row with a count. */
function deviationRows({ deviations }: Report): string[][] {
  const rows = new Map<string, { first: Report['deviations'][number]; times: number }>();
  for (const one of deviations) {
    const key = JSON.stringify([one.step, one.what, one.who]);
    rows.set(key, { first: rows.get(key)?.first ?? one, times: (rows.get(key)?.times ?? 0) + 1 });
  }
  return [...rows.values()].map(({ first: { at, step, what, who }, times }) => [
    at === null ? '–' : formatUtcTime(at),
    step,
    times === 1 ? what : `${what}, ${times} times`,
    who,
  ]);
}

function openFindings({ findings }: Report): string[][] {
  return findings
    .filter(({ status }) => !/^(?:closed|done|fixed|resolved|accepted)$/iu.test(status))
    .map(({ id, title, action, severity, owner, due }) => [
      `${id}: ${title}${action === null ? '' : `. ${action}`}`,
      severity ?? '–',
      owner ?? '–',
      due ?? '–',
    ]);
}

/** Renders a heading and the first few rows, or a single line if there are no rows. */
function shortTable(
  title: string,
  head: readonly string[],
  rows: readonly (readonly ReportCell[])[],
  none: string,
  where: string,
): Element[] {
  if (rows.length === 0) return [h('p', { class: 'nothing' }, [h('strong', `${title}: `), none])];
  const more = rows.length <= FEW ? [] : [h('p', { class: 'quiet' }, `${rows.length - FEW} more in ${where}.`)];
  return [heading(title), renderTable(head, rows.slice(0, FEW)), ...more];
}
