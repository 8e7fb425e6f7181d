/** Long work of the window, such as adding a server or packing a kit. It continues on other screens. */
import { z } from 'zod';
import { none } from './method-shapes.ts';

export const TaskStage = z.object({
  id: z.string(),
  title: z.string(),
  /** `done` says that the work has moved on, and nothing about its result. */
  state: z.enum(['pending', 'running', 'done']),
  doing: z.string(),
  done_bytes: z.number().nullable(),
  total_bytes: z.number().nullable(),
  left_ms: z.number().nullable(),
  /** The time before `running_since`, which is null unless the stage is running. */
  spent_ms: z.number(),
  running_since: z.number().nullable(),
});
export type TaskStage = z.infer<typeof TaskStage>;

export const LongTask = z.object({
  id: z.int(),
  /** `proposal` updates what a scan has proposed. */
  kind: z.enum(['add', 'proposal', 'restore', 'checks', 'refresh', 'edit', 'kit', 'replicate', 'normal', 'provision']),
  /** The runbook of `checks`, the system of `refresh` and `edit`, or the incident of `normal`. */
  subject: z.string(),
  title: z.string(),
  /** An `ended` task has a result that waits on its screen. */
  state: z.enum(['running', 'stopping', 'ended']),
  stages: z.array(TaskStage),
});
export type LongTask = z.infer<typeof LongTask>;

export const TASK_METHODS = {
  'task.list': { params: none, result: z.object({ tasks: z.array(LongTask) }) },
  'task.cancel': { params: z.strictObject({ task: z.int() }), result: none },
  /** The result of an ended task has been shown. */
  'task.dismiss': { params: z.strictObject({ kind: LongTask.shape.kind }), result: none },
} as const;
