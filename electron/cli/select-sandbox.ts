/** Applies `rehearse --sandbox`, or asks for a sandbox server if the rehearsal does not fit on this laptop. */
import { failIfCancelled } from './run-in-terminal/before-start.ts';
import type { RunOptions } from './run-options.ts';
import type { Session } from './session.ts';
import { isInteractiveSession } from './terminal.ts';

export type RehearsalOptions = RunOptions & { sandbox?: string; acceptHostKey?: string[] };

export async function selectSandbox(session: Session, systems: string[], options: RehearsalOptions): Promise<void> {
  const isAsked = isInteractiveSession(session) && options.answers === undefined && options.jsonLines !== true;
  if (options.sandbox === undefined && !isAsked) return;
  const { offerSandbox } = await import('./add-system/ask-sandbox.ts');
  const { contextOf } = await import('./add-system/context.ts');
  const context = contextOf(session, options, new AbortController().signal);
  await failIfCancelled(() => offerSandbox(context, systems, options.sandbox));
}
