/** Repeats an SSH login after each host key that the user accepts. */
import { EngineError } from '../../contract/errors.ts';
import { describeHostKey, type HostKey, hostKeyAdvice } from '../../contract/host-key.ts';
import { acceptHostKey } from '../../engine/audit-log/journal/host-keys.ts';
import { HostKeyError } from '../../engine/snapshots/sources/host-access.ts';
import { readNamedKeys } from '../accept-host-keys.ts';
import type { Dialog } from '../prove/dialog.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Session } from '../session.ts';

export interface LoginContext {
  session: Session;
  options: { acceptHostKey?: string[]; by: string };
  dialog: Dialog | null;
}

export async function withHostKeys<T>({ session, options, dialog }: LoginContext, logIn: () => Promise<T>): Promise<T> {
  const trusted = readNamedKeys(options.acceptHostKey ?? [], options.by, {}).map(({ fingerprint }) => fingerprint);
  for (;;) {
    try {
      return await logIn();
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      const key = thrown instanceof HostKeyError ? thrown.key : thrown.hostKey;
      if (key === undefined) throw thrown;
      // Each fingerprint is used once, so a host that keeps rejecting it ends the loop.
      const at = trusted.indexOf(key.fingerprint);
      if (at === -1) await askHostKey(dialog, key);
      else trusted.splice(at, 1);
      acceptHostKey(session.writer().journal, key, { by: options.by, unattended: false });
    }
  }
}

async function askHostKey(dialog: Dialog | null, key: HostKey): Promise<void> {
  if (dialog === null)
    throw new EngineError('waiting', describeHostKey(key), {
      reason: 'host-key',
      hint: `If it is correct, add --accept-host-key ${key.fingerprint}. ${hostKeyAdvice(key)}`,
    });
  dialog.say(describeHostKey(key));
  dialog.say(hostKeyAdvice(key));
  await dialog.discardTypedLines();
  if (!(await dialog.agrees('Trust this host key?', false))) throw new QuestionCancelled('declined');
}
