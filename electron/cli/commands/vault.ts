import {
  CredentialStore,
  CredentialStoreSetting,
  type Credential,
  type CredentialsView,
} from '../../contract/credentials.ts';
import { EngineError } from '../../contract/errors.ts';
import { toActorId } from '../../engine/record/people/people.ts';
import type { DataFolderReader } from '../../engine/console/data-folder/read-data-folder.ts';
import { normalizeSecret } from '../../engine/base/files/typed-secret.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { askSecret, readNamedSecret } from '../secret-input.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { parseChoice } from '../option-values.ts';
import { type NewPassphraseOptions, readNamedNewPassphrase, requireNewSecret } from '../passphrase.ts';

export function vaultCommand(): CliCommand {
  return new CliCommand('vault')
    .description('credentials of this laptop, kept in the keyring of the operating system or in an encrypted file')
    .addCommand(setCommand())
    .addCommand(listCommand())
    .addCommand(removeCommand())
    .addCommand(statusCommand())
    .addCommand(useCommand())
    .addCommand(passphraseCommand());
}

interface SetOptions {
  valueEnv?: string;
  valueFile?: string;
  valueStdin?: boolean;
  in?: CredentialStore;
  by?: string;
}

function setCommand(): CliCommand {
  return (
    new CliCommand('set')
      .description('store a credential; the value comes from standard input, a file, a variable or a prompt')
      .argument(
        '<name>',
        'SERVICE/ACCOUNT, as in runbooks after "keychain:"; for object stores blackstart-s3/BUCKET or blackstart-s3/default',
      )
      .option('--value-stdin', 'read the value from standard input')
      .option('--value-file <file>', 'read the value from a file; a newline at the end is removed')
      .option('--value-env <variable>', 'read the value from an environment variable')
      .choiceOption(
        '--in <place>',
        'where to store it; default: the store that "vault status" shows',
        CredentialStore.options,
      )
      .option('--by <name>', 'your name, for the record')
      .note(STORES_NOTE)
      .note('Write the keys of an object store as KEY_ID:SECRET, or give a credentials file of the AWS tools.')
      .example('blackstart vault set blackstart-s3/default --value-file keys.txt')
      // Otherwise commander would echo the extra argument, which may be the secret, in its error message.
      .allowExcessArguments(true)
      .handle(async (session, name: string, options: SetOptions, command: CliCommand) => {
        const { terminal } = session;
        if (command.args.length > 1)
          throw new EngineError(
            'usage',
            'Do not put the value on the command line: other programs can read it there, and the shell history keeps it.',
            {
              hint: 'If you typed a real value, change that credential. Then give the new value with --value-stdin, --value-file or --value-env.',
            },
          );
        const value = await valueOf(session, options);
        const place = await session.writer().credentials.set(name, value, toActorId(options.by), options.in);
        terminal.document({ credential: { name, place } });
        terminal.line(`Stored ${name} in ${PLACES[place]}.`);
      })
  );
}

async function valueOf(session: Session, { valueEnv, valueFile, valueStdin }: SetOptions): Promise<Uint8Array> {
  const named = await readNamedSecret({ env: valueEnv, file: valueFile, stdin: valueStdin }, 'The value', session);
  const value =
    named === null
      ? await askSecret(session.io, 'Value (hidden while you type): ')
      : Uint8Array.from(normalizeSecret(named));
  named?.fill(0);
  if (value !== null) return value;
  throw new EngineError('waiting', 'A value is needed, but there is no terminal to ask in.', {
    hint: 'Give it with --value-stdin, --value-file or --value-env.',
  });
}

const STORES_NOTE =
  'keyring is the keyring of this system, keytar the same through an older library, vault an encrypted file on this laptop.';

