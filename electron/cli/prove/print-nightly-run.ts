import { isVerified, type NightlyItem, type NightlySystem } from '../../contract/nightly.ts';
import type { DeliveredResult } from '../../engine/features/nightly/deliver-result.ts';
import { nameItem } from '../../engine/features/nightly/format-result.ts';
import type { Colour, Terminal } from '../terminal.ts';
import { VERDICT_LABELS } from '../../contract/prerequisites.ts';
import { describeRefresh } from '../../contract/snapshot-changes.ts';
import { systemName } from '../../contract/wording.ts';
import { paintState } from '../print-systems.ts';
import type { Finding } from '../../contract/findings.ts';
import { printFindings } from '../print-findings.ts';
import type { Session } from '../session.ts';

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

function printSystem(terminal: Terminal, nightly: NightlySystem, findings: readonly Finding[]): void {
  const { system, verdict, because, refresh, rehearsal, problems } = nightly;
  const reason = findings.some(({ systems }) => systems.includes(system)) ? '' : ` ${because}`;
  terminal.line(`${systemName(system)}: ${paintState(terminal, verdict, VERDICT_LABELS[verdict])}.${reason}`);
  if (refresh !== null) terminal.line(`  Snapshot: ${describeRefresh(refresh)}`);
  if (refresh?.baseline_error !== undefined)
    terminal.line(`  ${outcomeSign(terminal, 'warn')} Production was not measured. ${refresh.baseline_error}`);
  if (rehearsal !== null) terminal.line(`  Rehearsal: ${rehearsal.summary}`);
  for (const problem of problems) terminal.line(`  ${outcomeSign(terminal, 'warn')} ${problem}`);
}

export function printNightlyResult(output: Pick<Session, 'terminal' | 'command'>, result: DeliveredResult): void {
  const { terminal } = output;
  const { findings = [], servers = [] } = result;
  terminal.line(`${outcomeSign(terminal, result.outcome)} ${result.summary}`);
  for (const item of result.backups)
    terminal.line(`  ${outcomeSign(terminal, item.outcome)} ${nameItem(item)}`, `      ${item.summary}`);
  for (const { key, text } of result.keys ?? []) terminal.line(`  ${terminal.paint('amber', '!')} Key ${key}: ${text}`);
  for (const at of result.not_included) terminal.line(`  Not included: ${at}`);
  for (const system of result.systems ?? []) printSystem(terminal, system, findings);
  const { added = [], known = [] } = Object.groupBy(findings, ({ is_new }) => (is_new ? 'added' : 'known'));
  printFindings(output, added, { title: 'New', servers });
  printFindings(output, known, { title: 'Still open', servers });
  for (const { channel, problem } of result.deliveries)
    terminal.line(
      problem === null
        ? DELIVERED[channel]
        : `${outcomeSign(terminal, 'fail')} Delivery failed (${channel}): ${problem}`,
    );
}
