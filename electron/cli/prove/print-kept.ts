/** Prints what was saved and rehearsed, and offers to sign the files. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { AddedSystem } from '../../contract/add-system.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import { describeTried, type KeptRunbook } from '../../contract/proposed-check.ts';
import { isVerified } from '../../contract/nightly.ts';
import { formatElapsed, formatUtcDateTime } from '../../contract/wording.ts';
import { planSigning, signFiles } from '../../engine/features/system-plan/save-plan.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { printIsolation } from '../run-text.ts';
import type { Session } from '../session.ts';
import type { Dialog } from './dialog.ts';

export function printKept({ terminal }: Session, kept: KeptRunbook): void {
  const { id, files, steps, untried, good_until } = kept;
  const good = terminal.paint('green', '✓');
  terminal.line();
  terminal.line(`Saved ${files.map(({ path }) => path).join(' and ')}. The runbook ID is ${id}.`);
  for (const proof of [kept.proof, ...kept.other_proofs]) {
    for (const { title, ok, found } of proof.checks)
      terminal.line(`  ${ok ? good : terminal.paint('red', '✕')} ${title}: ${found}`);
    const until = good_until === null ? '' : ` until ${formatUtcDateTime(good_until)}`;
    const key = proof.level === 'key-proven' ? 'The key decrypts the stored secrets. ' : '';
    terminal.line(
      isVerified(proof.outcome)
        ? `${key}${proof.backup.name} is verified${until} (restore test ${proof.id}).`
        : terminal.paint('red', `Not verified: ${proof.summary}`),
    );
  }
  terminal.line();
  for (const { title, tried, took_ms } of steps)
    terminal.line(
      tried
        ? `  ${good} ${title} (${formatElapsed(took_ms ?? 0)})`
        : `  ${terminal.paint('amber', '? Not tested:')} ${title}`,
    );
  terminal.line(untried ?? describeTried(kept));
  printIsolation(terminal, kept.rehearsal ?? {});
}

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

export function printNextSteps({ terminal, command }: Session, kept: KeptRunbook, isSigned: boolean): void {
  const { id, sign_path, rehearsal } = kept;
  terminal.line();
  if (isSigned) terminal.line('Signed both files.');
  if (rehearsal?.ok === false) terminal.line(`Diagnose: ${command(['status', rehearsal.run])}`);
  terminal.line(`Review:   ${command(['runbook', 'show', id])}`);
  if (!isSigned) terminal.line(`Sign:     ${command(['runbook', 'add', sign_path, '--sign'])}`);
  terminal.line(`Check:    ${command(['ready', id])}`);
  terminal.line(`Rehearse: ${command(['rehearse', id])}`);
}
