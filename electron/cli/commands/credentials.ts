import {
  CredentialStore,
  CredentialStoreSetting,
  type Credential,
  type CredentialsView,
} from '../../contract/credentials.ts';
import { EngineError } from '../../contract/errors.ts';
import { toActorId } from '../../engine/audit-log/people/people.ts';
import type { DataFolderReader } from '../../engine/data-folder/open/read-data-folder.ts';
import { normalizeSecret } from '../../engine/base/files/typed-secret.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { askSecret, readNamedSecret } from '../secret-input.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { parseChoice } from '../option-values.ts';
import { type NewPassphraseOptions, readNamedNewPassphrase, requireNewSecret } from '../passphrase.ts';

export function credentialsCommand(): CliCommand {
  return new CliCommand('credentials')
    .description('manage credentials in the system keyring or an encrypted file')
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
  return new CliCommand('set')
    .description('store a credential read from standard input, a file, an environment variable or a prompt')
    .argument(
      '<name>',
      'SERVICE/ACCOUNT, as used after "keychain:" in runbooks; for object stores, blackstart-s3/BUCKET or blackstart-s3/default',
    )
    .option('--value-stdin', 'read the value from standard input')
    .option('--value-file <file>', 'read the value from a file, stripping a trailing newline')
    .option('--value-env <variable>', 'read the value from an environment variable')
    .choiceOption(
      '--in <place>',
      'credential store to use (default: the one shown by "credentials status")',
      CredentialStore.options,
    )
    .option('--by <name>', 'your name, recorded in the audit log')
    .note(STORES_NOTE)
    .note('For an object store, the value is either KEY_ID:SECRET or an AWS credentials file.')
    .example('blackstart credentials set blackstart-s3/default --value-file keys.txt')
    // Otherwise commander would echo the extra argument, which may be the secret, in its error message.
    .allowExcessArguments(true)
    .handle(async (session, name: string, options: SetOptions, command: CliCommand) => {
      const { terminal } = session;
      if (command.args.length > 1)
        throw new EngineError(
          'usage',
          'Do not pass the value as an argument: it is visible to other processes and saved in the shell history.',
          {
            hint: 'If you entered a real credential, rotate it. Then provide the new value with --value-stdin, --value-file or --value-env.',
          },
        );
      const value = await valueOf(session, options);
      const place = await session.writer().credentials.set(name, value, toActorId(options.by), options.in);
      terminal.document({ credential: { name, place } });
      terminal.line(`Stored ${name} in ${STORE_LABELS[place]}.`);
    });
}

async function valueOf(session: Session, { valueEnv, valueFile, valueStdin }: SetOptions): Promise<Uint8Array> {
  const named = await readNamedSecret({ env: valueEnv, file: valueFile, stdin: valueStdin }, 'The value', session);
  const value =
    named === null ? await askSecret(session.io, 'Value (input hidden): ') : Uint8Array.from(normalizeSecret(named));
  named?.fill(0);
  if (value !== null) return value;
  throw new EngineError('waiting', 'A value is required, but no terminal is available to prompt for it.', {
    hint: 'Provide it with --value-stdin, --value-file or --value-env.',
  });
}

const STORES_NOTE =
  'Stores: keyring (system keyring), keytar (system keyring via an older library), vault (encrypted file on this laptop).';

