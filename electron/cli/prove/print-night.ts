import { isVerified, type NightlyItem, type NightlySystem } from '../../contract/nightly.ts';
import type { DeliveredResult } from '../../engine/features/nightly/deliver-result.ts';
import { nameItem } from '../../engine/features/nightly/format-result.ts';
import type { Colour, Terminal } from '../terminal.ts';
import { VERDICT_LABELS } from '../../contract/prerequisites.ts';
import { describeRefresh } from '../../contract/snapshot-changes.ts';
import { systemName } from '../../contract/wording.ts';
import { paintState, printPrerequisites } from '../print-systems.ts';
import { formatComparisons } from '../comparison-text.ts';
import { listComparisons, listDifferences } from '../../contract/comparison-view.ts';
import { isOpenDifference } from '../../contract/production-comparison.ts';
import { describeServers } from '../../contract/not-protected.ts';

const SIGNS: Readonly<Record<NightlyItem['outcome'], readonly [Colour, string]>> = {
  pass: ['green', '✓'],
  warn: ['amber', '!'],
  fail: ['red', '✕'],
  unknown: ['amber', '?'],
};
const DELIVERED = {
  prometheus: 'Wrote the Prometheus metrics file.',
  mail: 'Submitted the email to sendmail.',
  webhook: 'The webhook accepted the result.',
};

export function outcomeSign(terminal: Terminal, outcome: NightlyItem['outcome']): string {
  return terminal.paint(...SIGNS[outcome]);
}

export function isNightlyRunSuccessful({ outcome, deliveries }: DeliveredResult): boolean {
  return isVerified(outcome) && deliveries.every(({ problem }) => problem === null);
}

function printSystem(terminal: Terminal, { system, verdict, because, ...more }: NightlySystem): void {
  const { prerequisites, refresh, rehearsal, problems } = more;
  terminal.line(`${systemName(system)}: ${paintState(terminal, verdict, VERDICT_LABELS[verdict])}. ${because}`);
  printPrerequisites(terminal, prerequisites);
  if (refresh !== null) terminal.line(`  Snapshot: ${describeRefresh(refresh)}`);
  if (refresh?.baseline_error !== undefined)
    terminal.line(`  ${outcomeSign(terminal, 'warn')} Production was not measured. ${refresh.baseline_error}`);
  if (rehearsal !== null) terminal.line(`  Rehearsal: ${rehearsal.summary}`);
  const comparisons = listComparisons(more.comparisons);
  for (const line of formatComparisons(terminal, comparisons, { isBrief: true })) terminal.line(`  ${line}`);
  if (listDifferences(comparisons).some(isOpenDifference))
    terminal.line(`  To review the differences, run: blackstart system comparison ${system}`);
  for (const problem of problems) terminal.line(`  ${outcomeSign(terminal, 'warn')} ${problem}`);
}

export function printNightlyResult(terminal: Terminal, result: DeliveredResult): void {
  terminal.line(`${outcomeSign(terminal, result.outcome)} ${result.summary}`);
  for (const item of result.backups)
    terminal.line(`  ${outcomeSign(terminal, item.outcome)} ${nameItem(item)}`, `      ${item.summary}`);
  for (const { key, text } of result.keys ?? []) terminal.line(`  ${terminal.paint('amber', '!')} Key ${key}: ${text}`);
  for (const line of describeServers(result.servers ?? [])) terminal.line(`  ${outcomeSign(terminal, 'warn')} ${line}`);
  for (const at of result.not_included) terminal.line(`  Not included: ${at}`);
  for (const system of result.systems ?? []) printSystem(terminal, system);
  for (const { channel, problem } of result.deliveries)
    terminal.line(
      problem === null
        ? DELIVERED[channel]
        : `${outcomeSign(terminal, 'fail')} Delivery failed (${channel}): ${problem}`,
    );
}
