import { InvalidArgumentError } from 'commander';
import type { Replication } from '../../contract/replication.ts';
import { typedPeriod } from '../option-values.ts';
import { pluralize, formatBytes, formatUtcDateTime } from '../../contract/wording.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';

interface Options {
  to: string;
  endpoint?: string;
  credentials?: string;
  retain?: string;
  by?: string;
}

/** Progress is printed every 10% while objects are uploaded and read back, to keep logs short. */
const TENTHS = 10;

export function replicateCommand(): CliCommand {
  return new CliCommand('replicate')
    .description('replicate the audit log to an S3 bucket with Object Lock, and verify the immutable copy')
    .requiredOption('--to <address>', 'destination as s3://BUCKET/PREFIX; each laptop uses its own subfolder')
    .option('--endpoint <url>', 'object store endpoint (default: AWS)')
    .option(
      '--credentials <where>',
      'keychain:SERVICE/ACCOUNT, a file or an AWS profile (default: the environment, then blackstart-s3/BUCKET in the credential store, then the AWS profile)',
    )
    .option(
      '--retain <period>',
      'retention period, such as 90d or 7y; a longer bucket retention takes precedence',
      readPeriod,
      '1y',
    )
    .option('--by <name>', 'your name, recorded in the audit log')
    .note(
      'Objects are never deleted or overwritten. To resume an interrupted upload, run the command again.\nExits with 1 if the copy differs from the local audit log, 3 if the store or bucket is unreachable,\n4 if the store rejects the request or the bucket has no Object Lock, and 5 if no credentials are available.',
    )
    .example('blackstart replicate --to s3://records/laptops --endpoint https://s3.example.org --retain 7y')
    .handle(async ({ signing, terminal }, options: Options) => {
      const folder = await signing();
      const onProgress = progressLines(terminal);
      const replication = await interruptible(['SIGINT'], (signal) =>
        folder.record.replicate(options, { signal, onProgress }),
      );
      return printReplication(terminal, replication);
    });
}

function readPeriod(text: string): string {
  const period = typedPeriod(text);
  if (!/[1-9]/u.test(period)) throw new InvalidArgumentError('Expected a period above zero.');
  return period;
}

function progressLines(terminal: Terminal): (progress: { doing: string; done: number; total: number }) => void {
  let said = '';
  return ({ doing, done, total }) => {
    const mark = `${doing} ${total === 0 ? 0 : Math.floor((done * TENTHS) / total)}`;
    if (mark === said) return;
    said = mark;
    terminal.progress(total === 0 ? doing : `${doing}: ${done} of ${pluralize(total, 'object', 'objects')}`);
  };
}

function printReplication(terminal: Terminal, replication: Replication): ExitStatus {
  const { state, folder, entries, signed, objects, created, bytes, locked_until, problems } = replication;
  const good = state === 'done';
  terminal.document({ replication });
  terminal.line(
    good
      ? terminal.paint('green', `Replicated the audit log up to entry ${entries} and verified the copy.`)
      : terminal.paint('red', `The copy is NOT valid: ${pluralize(problems.length, 'problem', 'problems')}.`),
  );
  terminal.line(
    `${folder}: ${pluralize(objects ?? 0, 'object', 'objects')}, ${created ?? 0} new (${formatBytes(bytes ?? 0)})${locked_until === null ? '' : `, all locked until at least ${formatUtcDateTime(locked_until)}`}`,
  );
  if (signed < entries) terminal.line(`Entries after ${signed} are not signed yet because the device key is locked.`);
  for (const problem of problems) terminal.line(`  ${problem}`);
  return good ? EXIT.good : EXIT.bad;
}
