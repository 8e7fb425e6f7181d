/** The options and the output of mongorestore. */
import type { StepAction } from '../../../contract/step.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { type LoadTarget, script, stagedFile } from '../core/load-target.ts';

export const SYSTEM_DATABASES = ['admin', 'config', 'local'];

/** Bypasses validation, because a collection can contain documents that predate its validator. */
export const MONGORESTORE_OPTIONS = ['--stopOnError', '--bypassDocumentValidation'];

/** Cuts the message at the first brace, because the rest contains document data. */
export const mongoErrorMessage = (printed: string): string =>
  /(?:Failed|error connecting to host): ([^{\n]*)/u.exec(printed)?.[1]?.replace(/[\s:]+$/u, '') ?? 'no error message';

export function summarizeRestore(stderr: string): { result: string; error: string } {
  const [, restored, failed = ''] = /(\d+) document\(s\) restored successfully\. (\d+) document/u.exec(stderr) ?? [];
  const result = restored === undefined ? '' : `${restored} restored, ${failed} failed`;
  return { result, error: mongoErrorMessage(stderr) };
}

const RESTORE = scriptFile(new URL('./restore.sh', import.meta.url));

/** Returns a command for the target's host that loads the dump from stdin. */
export function restoreCommand(target: LoadTarget, form: string, options: readonly string[] = []): string[] {
  const restore = target.withLogin(['mongorestore', ...MONGORESTORE_OPTIONS, ...options]);
  return script([RESTORE], form, ...restore);
}

const REPLAY = scriptFile(new URL('./replay.sh', import.meta.url));

export const replayOplog = (target: LoadTarget): StepAction => ({
  title: 'Replay the oplog (if the dump has one)',
  run: target.onMachine(script([REPLAY], ...target.withLogin(['mongorestore', ...MONGORESTORE_OPTIONS])), true),
  stdin: stagedFile(target, 'oplog'),
  hides_rows: 'mongodb',
  on_failure: {
    left: 'The dump is loaded, but lacks writes that were made while it was taken. Replaying them requires the role root.',
  },
});

/** mongorestore exits with 0 even if it has skipped every file. */
export const HAS_DOCUMENTS: StepAction['verify'] = [
  { title: 'Documents were restored without failures', stdout: { matches: '^[1-9]\\d* restored, 0 failed$' } },
];
