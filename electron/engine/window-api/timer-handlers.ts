/** IPC handlers for installing and removing the nightly schedule. */
import { quoteArgument } from '../../contract/quoting.ts';
import type { DataFolderOptions } from '../data-folder/open/folder-options.ts';
import { hasLauncher, isTimerActive, previewTimer, removeTimer } from '../features/nightly/timer.ts';
import { readTimer } from '../data-folder/open/read-timer.ts';
import { resolveTypedPath } from './backup-opener.ts';
import type { Handlers } from './serve-page.ts';
import { resolveChannels, setNightlyTimer } from '../features/tasks/timer.ts';

export function timerHandlers(host: DataFolderOptions) {
  return {
    'timer.view': async () => {
      const timer = readTimer(host);
      if (timer === null || !hasLauncher(timer) || !(await isTimerActive(host, timer))) return null;
      const { system, job, warnings = [] } = timer;
      return {
        system,
        at: job.at,
        command: job.argv.map((word) => quoteArgument(word, process.platform)).join(' '),
        note: previewTimer(host, timer).note,
        warnings,
      };
    },
    'timer.set': async ({ at, mail, webhook_file, webhook_service, prometheus, vault_passphrase_file: vault }) => {
      const typed = {
        mail: mail.match(/[^\s,;]+/gu) ?? [],
        webhookFile: webhook_file || undefined,
        webhookService: webhook_service || undefined,
        prometheus: prometheus || undefined,
      };
      await setNightlyTimer(host, {
        at,
        ...resolveChannels(typed, resolveTypedPath),
        vaultPassphraseFile: vault === '' ? undefined : resolveTypedPath(vault),
      });
      return {};
    },
    'timer.remove': async () => {
      await removeTimer(host);
      return {};
    },
  } satisfies Partial<Handlers>;
}
