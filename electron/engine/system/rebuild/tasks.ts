/** Finds the task that an action names. */
import { EngineError } from '../../../contract/errors.ts';
import { checkTarget, chooseSnapshot } from './check-tasks.ts';
import { createAccounts, waitForDatabase } from './database-tasks.ts';
import { handOver, moveHost } from './hand-over.ts';
import { findEndpoint, requestPage } from './health-tasks.ts';
import { createFolders, extractFiles, extractFilesInData } from './install-tasks.ts';
import { checkOldSite } from './old-site.ts';
import { platformOf } from './platforms.ts';
import type { RebuildTask, TaskContext, TaskResult } from './task.ts';

const COMMON: Readonly<Record<string, RebuildTask>> = {
  'select-snapshot': chooseSnapshot,
  'check-target': checkTarget,
  'old-site': checkOldSite,
  folders: createFolders,
  files: extractFiles,
  'files-in-data': extractFilesInData,
  'database-up': waitForDatabase,
  'database-accounts': createAccounts,
  'health-endpoint': findEndpoint,
  'health-request': requestPage,
  'hand-over': handOver,
  'move-host': moveHost,
};

export async function runTask(name: string, context: TaskContext): Promise<TaskResult> {
  const task = COMMON[name] ?? platformOf(context.snapshot()).tasks[name];
  if (task !== undefined) return task(context);
  throw new EngineError('refused', 'The snapshot is of another kind than the system file says.', {
    hint: 'Choose another snapshot.',
  });
}
