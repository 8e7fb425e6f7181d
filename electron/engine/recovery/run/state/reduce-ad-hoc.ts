/** The reducer for parameter changes, restore point selections, ad-hoc commands and status updates. */
import type { RunEvent } from '../../../../contract/run/events.ts';
import { requireStep, type RunState, type StepState } from './state.ts';

export type AdHocEvent = Extract<RunEvent, { type: `${'value' | 'copy' | 'command' | 'status'}.${string}` }>;

export const isAdHocEvent = (event: RunEvent): event is AdHocEvent =>
  /^(?:value|copy|command|status)\./u.test(event.type);

export function applyAdHocEvent(run: RunState, event: AdHocEvent): void {
  const at = event.wall;
  switch (event.type) {
    case 'value.changed':
      noteReplacedCopy(run, event.data.name);
      run.changedValues.push({ ...event.data, at });
      run.ownValues.set(event.data.name, event.data.now);
      return;
    case 'value.passed': {
      const call = requireStep(run, event.data.call);
      call.called = { ...call.called, ...event.data.params };
      return;
    }
    case 'copy.chosen':
      run.chosenCopies.set(event.data.slot, event.data);
      return;
    case 'command.started':
      run.commands.push({ ...event.data, at, state: 'running', end: null, kept: null });
      return;
    case 'command.ended': {
      const { number, ...end } = event.data;
      return changeCommand(run, number, { end, state: end.problem === null ? 'succeeded' : 'failed' });
    }
    case 'command.kept':
      return changeCommand(run, event.data.number, { kept: event.data.output });
    case 'status.told':
      run.statusUpdates.push({ ...event.data, at });
  }
}

function noteReplacedCopy({ chosenCopies, replacedCopies, order }: RunState, slot: string): void {
  const copy = chosenCopies.get(slot);
  if (copy === undefined) return;
  const done = order.flatMap(({ plan, state, finishedAt }) =>
    state === 'succeeded' && finishedAt !== null ? [[plan.path, finishedAt.wall] as const] : [],
  );
  replacedCopies.push({ copy, done: new Map(done) });
}

function changeCommand(run: RunState, number: number, change: Partial<RunState['commands'][number]>): void {
  run.commands = run.commands.map((one) => (one.number === number ? { ...one, ...change } : one));
}

/** A terminal can stay open for a long time, so it is also flagged if an approval becomes pending meanwhile. */
export function markRunningCommand(run: RunState, { waitingFor, plan: { path } }: StepState): void {
  const last = run.commands.at(-1);
  if (waitingFor === 'approval' && last?.state === 'running' && !last.open_approvals.includes(path))
    changeCommand(run, last.number, { open_approvals: [...last.open_approvals, path] });
}

/** When another process resumes the run, the outcome of any running command is unknown. */
export function forgetRunningCommands(run: RunState): void {
  run.commands = run.commands.map((one) => (one.state === 'running' ? { ...one, state: 'unknown' } : one));
}
