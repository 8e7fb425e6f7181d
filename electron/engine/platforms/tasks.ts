/** Runs the task that an action names. */
import { EngineError } from '../../contract/errors.ts';
import { createTurns } from '../base/platform/turns.ts';
import { checkOldSite, checkTarget, chooseSnapshot } from './check-tasks.ts';
import { configureServer, createAccounts, restartServer, waitForDatabase } from '../rebuild/database-tasks.ts';
import { runClientChecks } from '../health/client-task.ts';
import { handOver, moveSite } from './hand-over.ts';
import { VELERO_TASKS } from './kubernetes/velero/restore-tasks.ts';
import { dryRunClaimPod, mountClaim } from './kubernetes/rebuild/claim-pod.ts';
import { platformOf } from './registry.ts';
import type { Runner, Runners, SomeRunners, TaskContext, TaskResult } from '../rebuild/task.ts';
import { compareWithProduction } from './compare-task.ts';
import { withImageServer } from './kubernetes/rebuild/serve-images.ts';
import {
  isTaskName,
  parseTaskArgs,
  type TaskName,
  TASKS,
  unsupportedTask,
} from '../runbooks/system-file/rebuild/declared-tasks.ts';

const COMMON_TASKS: SomeRunners = {
  'select-snapshot': chooseSnapshot,
  'check-target': checkTarget,
  'old-site': checkOldSite,
  'database-up': waitForDatabase,
  'database-accounts': createAccounts,
  'database-settings': configureServer,
  'database-restart': restartServer,
  compare: compareWithProduction,
  'hand-over': handOver,
  'client-checks': runClientChecks,
  'move-site': moveSite,
  'claim-pod': withImageServer(mountClaim),
  'claim-pod-dry-run': dryRunClaimPod,
  ...VELERO_TASKS,
} satisfies Runners<'common'>;

const takeTurn = createTurns();

function queueOf(name: TaskName, { hosts, isLive }: TaskContext): string | null {
  // Systems share the signature of their folder, which must not be renewed while another file in it is being changed.
  if (name === 'move-site') return 'system files';
  const { queue } = TASKS[name];
  if (queue === undefined) return null;
  if (!isLive) return `${queue} in a sandbox`;
  return hosts === null ? null : `${queue} on ${hosts.now.host}:${hosts.now.port}`;
}

function bindRunner<Name extends TaskName>(name: Name, context: TaskContext): () => Promise<TaskResult> {
  const runners = name in COMMON_TASKS ? COMMON_TASKS : platformOf(context.snapshot()).tasks;
  const runner: Runner<Name> | undefined = runners[name];
  if (runner === undefined)
    throw new EngineError('refused', 'The snapshot is of another kind than the system file says.', {
      hint: 'Choose another snapshot.',
    });
  const args = parseTaskArgs(name, context.args);
  return () => runner({ ...context, args });
}

/** The name and the arguments are as a run stores them, so they may come from another release. */
export async function runTask(name: string, context: TaskContext): Promise<TaskResult> {
  if (!isTaskName(name)) throw unsupportedTask(name);
  const run = bindRunner(name, context);
  const queue = queueOf(name, context);
  return queue === null ? run() : takeTurn(queue, run, context.signal);
}
