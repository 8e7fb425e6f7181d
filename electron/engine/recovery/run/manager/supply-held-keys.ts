/** Once the custodians have given their shares to one step, the other steps that wait for the same key continue too. */
import { EngineError } from '../../../../contract/errors.ts';
import type { People } from '../../../audit-log/people/people.ts';
import { findEscrowSource } from '../steps/obtain-secrets.ts';
import { executeCommand } from './execute-command.ts';
import type { LiveRun } from './live-run.ts';

/** A step whose secret cannot be read keeps waiting, and its own prompt then shows the reason. */
export async function supplyHeldKeys(runs: readonly LiveRun[], people: People): Promise<void> {
  for (const live of runs)
    for (const step of live.runState.order) {
      const source = step.waitingFor === 'secret' ? findEscrowSource(live, step, step.waitingDetail ?? '') : undefined;
      if (source === undefined || live.escrow?.isHeld(source.escrow) !== true) continue;
      await executeCommand(live, people, { do: 'quorum', step: step.plan.path, shares: [] }, {}).catch(
        (thrown: unknown) => {
          if (!(thrown instanceof EngineError)) throw thrown;
        },
      );
    }
}
