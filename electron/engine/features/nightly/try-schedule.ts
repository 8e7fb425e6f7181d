/**
 * Dry-runs the scheduled command before installing the schedule, in the same restricted environment as the nightly run.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { networkVariablesOf } from '../../base/platform/network-environment.ts';
import { DryRunResult, WEBHOOK_SERVICE_NAMES } from '../../../contract/nightly.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { lastErrorLine } from '../../backups/core/run-program.ts';
import type { ResultChannels } from './deliver-result.ts';
import { warnOfLingering } from './lingering.ts';
import { runLauncher } from './run-system-program.ts';
import type { Timer } from '../../data-folder/open/read-timer.ts';
import type { TimerHost } from './timer.ts';
import { guessSelfHostedService } from './webhook-services.ts';
import { readWebhook } from './webhook.ts';
import { programNameOfProcess } from '../../base/tool/find-survivors.ts';

/** Temporary paths used by a running AppImage, by npx and by macOS App Translocation. */
const TEMPORARY_PATH = /[/\\](?:\.mount_[^/]+|appimage_extracted_\w+|_npx|AppTranslocation)[/\\]/u;

/**
 * @returns Warnings from the dry run.
 * @throws EngineError `refused` if the nightly run would be unable even to report its own failure.
 */
export async function dryRunSchedule(host: TimerHost, timer: Timer, channels: ResultChannels): Promise<string[]> {
  const [launcher = ''] = timer.job.argv;
  if (TEMPORARY_PATH.test(launcher))
    throw new EngineError(
      'refused',
      `Blackstart is running from a temporary location, which a scheduled job cannot use: ${launcher}.`,
      {
        hint: 'Install it from a package or with npm (on macOS, move it to Applications), then set up the schedule again.',
      },
    );
  const problems = await runDry(host, timer);
  return [
    ...problems,
    ...(problems.length === 0 ? [] : [explainNightlyRun(host, timer)]),
    ...warnOfWebhook(channels),
    ...(await warnOfLingering(host, timer.system)),
    ...(timer.system === 'cron' && isCronStopped()
      ? ['No running cron daemon was found. Start the cron service, or the scheduled job will not run.']
      : []),
  ];
}

export const runsWithoutLogin = ({ system }: Pick<Timer, 'system'>): boolean =>
  system === 'systemd' || system === 'cron';

function nightlyRunEnvironment({ env, dataDir }: TimerHost, timer: Timer): Record<string, string> {
  const network = networkVariablesOf(env);
  const kept = Object.entries(toolEnvironment(env, [])).filter(([name]) => !(name in network));
  // The keyring is unlocked at login. Set a dummy address, or the keyring library would find the current session's bus.
  const noKeyring = { DBUS_SESSION_BUS_ADDRESS: `unix:path=${encodeURI(join(dataDir, 'no-login'))}` };
  return { ...Object.fromEntries(kept), ...(runsWithoutLogin(timer) ? noKeyring : {}) };
}

async function runDry(host: TimerHost, timer: Timer): Promise<string[]> {
  const outcome = await runLauncher(
    host,
    [...timer.job.argv, '--dry-run', '--json'],
    nightlyRunEnvironment(host, timer),
  );
  const result = attempt(() => DryRunResult.parse(JSON.parse(outcome.stdout.text)));
  if (result !== null) return result.problems;
  if (outcome.how === 'timed-out')
    return ['Timed out while accessing the backups. Check their disks, network shares and object stores.'];
  throw new EngineError('refused', `The scheduled command failed to start (${lastErrorLine(outcome)}).`, {
    hint: 'It inherits only PATH from your shell. Fix PATH, or reinstall Blackstart.',
  });
}

/** Explains why a command that works interactively can fail in the nightly run. */
function explainNightlyRun({ env }: TimerHost, timer: Timer): string {
  const keyring = runsWithoutLogin(timer) ? ', and no keyring (it requires a login)' : '';
  const region =
    (env['AWS_REGION'] ?? env['AWS_DEFAULT_REGION']) === undefined
      ? ''
      : ' If an object store needs the AWS region from your shell, set it in the backup\'s "region" field.';
  const saved = timer.job.argv.includes('--network-file') ? ' except the saved proxy and CA settings' : '';
  return `This dry run used the nightly environment: no ssh-agent, no shell variables${saved}${keyring}.${region}`;
}

function warnOfWebhook({ webhookFile, webhookService }: ResultChannels): string[] {
  if (webhookFile === undefined) return [];
  const guess = webhookService === undefined ? guessSelfHostedService(readWebhook(webhookFile).address) : null;
  if (guess === null) return [];
  return [
    `The webhook appears to be ${WEBHOOK_SERVICE_NAMES[guess]}, where a failed run would not trigger an alert. If so, specify the service (--webhook-service ${guess}).`,
  ];
}

/** Also returns false if other users' processes are hidden. */
function isCronStopped(): boolean {
  if (programNameOfProcess(1) === null) return false;
  return !readdirSync('/proc').some((pid) => /crond?$/u.test(programNameOfProcess(Number(pid)) ?? ''));
}
