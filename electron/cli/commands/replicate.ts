import { InvalidArgumentError } from 'commander';
import type { Replication } from '../../contract/replication.ts';
import { Period } from '../../contract/scalars.ts';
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
    .description('copy the record to an S3 bucket with Object Lock, where nobody can delete it, and verify the copy')
    .requiredOption('--to <address>', 's3://BUCKET/PREFIX; each laptop gets its own folder there')
    .option('--endpoint <url>', 'address of your own object store; default: AWS')
    .option(
      '--credentials <where>',
      'keychain:SERVICE/ACCOUNT, a file, or an AWS profile; default: the environment, then the credential store (blackstart-s3/BUCKET), then the AWS profile',
    )
    .option(
      '--retain <period>',
      'how long the copy cannot be deleted, such as 90d or 7y; a longer retention of the bucket wins',
      readPeriod,
      '1y',
    )
    .option('--by <name>', 'your name, for the record')
    .note(
      'Nothing is ever deleted or replaced. If the copy is interrupted, run the command again: it continues where it stopped.\nStatus 1: the copy differs from the record on this laptop. 3: the store or bucket cannot be reached.\n4: the store refuses, or the bucket has no Object Lock. 5: no credentials are available.',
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
  if (!Period.safeParse(text).success || /^0+\D/u.test(text))
    throw new InvalidArgumentError('Write a period as 90d, 6mo or 7y.');
  return text;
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
      ? terminal.paint('green', `The record is copied up to entry ${entries}, and the copy was verified.`)
      : terminal.paint('red', `The copy is NOT valid: ${pluralize(problems.length, 'problem', 'problems')}.`),
  );
  terminal.line(
    `${folder}: ${pluralize(objects ?? 0, 'object', 'objects')}, ${created ?? 0} of them new (${formatBytes(bytes ?? 0)})${locked_until === null ? '' : `, none can be deleted before ${formatUtcDateTime(locked_until)}`}`,
  );
  if (signed < entries) terminal.line(`Entries after ${signed} are not signed yet: the key of this laptop is locked.`);
  for (const problem of problems) terminal.line(`  ${problem}`);
  return good ? EXIT.good : EXIT.bad;
}
