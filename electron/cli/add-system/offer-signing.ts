import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { AddedSystem } from '../../contract/add-system.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import { planSigning, signFiles } from '../../engine/features/system-plan/save-plan.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Dialog } from '../prove/dialog.ts';

/**
 * Shows the files and offers to sign them. The signature covers exactly the bytes that were shown.
 * @returns whether the files were signed
 */
export async function offerSigning(
  dialog: Dialog,
  { sign_paths: paths, files }: Pick<AddedSystem, 'sign_paths' | 'files'>,
  by: string,
): Promise<boolean> {
  const { session } = dialog;
  // Signing a folder would cover more files than are shown here.
  if (!paths.every((path) => files.some((file) => file.path === path))) return false;
  try {
    const folder = await session.signing();
    const plans = planSigning(folder, paths);
    for (const file of files) {
      session.terminal.line(`\n${session.terminal.paint('bold', file.path)}`, '');
      for (const line of readFileSync(file.path, 'utf8').trimEnd().split(/\r?\n/u))
        session.terminal.line(`  ${line}`.trimEnd());
    }
    const covered = new Set(plans.flatMap((plan) => plan.files.map(({ path }) => path)));
    const others = [...covered].filter((name) => !files.some((one) => basename(one.path) === name));
    if (others.length > 0) dialog.say(`\nThe signature also covers ${others.join(', ')}.`);
    await dialog.discardTypedLines();
    const these = files.length === 2 ? 'both files' : 'these files';
    if (!(await dialog.agrees(`\nSign ${these} as ${by}, confirming that you have reviewed them?`, false)))
      return false;
    await signFiles(folder, plans, by);
    return true;
  } catch (thrown) {
    if (thrown instanceof EngineError) dialog.say(describeError(thrown));
    else if (!(thrown instanceof QuestionCancelled)) throw thrown;
    return false;
  }
}
