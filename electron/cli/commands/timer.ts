import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { NIGHTLY_RUN_OVERDUE_MS, TimerSystem, WEBHOOK_SERVICE_NAMES } from '../../contract/nightly.ts';
import { formatUtcDateTime } from '../../contract/wording.ts';
import { readLastResult } from '../../engine/features/nightly/deliver-result.ts';
import { warnOfLingering } from '../../engine/features/nightly/lingering.ts';
import type { TimerPlan } from '../../engine/features/nightly/timer-files.ts';
import { hasLauncher, isTimerActive, previewTimer, removeTimer } from '../../engine/features/nightly/timer.ts';
import { readTimer } from '../../engine/data-folder/open/read-timer.ts';
import { readWebhook } from '../../engine/features/nightly/webhook.ts';
import { CliCommand } from '../cli-command.ts';
import { formatForShell } from '../own-command.ts';
import { withNightlyOptions } from '../prove/nightly-options.ts';
import { isNightlyRunSuccessful, outcomeSign, printNightlyResult } from '../prove/print-nightly-run.ts';
import type { Session } from '../session.ts';
import {
  composeTimer,
  resolveChannels,
  setNightlyTimer,
  type TimerRequest,
} from '../../engine/features/nightly/schedule.ts';

export interface SetOptions extends TimerRequest {
  print?: boolean;
  devicePassphraseEnv?: string;
  vaultPassphraseEnv?: string;
  vaultPassphraseFile?: string | undefined;
}

const NO_TIMER = 'No nightly run is scheduled for this data folder.';

export function withScheduleOptions(command: CliCommand): CliCommand {
  return command
    .option('--at <time>', 'start time, in local time', '03:30')
    .choiceOption('--system <name>', 'scheduler to use (default: detected automatically)', TimerSystem.options);
}

export function timerCommand(): CliCommand {
  const set = withScheduleOptions(new CliCommand('set'))
    .description('schedule "prove --all" to run nightly, replacing any existing schedule')
    .option('--print', 'print the files and commands without changing anything');
  return new CliCommand('timer')
    .description('schedule nightly restore tests with systemd, cron, launchd or Task Scheduler')
    .example('blackstart timer set --mail ops@example.com')
    .addCommand(
      withNightlyOptions(set)
        .example('blackstart timer set --at 04:00 --mail ops@example.com')
        .handle((session) => setSchedule(session, set.optsWithGlobals<SetOptions>())),
    )
    .addCommand(
      new CliCommand('status')
        .description('show the schedule and the last result')
        .example('blackstart timer status')
        .handle(showStatus),
    )
    .addCommand(
      new CliCommand('remove')
        .description('remove the schedule')
        .example('blackstart timer remove')
        .handle(async ({ terminal, folderOptions }) => {
          const removed = await removeTimer(folderOptions);
          terminal.document({ removed });
          terminal.line(removed === null ? NO_TIMER : `Removed the schedule from ${removed.system}.`);
        }),
    );
}

export async function setSchedule(session: Session, options: SetOptions): Promise<void> {
  const { terminal, path, folderOptions: host } = session;
  if (options.devicePassphraseEnv !== undefined || options.vaultPassphraseEnv !== undefined)
    throw new EngineError('usage', 'A scheduled job does not inherit the environment variables of your shell.', {
      hint: 'Use --device-passphrase-file or --vault-passphrase-file.',
    });
  const request = {
    ...options,
    ...resolveChannels(options, path),
    runbooks: (options.runbooks ?? []).map(path),
    devicePassphraseFile: options.devicePassphraseFile && path(options.devicePassphraseFile),
    vaultPassphraseFile: options.vaultPassphraseFile && path(options.vaultPassphraseFile),
  };
  if (options.print === true) return printPlan(session, previewTimer(host, await composeTimer(host, request)));
  const { system, job, files, note, warnings } = await setNightlyTimer(host, request, () =>
    terminal.progress('Checking the scheduled job…'),
  );
  terminal.document({ timer: { system, job }, files: files.map((file) => file.path), warnings });
  terminal.line(`Scheduled this command to run daily at ${job.at} (${system}). Run it once now to test it:`);
  terminal.line(`  ${formatForShell(job.argv)}`);
  terminal.line(note);
  if (request.webhookFile !== undefined)
    terminal.line(
      `Webhook format: ${WEBHOOK_SERVICE_NAMES[readWebhook(request.webhookFile, request.webhookService).service]}.`,
    );
  if (warnings.length === 0)
    terminal.line(
      `${outcomeSign(terminal, 'pass')} The scheduled job can find all backups, and all keys are available.`,
    );
  else
    terminal.line(
      terminal.paint('amber', 'The nightly run may fail. Fix these problems, then set the schedule again:'),
    );
  for (const warning of warnings) terminal.line(`  ${warning}`);
  if (options.mail.length === 0 && options.webhookFile === undefined && options.prometheus === undefined)
    terminal.line(
      terminal.paint('amber', 'No notifications are configured. Add --mail, --webhook-file or --prometheus.'),
    );
  terminal.line(`To remove the schedule, run: ${session.command(['timer', 'remove'])}`);
}

function printPlan({ terminal }: Session, { files, cronLine, enable, disable }: TimerPlan): void {
  terminal.document({ files, cron_line: cronLine, enable, disable });
  for (const { path, text } of files) terminal.line(`# ${path}`, ...text.split('\n'));
  if (cronLine !== null) terminal.line('# crontab entry', cronLine);
  for (const argv of enable) terminal.line(formatForShell(argv));
  terminal.progress('Nothing was changed.');
}

async function showStatus({ terminal, command, folderOptions: host }: Session): Promise<ExitStatus> {
  const timer = readTimer(host);
  const isActive = timer !== null && hasLauncher(timer) && (await isTimerActive(host, timer));
  const last = readLastResult(host.dataDir);
  const isOverdue = last !== null && host.clock.now() - Date.parse(last.ended_at) > NIGHTLY_RUN_OVERDUE_MS;
  terminal.document({ timer, is_active: isActive, is_overdue: isOverdue, last });
  if (timer === null) terminal.line(`${NO_TIMER} To schedule one, run: blackstart timer set`);
  else if (isActive)
    terminal.line(`Scheduled daily at ${timer.job.at} (${timer.system}): ${formatForShell(timer.job.argv)}`);
  else if (!hasLauncher(timer))
    terminal.line(
      `The scheduled job runs ${timer.job.argv[0] ?? ''}, which no longer exists. To recreate the schedule, run: blackstart timer set`,
    );
  else terminal.line(`The schedule is no longer active in ${timer.system}. To recreate it, run: blackstart timer set`);
  if (isActive)
    for (const warning of await warnOfLingering(host, timer.system)) terminal.line(terminal.paint('amber', warning));
  if (last === null) {
    terminal.line('No results yet.');
    return EXIT.bad;
  }
  terminal.line(
    `Last result, ${formatUtcDateTime(last.ended_at)}${isOverdue ? ' (overdue: more than two days ago)' : ''}:`,
  );
  printNightlyResult({ terminal, command }, last);
  return isActive && !isOverdue && isNightlyRunSuccessful(last) ? EXIT.good : EXIT.bad;
}
