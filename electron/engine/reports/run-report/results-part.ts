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
  isWithinRto,
  recoveryTimeOf,
  forecastOf,
  hasUnrestored,
  NOT_RESTORED,
} from '../../../contract/recovery-time.ts';
import { formatMeasured } from '../../../contract/wording.ts';
import { describeTransfer } from '../../../contract/transfer-forecast.ts';

function targetMark(met: boolean | null): StatusMark {
  return met === null
    ? statusMark('quiet', '– not assessed')
    : met
      ? statusMark('good', 'met')
      : statusMark('bad', 'not met');
}

/** The stored `rto.met` compares any measured time with the RTO, but an incomplete or unverified run cannot meet it. */
export function assessRto(results: Report['results']): Report['results']['rto'] {
  const time = recoveryTimeOf(results);
  const met = time === null ? results.rto.met : isWithinRto(time);
  return { ...results.rto, met: met === true && results.judgement?.ok === false ? null : met };
}

export function results({ results: r, said }: Report): ReportBlock[] {
  const time = recoveryTimeOf(r);
  const transfer = forecastOf(time);
  const unmeasured = hasUnrestored(r.coverage) ? NOT_RESTORED : 'not measured';
  const row = (label: string, { target_s, achieved_s, met }: Report['results']['rto']) => [
    label,
    target_s === null ? 'not set' : formatSpan(target_s),
    achieved_s === null ? unmeasured : formatMeasured(achieved_s, target_s),
    targetMark(met),
  ];
  return [
    {
      kind: 'table',
      head: ['', 'Objective', 'Actual', 'Result'],
      rows: [row('Recovery time (RTO)', assessRto(r)), row('Data loss (RPO)', r.rpo)],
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