const PLACES: Readonly<Record<CredentialStore, string>> = {
  keyring: 'the system’s keyring',
  keytar: 'the system’s keyring, by keytar',
  vault: 'the credential file',
};
const ANSWERS = {
  found: 'available',
  absent: 'missing',
  'absent-or-locked': 'missing or locked',
  locked: 'locked',
  unavailable: 'store not available',
} as const;

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list the credentials that were stored on this laptop, without their values')
    .option('--check', 'check whether each one can be read now')
    .note('Credentials that other programs stored in the keyring can be used, but are not listed.')
    .example('blackstart vault list --check')
    .handle(async ({ terminal, reader }, { check }: { check?: boolean }) => {
      const { credentials } = reader();
      const rows = await Promise.all(
        credentials.list().map(async (one) => (check === true ? { ...one, now: await lookUp(credentials, one) } : one)),
      );
      terminal.document({ credentials: rows });
      for (const row of rows)
        terminal.line(
          `${row.name.padEnd(32)} ${PLACES[row.place]}, since ${row.at.slice(0, 10)}${row.by === null ? '' : ` by ${row.by}`}${row.state === 'unknown' ? ', unknown: cut off while it was written' : ''}${'now' in row ? `, ${ANSWERS[row.now]}` : ''}`,
        );
      if (rows.length === 0) terminal.line('No credentials are stored on this laptop yet.');
      return rows.some((row) => 'now' in row && row.now !== 'found') ? EXIT.bad : EXIT.good;
    });
}

async function lookUp(
  credentials: DataFolderReader['credentials'],
  { name }: Credential,
): Promise<keyof typeof ANSWERS> {
  const at = name.indexOf('/');
  const answer = await credentials.read(name.slice(0, at), name.slice(at + 1));
  if (answer.kind === 'found') answer.bytes.fill(0);
  return answer.kind;
}

function removeCommand(): CliCommand {
  return new CliCommand('remove')
    .description('delete a credential from every store')
    .argument('<name>', 'SERVICE/ACCOUNT')
    .option('--by <name>', 'your name, for the record')
    .example('blackstart vault remove blackstart-s3/default')
    .handle(async ({ terminal, writer }, name: string, { by }: { by?: string }) => {
      await writer().credentials.remove(name, toActorId(by));
      terminal.document({ removed: name });
      terminal.line(`Removed ${name}.`);
    });
}

function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show where credentials are stored, and why')
    .example('blackstart vault status --json')
    .handle(async ({ terminal, reader }) => {
      const view = await reader().credentials.view();
      terminal.document({ vault: view });
      for (const line of statusLines(view)) terminal.line(line);
    });
}

function statusLines({ setting, set_by, place, why, keyring, vault, credentials }: CredentialsView): string[] {
  const by = { default: 'default', record: 'chosen with "vault use"', environment: 'chosen by BLACKSTART_CREDENTIALS' }[
    set_by
  ];
  return [
    `New credentials are stored in: ${place === null ? 'no available store' : PLACES[place]}. ${why}`,
    `Setting: ${setting} (${by})`,
    `Keyring: ${keyring.state}${keyring.detail === null ? '' : `: ${keyring.detail}`}`,
    `File:    ${vault.state}, ${vault.path}${vault.detail === null ? '' : `: ${vault.detail}`}`,
    `Stored: ${credentials.length === 0 ? 'nothing' : credentials.map(({ name }) => name).join(', ')}`,
  ];
}

function useCommand(): CliCommand {
  return new CliCommand('use')
    .description('set the default credential store; existing credentials stay readable')
    .argument('<place>', CredentialStoreSetting.options.join(', '))
    .option('--by <name>', 'your name, for the record')
    .note(STORES_NOTE)
    .example('blackstart vault use vault')
    .handle(async ({ terminal, writer }, place: string, { by }: { by?: string }) => {
      const setting = parseChoice(CredentialStoreSetting, place, `Unknown credential store "${place}".`);
      const { credentials } = writer();
      credentials.use(setting, toActorId(by));
      const view = await credentials.view();
      terminal.document({ vault: view });
      for (const line of statusLines(view)) terminal.line(line);
    });
}

function passphraseCommand(): CliCommand {
  return new CliCommand('passphrase')
    .description('change the passphrase of the credential file')
    .option('--new-passphrase-env <variable>', 'environment variable with the new passphrase')
    .option('--new-passphrase-file <file>', 'file with the new passphrase')
    .example('blackstart vault passphrase --vault-passphrase-file old --new-passphrase-file new')
    .handle(async (session, options: NewPassphraseOptions) => {
      const given =
        (await readNamedNewPassphrase(session, options)) ?? (await requireNewSecret(session.io, 'the credential file'));
      await session.writer().credentials.vault.changePassphrase(given);
      session.terminal.document({ changed: true });
      session.terminal.line(
        'The credential file has a new passphrase. Older copies of the file still have the old one.',
      );
    });
}
