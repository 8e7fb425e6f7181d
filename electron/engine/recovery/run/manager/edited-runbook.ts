/**
 * Detects edits made to a runbook during its run, and builds a plan that applies them only to steps that have not run.
 */
import { EngineError, describeError } from '../../../../contract/errors.ts';
import type { EditedRunbook } from '../../../../contract/run.ts';
import { pathInScope } from '../state/plan.ts';
import { type RunbookSnapshot, type RunSnapshot, runbooksIn } from '../../../../contract/run/snapshot.ts';
import type { RunState, StepState } from '../state/state.ts';
import type { Phase, Runbook, Step } from '../../../../contract/runbook.ts';
import { type FoundRunbook, type StartContext, refuseCircularCall, freezeRunbook } from './start.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { withParamsOfMode } from '../../prepare/open-values.ts';

export interface RunbookEdit {
  view: EditedRunbook;
  /** Null if the edited version cannot be used. `view.problem` gives the reason. */
  taken: { snapshot: RunSnapshot; dropped: string[]; signature: string } | null;
}

/** Returns null if no runbook has changed. A missing file is ignored, because the run has its own snapshot. */
export function findRunbookEdit(sources: StartContext, runState: RunState): RunbookEdit | null {
  if (runState.order.length === 0) return null; // A scenario has no steps to update.
  const byPath = new Map(runbooksIn(runState.plan.snapshot).map((runbook) => [runbook.path, runbook]));
  const texts = [...byPath.values()].map((before) => ({ before, now: findAgain(sources, before) }));
  const problem = texts.find(({ now }) => now instanceof EngineError)?.now;
  const runbooks = texts.flatMap(({ before, now }) =>
    now === null || now instanceof EngineError || now.runbook.sha256 === before.sha256
      ? []
      : [{ id: before.front.id, before: before.sha256, now: now.runbook.sha256 }],
  );
  if (problem instanceof EngineError)
    return { view: { runbooks, ...NO_STEPS, problem: describeError(problem) }, taken: null };
  if (runbooks.length === 0) return null;
  try {
    const signature =
      texts
        .flatMap(({ now }) => (now === null || now instanceof EngineError ? [] : [now.signature.state]))
        .find((state) => state !== 'signed') ?? 'signed';
    return compare(runState, freezeNewText(sources, runState), runbooks, signature);
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { view: { runbooks, ...NO_STEPS, problem: describeError(thrown) }, taken: null };
  }
}

const NO_STEPS = { changed: [], added: [], removed: [], done: [] };

/** Looks up the runbook by its original path, then by ID. Returns an error if it exists but is invalid. */
function findAgain({ findRunbook }: StartContext, { path, front }: Runbook): FoundRunbook | EngineError | null {
  for (const name of [path, front.id]) {
    try {
      const found = findRunbook(name);
      if (found.runbook.front.id === front.id) return found;
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      if (thrown.code !== 'not-found') return thrown;
    }
  }
  return null;
}

/** Returns true if an edit can no longer affect the step because it has finished, was skipped or is in progress. */
function isPast(step: StepState): boolean {
  return isSettled(step) || step.state === 'running' || isAtWork(step);
}

export function isAtWork({ effect, retrying, undoing }: StepState): boolean {
  return effect !== null || retrying !== null || undoing !== null;
}

function hasBegun({ startedAt, finishedAt, jumpedTo }: StepState): boolean {
  return startedAt !== null || finishedAt !== null || jumpedTo;
}

interface NewText {
  snapshot: RunSnapshot;
  /** The steps in the current files, keyed by path. */
  written: ReadonlyMap<string, Step>;
}

