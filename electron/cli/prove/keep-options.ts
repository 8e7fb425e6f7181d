/** The `prove` options for saving a system. */
import { InvalidArgumentError } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import { splitList } from '../../contract/system-answers.ts';
import type { CliCommand } from '../cli-command.ts';

type Pair = [name: string, value: string];

export interface KeepOptions {
  save?: boolean;
  name?: string;
  into?: string;
  dependsOn?: string[];
  minRows?: Pair[];
  canary?: Pair;
  appKey?: Pair;
  rehearse?: boolean;
  nightly?: boolean;
  by?: string;
  /** For `system add --yes`, which saves the system that the prompts propose instead of a draft. */
  acceptsDefaults?: true;
  rto?: string;
  rpo?: string;
}

function parsePair(text: string): Pair {
  const [, name, value] = /^(.+?)=(.+)$/su.exec(text) ?? [];
  if (name === undefined || value === undefined) throw new InvalidArgumentError('Expected NAME=VALUE.');
  return [name, value];
}

function appendMinimum(text: string, before: Pair[] = []): Pair[] {
  if (!/^[^=]+=\d{1,15}$/u.test(text)) throw new InvalidArgumentError('Expected TABLE=NUMBER, such as orders=1200.');
  return [...before, parsePair(text)];
}

const appendSystems = (text: string, before: string[] = []): string[] => [...before, ...splitList(text)];

export function withKeepOptions(command: CliCommand): CliCommand {
  return command
    .option('--save', 'save NAME.runbook.md and NAME.system.yaml with the suggested checks, and run one rehearsal')
    .option('--no-save', 'do not offer to save a system')
    .option(
      '--name <name>',
      'with --save: save all backups as one system with this name (default: one system per backup)',
    )
    .option('--into <folder>', 'with --save: output folder for the runbook (default: the current folder)')
    .option(
      '--depends-on <systems>',
      'with --save: comma-separated systems that must be running before it is recovered (repeatable)',
      appendSystems,
    )
    .option(
      '--min-rows <table=number>',
      'with --save: fail if the table has fewer rows; 0 disables the check (repeatable)',
      appendMinimum,
    )
    .option(
      '--canary <table.column=value>',
      'with --save: fail if a restore point does not contain this known value',
      parsePair,
    )
    .option(
      '--app-key <table.column=file>',
      'with --save: check that the key in the file (or .env#VARIABLE) decrypts this column',
      parsePair,
    )
    .option('--no-rehearse', 'with --save: skip the rehearsal')
    .option('--nightly', 'with --save: schedule the nightly test on this laptop')
    .option('--no-nightly', 'do not propose the nightly test');
}

/** Validates the options up front, because the restore can take a long time. */
export function checkKeepOptions(options: KeepOptions): void {
  const { save, name, into, dependsOn, minRows, canary, appKey, rehearse } = options;
  const given = {
    name,
    into,
    'depends-on': dependsOn,
    'min-rows': minRows,
    canary,
    'app-key': appKey,
    'no-rehearse': rehearse === false || undefined,
    nightly: options.nightly === true || undefined,
  };
  const [option] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (save !== true && option !== undefined)
    throw new EngineError('usage', `--${option} requires --save.`, {
      hint: 'Add --save.',
    });
  if (canary !== undefined && appKey !== undefined)
    throw new EngineError('usage', '--canary and --app-key cannot be used together.', {
      hint: 'Specify only one of them.',
    });
}
