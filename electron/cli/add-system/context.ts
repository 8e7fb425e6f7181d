import { accountName } from '../../engine/base/platform/account-name.ts';
import type { BackupSearch } from '../../engine/features/add-system/found-backups.ts';
import { Dialog } from '../prove/dialog.ts';
import { openBackup } from '../prove/open-backup.ts';
import { withProgressLine } from '../prove/print-restore-test.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import type { WithProgress } from './draft.ts';
import type { AddOptions } from './options.ts';
import { withHostKeys } from './ask-host-keys.ts';

export interface AddContext<Options = AddOptions> {
  session: Session;
  options: Options & { by: string };
  /** Null if nobody can be asked. */
  dialog: Dialog | null;
  withProgress: WithProgress;
}

/** `prove` uses this context too, so the options of `system add` are optional. */
export type FinishContext = AddContext<Partial<AddOptions>>;

export function contextOf<Options extends { by?: string; acceptHostKey?: string[] }>(
  session: Session,
  options: Options,
  signal: AbortSignal,
): AddContext<Options> {
  const by = options.by ?? accountName();
  const dialog = isInteractiveSession(session) ? new Dialog(session, signal) : null;
  const login = { session, options: { ...options, by }, dialog };
  const withProgress: WithProgress = (work) =>
    withProgressLine(session, (onProgress, pause) => {
      const unlock: BackupSearch['unlock'] = (source, typed, onRecognised) => {
        pause();
        return withHostKeys(login, () => openBackup(session, source, signal, typed, onRecognised));
      };
      return work({ by, signal, onProgress, unlock, logIn: (open) => withHostKeys(login, open), onPrompt: pause });
    });
  return { ...login, withProgress };
}
