/** Gives the consent to correct DNS records to the runs of an incident, after they have started without it. */
import {
  CONSENT,
  CORRECT_DNS,
  CORRECTION_TEXTS,
  listRunsToAsk,
  listRunsToCorrect,
} from '../../../../contract/dns-correction.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { RunView } from '../../../../contract/run.ts';
import { systemName } from '../../../../contract/wording.ts';
import type { StepState } from '../state/state.ts';
import type { RunManager } from './run-manager.ts';

const refusalOf = ({ id, values }: RunView, runs: RunManager): string | null =>
  runs.live(id) === null ? 'Its run is paused.' : (values.find(({ name }) => name === CORRECT_DNS)?.refusal ?? null);

/** A step that failed before the comparison would run again before the records are corrected, so it is left alone. */
function findStepToRetry({ steps }: RunView): string | null {
  const comparison = steps.findIndex(({ verb }) => verb === 'compare');
  return steps.find(({ state }, index) => state === 'failed' && index >= comparison)?.id ?? null;
}

/** A run that has just been resumed repeats its hand-over, and no parameter can change meanwhile. */
async function waitForHandover(runs: RunManager, id: string): Promise<void> {
  const isRunning = ({ plan, state }: StepState): boolean => plan.block.at?.verb === 'hand-over' && state === 'running';
  for (let live = runs.live(id); live?.runState.order.some(isRunning) === true; live = runs.live(id))
    await live.nextChange();
}

/**
 * Each run repeats its comparison, which starts with the correction. The servers without records only empty their caches.
 * @throws EngineError `waiting`
 */
export async function correctDns(runs: RunManager, given: readonly RunView[]): Promise<void> {
  const asked = listRunsToAsk(given);
  for (const { id } of asked) await waitForHandover(runs, id);
  const views = asked.map(({ id }) => runs.view(id));
  const owners = listRunsToCorrect(views);
  for (const view of owners) {
    const refusal = refusalOf(view, runs);
    if (refusal !== null)
      throw new EngineError('waiting', `The records on ${systemName(view.system)} were not corrected. ${refusal}`, {
        hint: 'Try again when that run waits for you.',
      });
  }
  const others = listRunsToAsk(views).filter((view) => !owners.includes(view));
  for (const { id } of [...owners, ...others]) {
    const view = runs.view(id);
    if (refusalOf(view, runs) !== null) continue;
    const change = { name: CORRECT_DNS, value: CONSENT, reason: CORRECTION_TEXTS.offer, repeat: [] };
    await runs.executeCommand(id, { do: 'change', ...change, step: findStepToRetry(view) });
  }
}
