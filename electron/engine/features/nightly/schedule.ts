/** The schedule that runs `prove --all` every night. */
import { EngineError } from '../../../contract/errors.ts';
import type { TimerSystem } from '../../../contract/nightly.ts';
import { isFile } from '../../base/files/file-access.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import { requireChannels, type ResultChannels } from './deliver-result.ts';
import { saveNetworkFile } from './network-file.ts';
import { previewTimer, removeUnusedSecrets, setTimer, detectTimerSystem } from './timer.ts';
import type { Timer } from '../../data-folder/open/read-timer.ts';
import { NIGHTLY_RUN_LIMIT_S, type TimerPlan } from './timer-files.ts';
import { dryRunSchedule } from './try-schedule.ts';

export interface NightlyOptions extends ResultChannels {
  olderEvery?: number;
  skip?: string[];
  /** Time limit in seconds. */
  timeLimit?: number;
  /** The proxy and CA variables that were saved with the schedule. */
  networkFile?: string | undefined;
}

/** All paths are absolute, because a scheduled job can start in any working directory. */
export interface TimerRequest extends NightlyOptions {
  at: string;
  system?: TimerSystem;
  runbooks?: readonly string[];
  devicePassphraseFile?: string | undefined;
  vaultPassphraseFile?: string | undefined;
}

/** @param resolve Converts a user-supplied path to an absolute path. */
export function resolveChannels(typed: ResultChannels, resolve: (path: string) => string): ResultChannels {
  const { prometheus, mail, webhookFile, webhookService, onlyProblems } = typed;
  if (webhookService !== undefined && webhookFile === undefined)
    throw new EngineError('usage', 'A webhook service was specified without a webhook.', {
      hint: 'Save the webhook URL in a file, and pass that file with --webhook-file.',
    });
  if (webhookFile?.includes('://') === true)
    throw new EngineError(
      'usage',
      'A webhook URL is a secret, and command-line arguments are visible to other users.',
      {
        hint: 'Save the URL in a file, and pass that file instead.',
      },
    );
  return {
    mail,
    onlyProblems,
    webhookService,
    prometheus: prometheus && resolve(prometheus),
    webhookFile: webhookFile && resolve(webhookFile),
  };
}

export async function composeTimer(host: DataFolderOptions, request: TimerRequest): Promise<Timer> {
  const option = (flag: string, values: string | readonly string[] = []): string[] =>
    [values].flat().flatMap((value) => [flag, value]);
  const limit_s = request.timeLimit ?? NIGHTLY_RUN_LIMIT_S;
  const argv = [
    host.launcher,
    'prove',
    '--all',
    ...option('--older-every', request.olderEvery?.toString()),
    ...option('--skip', request.skip),
    ...option('--prometheus', request.prometheus),
    ...option('--mail', request.mail),
    ...option('--webhook-file', request.webhookFile),
    ...option('--webhook-service', request.webhookService),
    ...option('--network-file', request.networkFile),
    ...option('--time-limit', `${limit_s}s`),
    ...(request.onlyProblems === true ? ['--only-problems'] : []),
    ...option('--data-dir', host.dataDir),
    ...option('--runbooks', request.runbooks),
    ...option('--device-passphrase-file', request.devicePassphraseFile),
    ...option('--vault-passphrase-file', request.vaultPassphraseFile),
  ];
  const job = { at: request.at, argv, path: toolEnvironment(host.env, [])['PATH'] ?? '', limit_s };
  return { system: request.system ?? (await detectTimerSystem(host)), job };
}

/**
 * Rejects an invalid configuration before changing anything. Problems that can be fixed before the next run are only
 * warnings.
 */
export async function setNightlyTimer(
  host: DataFolderOptions,
  request: TimerRequest,
  onDryRun?: () => void,
): Promise<Timer & TimerPlan & { warnings: string[] }> {
  requireChannels(host, request);
  for (const file of [request.devicePassphraseFile, request.vaultPassphraseFile])
    if (file !== undefined && !isFile(file))
      // Omit the path from the message, because users sometimes pass the passphrase itself.
      throw new EngineError('refused', 'The passphrase file does not exist.', {
        hint: 'Save the passphrase in a file that only you can read, and pass that file.',
      });
  try {
    const networkFile = saveNetworkFile(host) ?? request.networkFile;
    const timer = await composeTimer(host, { ...request, networkFile });
    previewTimer(host, timer); // Rejects an invalid time before the slow dry run.
    onDryRun?.();
    const warnings = await dryRunSchedule(host, timer, request);
    const plan = await setTimer(host, { ...timer, warnings });
    return { ...timer, ...plan, warnings };
  } finally {
    removeUnusedSecrets(host);
  }
}