function freezeNewText(sources: StartContext, runState: RunState): NewText {
  const runDir = runState.created.run_dir;
  const { snapshot } = runState.plan;
  const written = new Map<string, Step>();
  const calls: Record<string, RunbookSnapshot> = {};
  const freeze = (scope: string, read: Runbook, chain: readonly string[]): RunbookSnapshot => {
    const text = withParamsOfMode(read, runState.mode);
    for (const step of text.steps) written.set(pathInScope(scope, step.id), step);
    const before = scope === '' ? snapshot.root : snapshot.calls[scope];
    const runbook = before === undefined ? text : keepPastSteps(runState, scope, before.runbook, text);
    for (const { id, block } of runbook.steps) {
      if (block.kind !== 'call') continue;
      const path = pathInScope(scope, id);
      const known = runState.steps.get(path);
      const old = snapshot.calls[path];
      const called =
        known !== undefined && isPast(known) && known.state !== 'running' && old !== undefined
          ? old.runbook
          : sources.findRunbook(block.runbook).runbook;
      refuseCircularCall(chain, runbook, called);
      calls[path] = freeze(path, called, [...chain, called.front.id]);
    }
    const given = before === undefined ? {} : givenValues(sources, before, { runbook, mode: runState.mode, runDir });
    return freezeRunbook(sources, runbook, { given, mode: runState.mode, runDir, complete: scope === '' });
  };
  const { path, front } = snapshot.root.runbook;
  const found = findAgain(sources, snapshot.root.runbook);
  if (found instanceof EngineError) throw found;
  if (found === null)
    throw new EngineError('not-found', `Runbook ${path} no longer exists.`, {
      hint: 'Restore the file, or continue with the previous version.',
    });
  return {
    snapshot: { format: 1, root: freeze('', found.runbook, [front.id]), calls, measured: snapshot.measured },
    written,
  };
}

/** Returns the parameters that the user supplied at the start. Defaults are resolved again from the edited runbook. */
function givenValues(
  sources: StartContext,
  before: RunbookSnapshot,
  { runbook, mode, runDir }: { runbook: Runbook; mode: RunState['mode']; runDir: string },
): Record<string, string> {
  const byItself = freezeRunbook(sources, before.runbook, { mode, runDir }).params;
  return Object.fromEntries(
    Object.entries(before.params).filter(
      ([name, value]) =>
        byItself[name] !== value && runbook.front.params?.[name] !== undefined && !before.open.includes(name),
    ),
  );
}

/**
 * Merges the edited runbook with the previous version of each past step. Steps that have started are kept even if the
 * edit removes them.
 */
function keepPastSteps(runState: RunState, scope: string, before: Runbook, now: Runbook): Runbook {
  const stateOf = (id: string): StepState | undefined => runState.steps.get(pathInScope(scope, id));
  const old = new Map(before.steps.map((step) => [step.id, step]));
  const steps = now.steps.map((step): Step => {
    const known = stateOf(step.id);
    const earlier = old.get(step.id);
    return known !== undefined && earlier !== undefined && isPast(known) ? { ...earlier, phase: step.phase } : step;
  });
  const phases: Phase[] = now.phases.map((phase) => ({ ...phase, steps: [...phase.steps] }));
  before.steps.forEach((step, index) => {
    const known = stateOf(step.id);
    if (steps.some(({ id }) => id === step.id) || known === undefined || !hasBegun(known)) return;
    const previous = before.steps[index - 1]?.id;
    const phase = phases.find(({ id }) => id === step.phase) ?? phases.find((one) => one.steps.length > 0);
    if (phase === undefined) return;
    steps.splice(steps.findIndex(({ id }) => id === previous) + 1, 0, { ...step, phase: phase.id });
    phase.steps.push(step.id);
  });
  return { ...now, steps, phases };
}

function compare(
  runState: RunState,
  { snapshot, written }: NewText,
  runbooks: EditedRunbook['runbooks'],
  signature: string,
): RunbookEdit {
  const differs = ({ plan }: StepState): boolean => {
    const now = written.get(plan.path);
    return now !== undefined && (now.sha256 !== plan.sha256 || now.prose !== plan.prose || now.title !== plan.title);
  };
  const removed = runState.order.filter((step) => !written.has(step.plan.path) && !isPast(step));
  const paths = (steps: readonly StepState[]): string[] => steps.map(({ plan: { path } }) => path);
  return {
    view: {
      runbooks,
      problem: null,
      removed: paths(removed),
      changed: paths(runState.order.filter((step) => !isPast(step) && differs(step))),
      done: paths(runState.order.filter((step) => isPast(step) && differs(step))),
      added: [...written.keys()].filter((path) => !runState.steps.has(path)),
    },
    taken: { snapshot, dropped: paths(removed.filter(hasBegun)), signature },
  };
}
