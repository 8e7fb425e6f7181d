/** A run as a checklist for the projector. It contains no notes and no output. */
import { z } from 'zod';
import { shellPipeline } from '../quoting.ts';
import { type RunView, StepStatus, type StepView } from '../run.ts';
import { countedSteps, judgeRun } from './outcome.ts';
import { describeWalk, WalkAnswer } from './walk.ts';
import { PLAIN_STATEMENTS } from './confirm-statement.ts';

export const ChecklistRow = z.object({
  number: z.int(),
  title: z.string(),
  state: StepStatus,
  answer: WalkAnswer.nullable(),
  is_simulated: z.boolean(),
});
export type ChecklistRow = z.infer<typeof ChecklistRow>;

export const ChecklistStep = z.object({
  number: z.int(),
  title: z.string(),
  owner: z.string().nullable(),
  planned_s: z.number().nullable(),
  started_at: z.string().nullable(),
  prose: z.string(),
  /** What the step asks beyond its text: a question with its options, a message, or what to confirm. */
  details: z.array(z.string()),
  command: z.string().nullable(),
  advice: z.string().nullable(),
});
export type ChecklistStep = z.infer<typeof ChecklistStep>;

export const Checklist = z.object({ rows: z.array(ChecklistRow), current: ChecklistStep.nullable() });
export type Checklist = z.infer<typeof Checklist>;

export const ProjectedRehearsal = z.object({
  rehearsal: z.string(),
  checklist: Checklist,
  /** The recovery time is the time since this moment, in epoch milliseconds. */
  clock_start: z.number(),
  recovery_s: z.number().nullable(),
  rto_s: z.number().nullable(),
  result: z.object({ title: z.string(), summary: z.string() }).nullable(),
});
export type ProjectedRehearsal = z.infer<typeof ProjectedRehearsal>;

export function listStepDetails({ audiences }: RunView, { asks, title, prose }: StepView): string[] {
  const known = [title, prose, ...Object.values(PLAIN_STATEMENTS)].join('\n');
  const isNew = (text: string): boolean => !known.includes(text.trim());
  if (asks?.kind === 'decide') return [asks.question, ...asks.options.map(({ label }) => label)].filter(isNew);
  if (asks?.kind === 'notify') {
    const audience = audiences.find(({ id }) => id === asks.audience)?.title ?? asks.audience;
    return [`To: ${audience}`, asks.draft].filter(isNew);
  }
  return asks?.kind === 'manual' ? [asks.confirm, ...asks.checklist].filter(isNew) : [];
}

export function toChecklistStep(view: RunView, step: StepView): ChecklistStep {
  return {
    number: step.number,
    title: step.title,
    owner: step.role,
    planned_s: step.budget_s,
    started_at: step.started_at,
    prose: step.prose,
    details: listStepDetails(view, step),
    command: step.commands.length === 0 ? null : (scriptOf(step.commands) ?? shellPipeline(step.commands)),
    advice: step.is_walked === true ? describeWalk(step.kind) : null,
  };
}

export function toChecklist(view: RunView): Checklist {
  const current = view.steps.find(({ id }) => id === view.current);
  const rows = countedSteps(view).map(({ number, title, state, walked, simulated }) => ({
    number,
    title,
    state,
    answer: walked?.answer ?? null,
    is_simulated: simulated,
  }));
  return { rows, current: current === undefined ? null : toChecklistStep(view, current) };
}

/** Each step that was talked through moves the clock by the difference between its planned time and its discussion. */
export function clockStartOf({ outage_at, begun_at, coverage }: RunView): number {
  const { planned_s = 0, discussed_s = 0 } = coverage?.walk ?? {};
  return Date.parse(outage_at ?? begun_at ?? '') - (planned_s - discussed_s) * 1000;
}

export function projectRehearsal(view: RunView): ProjectedRehearsal {
  const outcome = judgeRun(view);
  return {
    rehearsal: view.title,
    checklist: toChecklist(view),
    clock_start: clockStartOf(view),
    recovery_s: view.rto.achieved_s,
    rto_s: view.rto.target_s,
    result: outcome === null ? null : { title: outcome.title, summary: outcome.summary },
  };
}

/** Returns the text of a shell script, which its quoting as one argument would make unreadable. */
export function scriptOf(commands: readonly (readonly string[])[]): string | null {
  const [program, option, script = '', ...rest] = commands.flat();
  return program === 'bash' && option === '-c' && rest.length === 0 && script.includes('\n') ? script : null;
}
