/** Finds the host addresses that a live data restore was given at its start, so that the system file can keep them. */
import { describeOperator } from '../../../../contract/run/operator.ts';
import type { RunView } from '../../../../contract/run.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { iso } from '../../../../contract/wording.ts';
import { DatabaseId, ADDRESSING } from '../../../../contract/databases.ts';
import type { RunState } from './state.ts';

const ADDRESS_FIELDS = ['ssh', 'host', 'port', ...DatabaseId.options.filter((id) => ADDRESSING[id].by === 'url')];

/** A rebuild updates the system file itself. */
export function viewMovedHosts({ plan, mode, created, createdAt }: RunState): Pick<RunView, 'moved_hosts'> {
  if (mode !== 'live' || isRebuild(plan)) return {};
  const { runbook, params } = plan.snapshot.root;
  const start = {
    step: null,
    by: created.operator === null ? '' : describeOperator(created.operator),
    reason: 'Set at the start',
    at: iso(createdAt.wall),
  };
  const moved = Object.entries(runbook.system?.opened ?? {}).flatMap(([name, opened]) => {
    const param = runbook.front.params?.[name];
    const was = String(param?.default ?? '');
    const now = params[name] ?? was;
    const isMoved = 'field' in opened && ADDRESS_FIELDS.includes(opened.field) && now !== was;
    return isMoved ? [{ name, label: param?.prompt ?? name, was, now, ...start }] : [];
  });
  return moved.length === 0 ? {} : { moved_hosts: moved };
}
