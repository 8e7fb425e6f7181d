/** Flattens a run into one list of steps. The steps of a called runbook follow their call step. */
import type { Phase, Runbook, Step } from '../../../../contract/runbook.ts';
import type { StepBlock } from '../../../../contract/step.ts';
import type { RunSnapshot } from '../../../../contract/run/snapshot.ts';

export interface PlannedStep {
  path: string; // the step id, or `parent/child`
  index: number; // position in the list
  /** Path of the call that this step belongs to, or '' for the root runbook. */
  scope: string;
  parent: string | null; // the calling step
  number: number;
  lane: number; // 0 is the main lane
  phase: string;
  title: string;
  prose: string;
  sha256: string; // hash of the step's block
  needs: readonly string[];
  block: StepBlock;
  /** Set if this step is the fallback for another step while a service is down. */
  standsInFor: string | null;
}

export interface RunPlan {
  snapshot: RunSnapshot;
  steps: readonly PlannedStep[];
  byPath: ReadonlyMap<string, PlannedStep>;
  phases: readonly { id: string; title: string; budget: string | undefined }[];
}

export function planRun(snapshot: RunSnapshot): RunPlan {
  const flat = flatten(snapshot, snapshot.root.runbook, '', null);
  const lanes = laneOf(flat);
  const steps = flat.map((step, index) => ({ ...step, index, number: index + 1, lane: lanes.get(step.path) ?? 0 }));
  const phases: readonly Phase[] = snapshot.root.runbook.phases;
  return {
    snapshot,
    steps,
    byPath: new Map(steps.map((step) => [step.path, step])),
    phases: phases.filter((phase) => phase.steps.length > 0).map(({ id, title, budget }) => ({ id, title, budget })),
  };
}

/**
 * Returns the runbook of a scope. A missing scope means that the snapshot is corrupt, so this throws a plain `Error`.
 */
export function runbookOf(plan: RunPlan, scope: string): Runbook {
  if (scope === '') return plan.snapshot.root.runbook;
  const called = plan.snapshot.calls[scope];
  if (called === undefined) throw new Error(`the run snapshot has no runbook for call ${scope}`);
  return called.runbook;
}

/** Returns the statement to attest if the step's check, inline or referenced by id, is a manual attestation. */
export function attestationOf(
  plan: RunPlan,
  { block, scope }: PlannedStep,
): { statement: string; by?: string[] | undefined } | null {
  if (block.kind !== 'check') return null;
  const { check } = block;
  const probe = typeof check === 'string' ? runbookOf(plan, scope).checks.find(({ id }) => id === check)?.block : check;
  return probe?.kind === 'attest' ? probe : null;
}

type Unplaced = Omit<PlannedStep, 'index' | 'number' | 'lane'>;

function flatten(snapshot: RunSnapshot, runbook: Runbook, scope: string, callPhase: string | null): Unplaced[] {
  const standIns = new Map(
    runbook.steps.flatMap((step) =>
      step.block.alternate?.step === undefined ? [] : [[step.block.alternate.step, pathInScope(scope, step.id)]],
    ),
  );
  return runbook.steps.flatMap((step: Step) => {
    const path = pathInScope(scope, step.id);
    const own: Unplaced = {
      path,
      scope,
      parent: scope === '' ? null : scope,
      phase: callPhase ?? step.phase,
      title: step.title,
      prose: step.prose,
      sha256: step.sha256,
      needs: step.needs.map((need) => pathInScope(scope, need)),
      block: step.block,
      standsInFor: standIns.get(step.id) ?? null,
    };
    const called = step.block.kind === 'call' ? snapshot.calls[path] : undefined;
    return called === undefined ? [own] : [own, ...flatten(snapshot, called.runbook, path, own.phase)];
  });
}

/**
 * Returns true if this step stops the RTO clock. If a calling runbook has its own `restores_service` step, the one in
 * the called runbook is ignored.
 */
export function restoresService(plan: RunPlan, { block, scope }: PlannedStep): boolean {
  if (block.restores_service !== true) return false;
  return callersOf(scope).every(
    (outer) => !runbookOf(plan, outer).steps.some((step) => step.block.restores_service === true),
  );
}

/** Returns the enclosing scopes. For `a/b`, these are the root scope and `a`. */
function callersOf(scope: string): string[] {
  return scope === '' ? [] : scope.split('/').map((_, index, ids) => ids.slice(0, index).join('/'));
}

/** Returns the full path of a step id within a scope. */
export function pathInScope(scope: string, id: string): string {
  return scope === '' ? id : `${scope}/${id}`;
}

interface StepNode {
  path: string;
  before: readonly string[];
  depth: number;
}

/**
 * Assigns each step to a lane. A step continues the lane of a dependency if it is next on that dependency's longest
 * path. Otherwise it takes the lowest free lane or opens a new one. This keeps the longest path on one lane, and
 * runbook order breaks ties.
 */
function laneOf(steps: readonly Unplaced[]): Map<string, number> {
  const places = toStepNodes(steps);
  const heirs = longestPathSuccessors(places);
  const lanes = new Map<string, number>();
  const tails: StepNode[] = [];
  for (const place of places) {
    const isFree = (tail: StepNode, at: number): boolean => {
      const heir = heirs.get(tail.path);
      if (heir !== undefined && lanes.has(heir)) return true;
      const ends = heir === undefined || tails.findIndex((other) => heirs.get(other.path) === heir) < at; // it continues on another lane
      return ends && tail.depth < place.depth;
    };
    const continued = tails.findIndex((tail) => heirs.get(tail.path) === place.path);
    const free = continued >= 0 ? continued : tails.findIndex(isFree);
    const lane = free >= 0 ? free : tails.length;
    tails[lane] = place;
    lanes.set(place.path, lane);
  }
  return lanes;
}

/** The depth of a step is the length of the longest path to it. Teardown steps come after all others. */
function toStepNodes(steps: readonly Unplaced[]): StepNode[] {
  const depths = new Map<string, number>();
  return steps.map(({ path, needs, parent, block }) => {
    const before = needs.length > 0 ? needs : parent === null ? [] : [parent];
    const depth =
      block.teardown === true ? steps.length : 1 + Math.max(-1, ...before.map((need) => depths.get(need) ?? 0));
    depths.set(path, depth);
    return { path, before, depth };
  });
}

/** Maps each step to its successor on the longest path from it. */
function longestPathSuccessors(places: readonly StepNode[]): Map<string, string> {
  const heirs = new Map<string, { path: string; reach: number }>();
  for (const { path, before } of places.toReversed()) {
    const reach = 1 + (heirs.get(path)?.reach ?? 0);
    for (const need of before) {
      if (reach >= (heirs.get(need)?.reach ?? 0)) heirs.set(need, { path, reach });
    }
  }
  return new Map([...heirs].map(([need, { path }]) => [need, path]));
}
