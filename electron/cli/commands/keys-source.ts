/** `keys source` names the command that prints a key's current value, so that the nightly run notices a rotation. */
import { EngineError } from '../../contract/errors.ts';
import { setKeySource } from '../../engine/keys/register/key-source.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';

interface SourceOptions {
  key: string;
  remove?: boolean;
  by?: string;
}

export function keysSourceCommand(): CliCommand {
  return new CliCommand('source')
    .description("name a command that prints the key's current value; the nightly run compares it with the fingerprint")
    .argument('[command...]', 'program and arguments, after --; they are recorded, so they must not contain a secret')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--remove', 'stop comparing the key')
    .option(...BY_OPTION)
    .example('blackstart keys source --key master -- op read op://prod/shop/master-key')
    .handle(setSource);
}

async function setSource(
  session: Session,
  command: string[],
  { key, remove = false, by }: SourceOptions,
): Promise<void> {
  if (remove === command.length > 0)
    throw new EngineError('usage', 'Either a command or --remove is required.', { hint: 'Put the command after --.' });
  const [program = '', ...args] = command;
  // The nightly run starts in another folder.
  const run = remove ? null : [program.includes('/') ? session.path(program) : program, ...args];
  const { escrow, options } = session.writer();
  await setKeySource(
    escrow.host,
    { key, run, by: actorName(by) },
    { env: options.env, signal: new AbortController().signal },
  );
  session.terminal.document({ key, source: run });
  session.terminal.line(
    remove
      ? `Key ${key} is no longer compared with a secret manager.`
      : `The command prints the enrolled key ${key}. The nightly run now compares them, and stores neither.`,
  );
}
