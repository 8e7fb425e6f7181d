/** Detects runbook edits for unfinished runs, exposes them in the view and journals the operator's choice. */
import { EngineError } from '../../../../contract/errors.ts';
import type { RunView } from '../../../../contract/run.ts';
import type { RunState } from '../state/state.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import { findRunbookEdit, type RunbookEdit } from './edited-runbook.ts';
import type { RunContext } from '../steps/run-context.ts';
import type { StartContext } from './start.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { faultEvent } from '../rules/common-events.ts';

/** Minimum interval between file checks, because the view is rebuilt on every event. */
const LOOK_AGAIN_MS = 2000;

export class RunbookEditTracker {
  readonly #sources: StartContext;
  readonly #clock: Clock;
  readonly #seen = new Map<string, { at: number; view: Pick<RunView, 'edited'> }>();

  constructor(sources: StartContext, clock: Clock) {
    this.#sources = sources;
    this.#clock = clock;
  }

  find(runState: RunState): RunbookEdit | null {
    return findRunbookEdit(this.#sources, runState);
  }

  /** Returns nothing while a step is in progress, because an edit cannot be applied then. */
  view(runState: RunState): Pick<RunView, 'edited'> {
    if (runState.finished !== null || runState.order.some(({ effect }) => effect !== null)) return {};
    const now = this.#clock.uptime();
    const known = this.#seen.get(runState.id);
    if (known !== undefined && now - known.at < LOOK_AGAIN_MS) return known.view;
    const edited = this.find(runState)?.view;
    const view = edited === undefined ? {} : { edited };
    this.#seen.set(runState.id, { at: now, view });
    return view;
  }

  /** If the edited runbook is invalid, logs the reason and keeps the previous version. */
  record(host: RunContext, { view: { runbooks, problem }, taken }: RunbookEdit, wanted: 'old' | 'new'): void {
    this.#seen.delete(host.id);
    const { operator } = host.runState;
    if (problem !== null)
      return host.append([
        faultEvent(
          `The runbook was edited after the run started and the new version cannot be used, so the run continues with the previous version: ${problem}`,
        ),
      ]);
    const stored =
      wanted === 'new' && taken !== null ? host.journal.blobs.put(Buffer.from(JSON.stringify(taken.snapshot))) : null;
    host.append(
      [
        {
          type: 'run.edited',
          data: {
            runbooks,
            snapshot: stored === null ? null : { sha256: stored.sha256, size: stored.size },
            dropped: stored === null ? [] : (taken?.dropped ?? []),
            signature: taken?.signature ?? 'unsigned',
            by: operator?.name ?? 'The operator',
          },
        },
      ],
      operator === null ? 'engine' : `person/${operator.id}`,
    );
  }
}

/** @throws EngineError `refused` if the runbook was not edited or the edit cannot be used. */
export function requireUsableEdit(run: string, edited: RunbookEdit | null): RunbookEdit {
  if (edited === null)
    throw new EngineError('refused', `The runbook for run ${run} has not been edited.`, {
      hint: 'Resume the run with the existing runbook.',
    });
  if (edited.taken === null)
    throw new EngineError(
      'refused',
      `The edited runbook cannot be used: ${toSentence(edited.view.problem ?? 'no reason given')}`,
      { hint: 'Fix the file, or continue with the previous version.' },
    );
  return edited;
}
