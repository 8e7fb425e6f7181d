/** Shows the health checks that hold a run, and decides them once for all systems that share a script. */
import { setTimeout } from 'node:timers/promises';
import { isClientChecks, listFailedTogether } from '../../contract/failed-checks.ts';
import { mergeHandovers } from '../../contract/cutover.ts';
import { listOldAddressLists } from '../../contract/handover-lists.ts';
import { describeLists } from '../../engine/rebuild/describe-handover.ts';
import { HEALTH_TEXTS } from '../../contract/health-table.ts';
import type { RunView, StepView } from '../../contract/run.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import { decideChecks } from '../../engine/recovery/run/manager/decide-checks.ts';
import { formatHealthTable } from '../health-text.ts';
import { chooseStepAction } from './after-failure.ts';
import type { PromptResult, TerminalPrompt } from './terminal-prompt.ts';

const POLL_MS = 500;
const MAX_WAIT_MS = 5_000;

/** A run that the operator has paused keeps its failure. */
function listRuns({ folder }: TerminalPrompt, view: RunView): RunView[] {
  const all = view.incident === undefined ? [] : folder.incidents.runs(view.incident.id);
  const active = all.filter(({ id }) => folder.runs.live(id) !== null);
  return listFailedTogether(view, active);
}

/** The systems that share a script get its result together, but record it one after the other. */
async function waitForOthers({ folder, signal }: TerminalPrompt, { incident }: RunView): Promise<void> {
  const isChecking = ({ steps }: RunView): boolean =>
    steps.some((step) => isClientChecks(step) && step.state === 'running');
  for (let waited = 0; incident !== undefined && waited < MAX_WAIT_MS && !signal.aborted; waited += POLL_MS) {
    await setTimeout(POLL_MS);
    if (!folder.incidents.runs(incident.id).some(isChecking)) return;
  }
}

export async function askAfterFailedChecks(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { folder, terminal, questions } = at;
  await waitForOthers(at, view);
  const runs = listRuns(at, view);
  const names = joinWithAnd(runs.map(({ system }) => systemName(system)));
  const lines = [
    ...formatHealthTable(terminal, runs),
    ...(view.mode === 'live'
      ? [...describeLists(listOldAddressLists(mergeHandovers(runs))), HEALTH_TEXTS.consequence]
      : []),
    ...(runs.length > 1 ? [`${names} share a script, so r and o apply to all of them.`] : []),
  ];
  questions.print(lines.join('\n'));
  const answer = await chooseStepAction(at, view, step);
  if (typeof answer !== 'object') return answer;
  const { command } = answer;
  if (command.do !== 'retry' && command.do !== 'override') return answer;
  // An override only covers the failures that the operator has seen.
  const ids = (command.do === 'retry' ? listRuns(at, view) : runs).map(({ id }) => id);
  await decideChecks(folder.runs, ids, command.do === 'override' ? command.reason : undefined);
  return 'again';
}
