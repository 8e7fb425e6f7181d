import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { checkStatusLabel } from '../../components/texts.ts';
import { useNow } from '../../use-now.ts';
import { CHECKS, validFor } from './texts.ts';

interface CheckTableProps {
  checks: readonly CheckResult[];
  selected: string | null;
  running: ReadonlySet<string>;
  onSelect(check: CheckResult): void;
}

export function CheckTable({ checks, selected, running, onSelect }: CheckTableProps) {
  const now = useNow();
  return (
    <section className="card scroll-x" aria-label={CHECKS.checks}>
      <Table className="checks" columns={CHECKS.columns}>
        {checks.map((check) => {
          const isRunning = running.has(check.id);
          const state = isRunning ? CHECKS.checking : checkStatusLabel(check);
          return (
            <tr key={check.id} aria-selected={check.id === selected} onClick={() => onSelect(check)}>
              <td>
                <StatusIcon state={state} />
              </td>
              <td className="med">
                <button type="button" className="plain" aria-pressed={check.id === selected}>
                  {check.title}
                </button>
              </td>
              <td className="ev">{isRunning ? CHECKS.checking.word : check.summary}</td>
              <td className={`num nw${check.expired && check.checked_at !== null ? ' tx c-amber' : ''}`}>
                {validFor(check, now)}
              </td>
            </tr>
          );
        })}
      </Table>
    </section>
  );
}

/** Returns the total duration of the last run in seconds, or null if no check has run yet. */
export function expectedCheckSeconds(checks: readonly CheckResult[]): number | null {
  const known = checks.flatMap((check) => (check.duration_ms === null ? [] : [check.duration_ms]));
  return known.length === 0 ? null : Math.ceil(known.reduce((sum, ms) => sum + ms, 0) / 1000);
}
