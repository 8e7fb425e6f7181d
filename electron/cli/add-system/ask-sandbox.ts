/** Saves a sandbox server, and offers one if a rehearsal does not fit on this laptop. */
import { describeLaptopShortage } from '../../contract/disk-space.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import { SANDBOX_EFFECTS, type SandboxChoice } from '../../contract/sandbox-choice.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import { chooseSandbox, findOversized } from '../../engine/features/editing/choose-sandbox.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { type LoginContext, withHostKeys } from './ask-host-keys.ts';

export async function saveSandbox(
  context: LoginContext,
  choice: Omit<SandboxChoice, 'by'>,
  notice = [SANDBOX_EFFECTS],
) {
  const { session, options } = context;
  const folder = await session.signing();
  if (choice.address !== null) session.terminal.progress(...notice, 'Testing the sandbox server…');
  const saved = await withHostKeys(context, () => chooseSandbox(folder, { ...choice, by: options.by }));
  const names = joinWithAnd(saved.systems.map(systemName));
  return { ...saved, summary: `${names} will be rehearsed on ${choice.address ?? 'this laptop'}.` };
}

/** @param given The value of `--sandbox`. Without it, only a person at a terminal is asked. */
export async function offerSandbox(context: LoginContext, systems: string[], given: string | undefined): Promise<void> {
  const { session, dialog } = context;
  if (given !== undefined)
    return session.terminal.progress((await saveSandbox(context, { systems, address: given })).summary);
  const oversized = dialog === null ? null : findOversized(session.writer(), systems);
  if (dialog === null || oversized === null) return;
  dialog.say(describeLaptopShortage('a full rehearsal', oversized.needed, oversized.free));
  dialog.say(SANDBOX_EFFECTS);
  await dialog.discardTypedLines();
  for (;;) {
    try {
      const address = await dialog.ask('Sandbox server for rehearsals (ssh://USER@HOST, or Enter for none): ');
      if (address !== '') dialog.say((await saveSandbox(context, { systems: oversized.systems, address }, [])).summary);
      return;
    } catch (thrown) {
      if (thrown instanceof QuestionCancelled || !(thrown instanceof EngineError)) throw thrown;
      dialog.say(describeError(thrown));
    }
  }
}
