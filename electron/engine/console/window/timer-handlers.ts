/** The page's calls that set and remove the nightly timer. */
import { formatCommand } from '../../../contract/describe-assertion.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { DataFolderOptions } from '../data-folder/folder-options.ts';
import { requireChannels } from '../nightly/deliver-result.ts';
import { detectTimerSystem, isTimerActive, previewTimer, readTimer, removeTimer, setTimer } from '../nightly/timer.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { resolveTypedPath } from './backup-opener.ts';
import type { Handlers } from './serve-page.ts';

export function timerHandlers(host: DataFolderOptions) {
  return {
    'timer.view': async () => {
      const timer = readTimer(host);
      if (timer === null || !(await isTimerActive(host, timer))) return null;
      const { system, job } = timer;
      return { system, at: job.at, command: formatCommand([...job.argv]), note: previewTimer(host, timer).note };
    },
    'timer.set': async (typed) => {
      if (typed.webhook_file.includes('://'))
        throw new EngineError(
          'usage',
          'The address of a webhook is a secret, and others can see the command of a timer.',
          { hint: 'Save it in a file, and choose that file.' },
        );
      const mail = typed.mail.match(/[^\s,;]+/gu) ?? [];
      const [webhookFile, prometheus] = [typed.webhook_file, typed.prometheus].map((path) =>
        path === '' ? undefined : resolveTypedPath(path),
      );
      requireChannels(host, { mail, webhookFile, prometheus });
      const argv = [
        host.launcher,
        'prove',
        '--all',
        '--data-dir',
        host.dataDir,
        ...mail.flatMap((address) => ['--mail', address]),
        ...(webhookFile === undefined ? [] : ['--webhook-file', webhookFile]),
        ...(prometheus === undefined ? [] : ['--prometheus', prometheus]),
      ];
      const job = { at: typed.at, argv, path: toolEnvironment(host.env, [])['PATH'] ?? '' };
      await setTimer(host, { system: await detectTimerSystem(host), job });
      return {};
    },
    'timer.remove': async () => {
      await removeTimer(host);
      return {};
    },
  } satisfies Partial<Handlers>;
}
