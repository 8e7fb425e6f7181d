/** Renders the report's results section. */
import type { Report } from '../../../contract/report.ts';
import {
  statusMark,
  formatSpan,
  withAttribution,
  type ReportBlock,
  type StatusMark,
  pairs,
} from '../../base/document/block.ts';
import {
  formatRecoveryTime,
  assessRto,
  recoveryTimeOf,
  forecastOf,
  hasUnrestored,
  NOT_RESTORED,
} from '../../../contract/recovery-time.ts';
import { isWithinAsStated } from '../../../contract/run/stated-loss.ts';
import { formatMeasured } from '../../../contract/wording.ts';
import { describeTransfer } from '../../../contract/transfer-forecast.ts';

function targetMark(objective: Report['results']['rpo']): StatusMark {
  if (isWithinAsStated(objective)) return statusMark('quiet', 'within the objective, as stated', '☑');
  if (objective.met === null) return statusMark('quiet', '– not assessed');
  return objective.met ? statusMark('good', 'met') : statusMark('bad', 'not met');
}

export const assessedRto = (results: Report['results']): Report['results']['rto'] => ({
  ...results.rto,
  met: assessRto(results, results.judgement?.ok !== false),
});

export function results({ results: r, said }: Report): ReportBlock[] {
  const time = recoveryTimeOf(r);
  const transfer = forecastOf(time);
  const unmeasured = hasUnrestored(r.coverage) ? NOT_RESTORED : 'not measured';
  const row = (label: string, objective: Report['results']['rpo']) => [
    label,
    objective.target_s === null ? 'not set' : formatSpan(objective.target_s),
    objective.achieved_s === null ? unmeasured : formatMeasured(objective.achieved_s, objective.target_s),
    targetMark(objective),
  ];
  return [
    {
      kind: 'table',
      head: ['', 'Objective', 'Actual', 'Result'],
      rows: [row('Recovery time (RTO)', assessedRto(r)), row('Data loss (RPO)', r.rpo)],
      none: '',
    },
    pairs([
      ...(time === null ? [] : [['Recovery time', formatRecoveryTime(time)] as const]),
      ...(transfer === undefined ? [] : [['Transfer in a live recovery', describeTransfer(transfer)] as const]),
      ...(r.rpo.stated_by === undefined ? [] : [['Data loss', `stated by ${r.rpo.stated_by}, not measured`] as const]),
      ['Verdict', r.verdict],
      ...(r.judgement?.warnings ?? []).map((warning) => ['Warning', warning] as const),
      ['Verdict by', withAttribution(r.verdict_by, said['results.verdict_by'])],
      [
        'Time breakdown',
        `automated ${formatSpan(r.clocks.tool_s) ?? ''}, manual ${formatSpan(r.clocks.human_s) ?? ''}, third parties ${formatSpan(r.clocks.blocked_s) ?? ''}`,
      ],
    ]),
  ];
}
