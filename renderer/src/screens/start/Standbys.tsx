/** The standbys that have survived the selected systems. One that can replace its primary is offered. */
import { describeStandby, NOT_AFTER_DAMAGE } from '../../../../electron/contract/failover.ts';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useQuery } from '../../engine-context.ts';
import type { DraftProps } from './start-draft.ts';
import { STANDBY } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

export function Standbys({ plan, draft, onChange }: DraftProps & { plan: PreparedPlan }) {
  const { result } = useQuery('incident.standbys', { systems: plan.systems.map(({ system }) => system) });
  return result?.map((standby) => {
    const { system, state, runbook } = standby;
    const { [system]: chosen, ...others } = draft.failovers;
    const isOffered = runbook !== null && (chosen !== undefined || !plan.outlook.is_attack);
    return (
      <Notice key={system} tone={state === 'promoted' ? 'amber' : 'blue'} shape="needs">
        <div className="stack tight">
          <p>{describeStandby(standby)}</p>
          {isOffered && (
            <CheckField
              label={`${STANDBY.promote(system)} ${NOT_AFTER_DAMAGE}`}
              value={chosen !== undefined}
              onChange={(promotes) =>
                onChange({ failovers: promotes ? { ...others, [system]: runbook } : others, point: null })
              }
            />
          )}
          {state === 'promoted' && (
            <TextField label={STANDBY.reason} value={draft.notReady} onChange={(notReady) => onChange({ notReady })} />
          )}
        </div>
      </Notice>
    );
  });
}
