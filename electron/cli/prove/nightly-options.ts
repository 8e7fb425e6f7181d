/** The options that `prove --all` and `timer set` share. */
import { InvalidArgumentError } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import type { ResultChannels } from '../../engine/console/nightly/deliver-result.ts';
import type { CliCommand } from '../cli-command.ts';
import type { Session } from '../session.ts';

export interface NightlyOptions extends ResultChannels {
  olderEvery?: number;
  skip: string[];
}

export function withNightlyOptions(command: CliCommand): CliCommand {
  return command
    .option('--older-every <days>', 'also prove a random older copy this often; 0: never (default: 7)', parseCount)
    .repeatableOption('--skip <runbook>', 'leave out this runbook, or one check as RUNBOOK/CHECK')
    .option('--prometheus <file>', 'write the result for the textfile collector of Prometheus')
    .repeatableOption('--mail <address>', 'mail the result through the local sendmail')
    .option('--webhook-file <file>', 'post the result to the address in this file')
    .option('--only-problems', 'send no mail and no webhook when everything passes');
}

export function parseCount(text: string): number {
  if (!/^\d{1,6}$/u.test(text)) throw new InvalidArgumentError('Give a whole number.');
  return Number(text);
}

export function channelsOf({ path }: Session, options: NightlyOptions): ResultChannels {
  const { prometheus, mail, webhookFile, onlyProblems } = options;
  if (webhookFile?.includes('://') === true)
    throw new EngineError('usage', 'The address of a webhook is a secret, and others can see a command line.', {
      hint: 'Save it in a file, and name that file with --webhook-file.',
    });
  return {
    mail,
    onlyProblems,
    prometheus: prometheus && path(prometheus),
    webhookFile: webhookFile && path(webhookFile),
  };
}

/** The same options as words of a command line that works from any folder. */
export function formatNightlyOptions(session: Session, options: NightlyOptions): string[] {
  const { prometheus, mail, webhookFile, onlyProblems } = channelsOf(session, options);
  return [
    ...formatOption('--older-every', options.olderEvery?.toString()),
    ...options.skip.flatMap((name) => ['--skip', name]),
    ...formatOption('--prometheus', prometheus),
    ...mail.flatMap((address) => ['--mail', address]),
    ...formatOption('--webhook-file', webhookFile),
    ...(onlyProblems === true ? ['--only-problems'] : []),
  ];
}

export function formatOption(flag: string, value: string | undefined): string[] {
  return value === undefined ? [] : [flag, value];
}
