/** The timer that runs `prove --all` every night. */
import { EngineError } from '../../../contract/errors.ts';
import type { TimerSystem } from '../../../contract/nightly.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import type { DataFolderOptions } from '../data-folder/folder-options.ts';
import { requireChannels, type ResultChannels } from '../nightly/deliver-result.ts';
import { setTimer, detectTimerSystem, type Timer } from '../nightly/timer.ts';
import type { TimerPlan } from '../nightly/timer-files.ts';

export interface NightlyOptions extends ResultChannels {
  olderEvery?: number;
  skip?: string[];
}

/** All paths are absolute, since a timer starts in any folder. */
export interface TimerRequest extends NightlyOptions {
  at: string;
  system?: TimerSystem;
  runbooks?: readonly string[];
  devicePassphraseFile?: string | undefined;
  vaultPassphraseFile?: string | undefined;
}

/** @param resolve makes a path of this person absolute */
export function resolveChannels(typed: ResultChannels, resolve: (path: string) => string): ResultChannels {
  const { prometheus, mail, webhookFile, onlyProblems } = typed;
  if (webhookFile?.includes('://') === true)
    throw new EngineError('usage', 'The address of a webhook is a secret, and others can see a command line.', {
      hint: 'Save it in a file, and name that file.',
    });
  return {
    mail,
    onlyProblems,
    prometheus: prometheus && resolve(prometheus),
    webhookFile: webhookFile && resolve(webhookFile),
  };
}

export async function composeTimer(host: DataFolderOptions, request: TimerRequest): Promise<Timer> {
  const option = (flag: string, values: string | readonly string[] = []): string[] =>
    [values].flat().flatMap((value) => [flag, value]);
  const argv = [
    host.launcher,
    'prove',
    '--all',
    ...option('--older-every', request.olderEvery?.toString()),
    ...option('--skip', request.skip),
    ...option('--prometheus', request.prometheus),
    ...option('--mail', request.mail),
    ...option('--webhook-file', request.webhookFile),
    ...(request.onlyProblems === true ? ['--only-problems'] : []),
    ...option('--data-dir', host.dataDir),
    ...option('--runbooks', request.runbooks),
    ...option('--device-passphrase-file', request.devicePassphraseFile),
    ...option('--vault-passphrase-file', request.vaultPassphraseFile),
  ];
  const job = { at: request.at, argv, path: toolEnvironment(host.env, [])['PATH'] ?? '' };
  return { system: request.system ?? (await detectTimerSystem(host)), job };
}

/** Refuses a channel that would fail at night, before anything is changed. */
export async function setNightlyTimer(host: DataFolderOptions, request: TimerRequest): Promise<Timer & TimerPlan> {
  requireChannels(host, request);
  const timer = await composeTimer(host, request);
  return { ...timer, ...(await setTimer(host, timer)) };
}
