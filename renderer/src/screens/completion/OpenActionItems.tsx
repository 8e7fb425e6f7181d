import { useState } from 'react';
import type { ActionItem } from '../../../../electron/contract/after-action.ts';
import type { ReturnToNormal } from '../../../../electron/contract/return-to-normal.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { textOr } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { systemName } from '../../wording.ts';
import { NewActionItemDialog } from '../action-items/ActionItemDialogs.tsx';
import { ACTION_ITEMS, formatDueDate } from '../action-items/texts.ts';
import { HANDOVER } from '../run/rebuild/texts.ts';

/** An earlier attempt may have raised the items of a run's handover. */
function belongsTo(item: ActionItem, { id, runbook, rebuild }: RunView): boolean {
  return (
    item.run === id || (item.runbook === runbook.id && rebuild?.handover?.action_items.includes(item.title) === true)
  );
}

/**
 * Lists the open action items of the runs. A new item belongs to the last run.
 * @param normal The items that this list covers are left out.
 */
export function OpenActionItems({ runs, normal }: { runs: readonly RunView[]; normal: ReturnToNormal | null }) {
  const now = useNow();
  const plan = useQuery('finding.plan', {});
  useReloadOnHomeChange(plan);
  const [isAdding, setAdding] = useState(false);
  const listed = normal?.items.flatMap(({ action_items = [] }) => action_items) ?? [];
  const hasSeveral = new Set(runs.map(({ system }) => system)).size > 1;
  const open = plan.result?.findings.flatMap((item) => {
    if (item.closed || listed.includes(`${item.runbook}/${item.id}`)) return [];
    const run = runs.find((view) => belongsTo(item, view));
    return run === undefined ? [] : { item, system: systemName(run.system) };
  });
  const last = runs.at(-1);
  const add = last !== undefined && <Button onPress={() => setAdding(true)}>{HANDOVER.addItem}</Button>;
  return (
    <Card title={HANDOVER.actionItems} action={add}>
      <ErrorMessage error={plan.error} />
      {open?.length === 0 && <p className="body t2">{HANDOVER.noItems(normal !== null)}</p>}
      {open !== undefined && open.length > 0 && (
        <Table columns={HANDOVER.itemColumns}>
          {open.map(({ item, system }) => (
            <tr key={`${item.runbook} ${item.id}`}>
              <td>
                <span className="med">{item.title}</span>
                {hasSeveral && <span className="block s12 t3">{system}</span>}
              </td>
              <td className="nw">{textOr(item.owner, ACTION_ITEMS.noOwner)}</td>
              <td className="t2 nw">{formatDueDate(item, now)}</td>
            </tr>
          ))}
        </Table>
      )}
      {isAdding && last !== undefined && <NewActionItemDialog of={{ run: last.id }} onClose={() => setAdding(false)} />}
    </Card>
  );
}
