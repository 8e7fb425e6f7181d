/** Finds the task that an action names. */
import { EngineError } from '../../../contract/errors.ts';
import { checkTarget, chooseSnapshot } from './check-tasks.ts';
import { createAccounts, waitForDatabase } from './database-tasks.ts';
import { handOver, moveSite } from './hand-over.ts';
import { mountClaim } from './kubernetes/claim-pod.ts';
import { platformOf } from './platforms.ts';
import type { RebuildTask, TaskContext, TaskResult } from './task.ts';

const COMMON: Readonly<Record<string, RebuildTask>> = {
  'select-snapshot': chooseSnapshot,
  'check-target': checkTarget,
  'old-site': (context) => platformOf(context.snapshot()).checkOldSite(context),
  'database-up': waitForDatabase,
  'database-accounts': createAccounts,
  'hand-over': handOver,
  'move-site': moveSite,
  // A restore in place needs this too, and selects no snapshot.
  'claim-pod': mountClaim,
};

export async function runTask(name: string, context: TaskContext): Promise<TaskResult> {
  const task = COMMON[name] ?? platformOf(context.snapshot()).tasks[name];
  if (task !== undefined) return task(context);
  throw new EngineError('refused', 'The snapshot is of another kind than the system file says.', {
    hint: 'Choose another snapshot.',
  });
}
