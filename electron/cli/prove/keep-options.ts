/** The `prove` options for saving a system. */
import { InvalidArgumentError } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import type { CliCommand } from '../cli-command.ts';

type Pair = [name: string, value: string];

export interface KeepOptions {
  save?: boolean;
  name?: string;
  into?: string;
  minRows?: Pair[];
  planted?: Pair;
  appKey?: Pair;
  rehearse?: boolean;
}

function parsePair(text: string): Pair {
  const [, name, value] = /^(.+?)=(.+)$/su.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError('Write both parts, with = between them.');
  return [name, value];
}

function appendMinimum(text: string, before: Pair[] = []): Pair[] {
  if (!/^[^=]+=\d{1,15}$/u.test(text)) throw new InvalidArgumentError('Write it as orders=1200.');
  return [...before, parsePair(text)];
}

export function withKeepOptions(command: CliCommand): CliCommand {
  return command
    .option('--save', 'save NAME.runbook.md and NAME.system.yaml with the proposed checks, and rehearse once')
    .option('--no-save', 'do not offer to make a system')
    .option('--name <name>', 'with --save: one system of this name for all the backups (default: one for each)')
    .option('--into <folder>', 'with --save: folder for the runbook (default: the current one)')
    .option(
      '--min-rows <table=number>',
      'with --save: fail if the table has fewer rows; 0 turns the check off (repeatable)',
      appendMinimum,
    )
    .option(
      '--planted <table.column=value>',
      'with --save: a value that you know is in the database; a copy without it fails',
      parsePair,
    )
    .option(
      '--app-key <table.column=file>',
      'with --save: check that the key in the file, or in .env#VARIABLE, decrypts the values of this column',
      parsePair,
    )
    .option('--no-rehearse', 'with --save: do not rehearse the new runbook');
}

/** Validates the options up front, because the restore can take a long time. */
export function checkKeepOptions({ save, name, into, minRows, planted, appKey, rehearse }: KeepOptions): void {
  const given = {
    name,
    into,
    'min-rows': minRows,
    planted,
    'app-key': appKey,
    'no-rehearse': rehearse === false || undefined,
  };
  const [option] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (save !== true && option !== undefined)
    throw new EngineError('usage', `--${option} works only with --save.`, {
      hint: 'Add --save.',
    });
  if (planted !== undefined && appKey !== undefined)
    throw new EngineError('usage', '--planted and --app-key cannot be combined.', { hint: 'Keep one of them.' });
}
