import { EngineError } from '../../contract/errors.ts';
import { toActorId } from '../../engine/record/people/people.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { type NewPassphraseOptions, readNamedNewPassphrase, requireNewSecret } from '../passphrase.ts';

export function recordKeyCommand(): CliCommand {
  return new CliCommand('key')
    .description('show how the signing key of this laptop is protected, and whether it is unlocked')
    .example('blackstart record key --json')
    .handle(async ({ terminal, reader, devicePassphrase }) => {
      const device_key = await reader().deviceKey(devicePassphrase);
      if (device_key === null)
        throw new EngineError('not-found', 'There is no key yet. It is created at the first start.', {
          hint: 'If you use another data folder, name it with --data-dir.',
        });
      terminal.document({ device_key });
      terminal.line(device_key.words);
      terminal.line(device_key.vkey);
      return device_key.locked === null ? EXIT.good : EXIT.waiting;
    });
}

interface ProtectOptions extends NewPassphraseOptions {
  keyring?: boolean;
  passphrase?: boolean;
  unwrap?: boolean;
  by?: string;
}

export function recordProtectKeyCommand(): CliCommand {
  return new CliCommand('protect-key')
    .description(
      'protect the signing key of this laptop with the keyring, a passphrase, or both (either one unlocks it)',
    )
    .option('--keyring', 'protect it with the keyring of the operating system')
    .option('--passphrase', 'protect it with a passphrase, which you are asked for')
    .option('--new-passphrase-env <variable>', 'protect it with the passphrase in this environment variable')
    .option('--new-passphrase-file <file>', 'protect it with the passphrase in this file')
    .option('--unwrap', 'remove the protection; only the file permissions remain')
    .option('--by <name>', 'your name, for the record')
    .note(
      'If a passphrase protects the key now, give it with --device-passphrase-env, --device-passphrase-file, or by typing it.',
    )
    .example('blackstart record protect-key --keyring --passphrase --by "Priya Raman"')
    .handle(async (session, options: ProtectOptions) => {
      const byPassphrase = await newPassphrase(session, options);
      try {
        requireOneWay(options, byPassphrase);
        const device_key = await protect(session, options, byPassphrase);
        session.terminal.document({ device_key });
        session.terminal.line(device_key.words);
        session.terminal.line('Older copies of the data folder still have the key with its earlier protection.');
        return EXIT.good;
      } finally {
        byPassphrase?.fill(0);
      }
    });
}

async function newPassphrase(session: Session, options: ProtectOptions): Promise<Uint8Array | undefined> {
  const named = await readNamedNewPassphrase(session, options);
  if (named !== null) return named;
  return options.passphrase === true ? requireNewSecret(session.io, 'this laptop’s key') : undefined;
}

function requireOneWay({ keyring, unwrap }: ProtectOptions, byPassphrase: Uint8Array | undefined): void {
  const guarded = keyring === true || byPassphrase !== undefined;
  if (guarded === (unwrap === true))
    throw new EngineError('usage', 'Choose how the key is protected.', {
      hint: 'Add --keyring, --passphrase or both, or only --unwrap.',
    });
}

async function protect(session: Session, { keyring, by }: ProtectOptions, byPassphrase: Uint8Array | undefined) {
  const folder = session.writer();
  // Changing the protection requires the current keyring entry or passphrase, even if the key is already unlocked.
  const { guards, locked } = await folder.deviceKey.unlock();
  const current =
    guards.includes('passphrase') && (locked !== null || !guards.includes('keyring'))
      ? await session.devicePassphrase()
      : null;
  try {
    return await folder.deviceKey.protect({
      actor: toActorId(by),
      byKeyring: keyring === true,
      byPassphrase,
      current: current ?? undefined,
    });
  } finally {
    current?.fill(0);
  }
}
