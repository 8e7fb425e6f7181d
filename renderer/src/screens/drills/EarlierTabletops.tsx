/** Lists past tabletop exercises with their results and open action items. */
import type { DrillResult } from '../../../../electron/contract/drill.ts';
import { movesDueDate } from '../../../../electron/contract/tabletop/result.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { formatShortDay } from '../../wording.ts';
import { OUTCOME_LABELS } from '../reports/texts.ts';
import { RESULTS, TABLETOPS } from './texts.ts';

export function EarlierTabletops({ results, now }: { results: readonly DrillResult[]; now: number }) {
  const plan = useQuery('finding.plan', {});
  useReloadOnHomeChange(plan);
  return (
    <Card className="scroll-x" title={TABLETOPS.title}>
      <Table className="tabletops" columns={TABLETOPS.columns}>
        {results.map(({ run, at, tabletop }) => {
          if (run === null || tabletop === undefined) return null;
          const items = plan.result?.findings.filter((item) => item.run === run);
          return (
            <tr key={run}>
              <td className="nw tn">{formatShortDay(at, now)}</td>
              <td>{tabletop.title}</td>
              <td>
                <StatusWord state={OUTCOME_LABELS[tabletop.outcome]} />
                <div className="sub wrap">{TABLETOPS.why(tabletop.summary, movesDueDate(tabletop.outcome))}</div>
              </td>
              <td className="nw">
                {items !== undefined && TABLETOPS.toDo(items.filter(({ closed }) => !closed).length, items.length)}
              </td>
              <td className="num">
                <Button look="quiet" label={RESULTS.reportOf(tabletop.title)} to={{ screen: 'report', run }}>
                  {RESULTS.report}
                </Button>
              </td>
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}