const STORE_LABELS: Readonly<Record<CredentialStore, string>> = {
  keyring: 'the system keyring',
  keytar: 'the system keyring (via keytar)',
  vault: 'the credential file',
};
const LOOKUP_LABELS = {
  found: 'available',
  absent: 'missing',
  'absent-or-locked': 'missing or locked',
  locked: 'locked',
  unavailable: 'store unavailable',
} as const;

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list stored credentials without their values')
    .option('--check', 'check that each credential is readable')
    .note('Credentials added to the keyring by other programs can be used, but are not listed.')
    .example('blackstart credentials list --check')
    .handle(async ({ terminal, reader }, { check }: { check?: boolean }) => {
      const { credentials } = reader();
      const rows = await Promise.all(
        credentials.list().map(async (one) => (check === true ? { ...one, now: await lookUp(credentials, one) } : one)),
      );
      terminal.document({ credentials: rows });
      for (const row of rows)
        terminal.line(
          `${row.name.padEnd(32)} ${STORE_LABELS[row.place]}, stored ${row.at.slice(0, 10)}${row.by === null ? '' : ` by ${row.by}`}${row.state === 'unknown' ? ', state unknown (write was interrupted)' : ''}${'now' in row ? `, ${LOOKUP_LABELS[row.now]}` : ''}`,
        );
      if (rows.length === 0) terminal.line('No credentials stored yet.');
      return rows.some((row) => 'now' in row && row.now !== 'found') ? EXIT.bad : EXIT.good;
    });
}

async function lookUp(
  credentials: DataFolderReader['credentials'],
  { name }: Credential,
): Promise<keyof typeof LOOKUP_LABELS> {
  const at = name.indexOf('/');
  const answer = await credentials.read(name.slice(0, at), name.slice(at + 1));
  if (answer.kind === 'found') answer.bytes.fill(0);
  return answer.kind;
}

function removeCommand(): CliCommand {
  return new CliCommand('remove')
    .description('delete a credential from all stores')
    .argument('<name>', 'SERVICE/ACCOUNT')
    .option('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart credentials remove blackstart-s3/default')
    .handle(async ({ terminal, writer }, name: string, { by }: { by?: string }) => {
      await writer().credentials.remove(name, toActorId(by));
      terminal.document({ removed: name });
      terminal.line(`Removed ${name}.`);
    });
}

function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show which credential store is in use and why')
    .example('blackstart credentials status --json')
    .handle(async ({ terminal, reader }) => {
      const view = await reader().credentials.view();
      terminal.document({ vault: view });
      for (const line of statusLines(view)) terminal.line(line);
    });
}

function statusLines({ setting, set_by, place, why, keyring, vault, credentials }: CredentialsView): string[] {
  const by = { default: 'default', record: 'set with "credentials use"', environment: 'set by BLACKSTART_CREDENTIALS' }[
    set_by
  ];
  return [
    `Store for new credentials: ${place === null ? 'none available' : STORE_LABELS[place]}. ${why}`,
    `Setting: ${setting} (${by})`,
    `Keyring: ${keyring.state}${keyring.detail === null ? '' : `: ${keyring.detail}`}`,
    `File:    ${vault.state}, ${vault.path}${vault.detail === null ? '' : `: ${vault.detail}`}`,
    `Stored:  ${credentials.length === 0 ? 'none' : credentials.map(({ name }) => name).join(', ')}`,
  ];
}

function useCommand(): CliCommand {
  return new CliCommand('use')
    .description('set the default credential store; existing credentials remain readable')
    .argument('<place>', CredentialStoreSetting.options.join(', '))
    .option('--by <name>', 'your name, recorded in the audit log')
    .note(STORES_NOTE)
    .example('blackstart credentials use vault')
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
    .option('--new-passphrase-env <variable>', 'read the new passphrase from an environment variable')
    .option('--new-passphrase-file <file>', 'read the new passphrase from a file')
    .example('blackstart credentials passphrase --vault-passphrase-file old --new-passphrase-file new')
    .handle(async (session, options: NewPassphraseOptions) => {
      const given =
        (await readNamedNewPassphrase(session, options)) ?? (await requireNewSecret(session.io, 'the credential file'));
      const { credentials } = session.writer();
      await credentials.vault.changePassphrase(given);
      credentials.setOwner(null);
      session.terminal.document({ changed: true });
      session.terminal.line(
        'Changed the credential file passphrase. Existing copies of the file still use the old passphrase.',
        'If the nightly run reads this file, save its schedule again.',
      );
    });
}
