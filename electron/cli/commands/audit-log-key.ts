import { EngineError } from '../../contract/errors.ts';
import { toActorId } from '../../engine/audit-log/people/people.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { type NewPassphraseOptions, readNamedNewPassphrase, requireNewSecret } from '../passphrase.ts';

export function auditLogKeyCommand(): CliCommand {
  return new CliCommand('key')
    .description('show the device key’s fingerprint, its protection and whether it is unlocked')
    .example('blackstart audit-log key --json')
    .handle(async ({ terminal, reader, devicePassphrase }) => {
      const device_key = await reader().deviceKey(devicePassphrase);
      if (device_key === null)
        throw new EngineError('not-found', 'No device key exists yet. It is created on first start.', {
          hint: 'If you use a different data folder, specify it with --data-dir.',
        });
      terminal.document({ device_key });
      terminal.line(device_key.words);
      terminal.line(device_key.vkey);
      terminal.line(`Fingerprint: ${device_key.fingerprint}`);
      return device_key.locked === null ? EXIT.good : EXIT.waiting;
    });
}

interface ProtectOptions extends NewPassphraseOptions {
  keyring?: boolean;
  passphrase?: boolean;
  unwrap?: boolean;
  by?: string;
}

export function auditLogProtectKeyCommand(): CliCommand {
  return new CliCommand('protect-key')
    .description('protect the device key with the system keyring, a passphrase, or both (either one unlocks it)')
    .option('--keyring', 'use the system keyring')
    .option('--passphrase', 'prompt for a new passphrase')
    .option('--new-passphrase-env <variable>', 'read the new passphrase from an environment variable')
    .option('--new-passphrase-file <file>', 'read the new passphrase from a file')
    .option('--unwrap', 'remove protection and rely on file permissions only')
    .option('--by <name>', 'your name, recorded in the audit log')
    .note(
      'If the key already has a passphrase, enter it at the prompt, or use --device-passphrase-env or --device-passphrase-file.',
    )
    .example('blackstart audit-log protect-key --keyring --passphrase --by "Priya Raman"')
    .handle(async (session, options: ProtectOptions) => {
      const byPassphrase = await newPassphrase(session, options);
      try {
        validateProtectionOptions(options, byPassphrase);
        const device_key = await protect(session, options, byPassphrase);
        session.terminal.document({ device_key });
        session.terminal.line(device_key.words);
        session.terminal.line('Existing copies of the data folder still contain the key with its previous protection.');
        return EXIT.good;
      } finally {
        byPassphrase?.fill(0);
      }
    });
}

async function newPassphrase(session: Session, options: ProtectOptions): Promise<Uint8Array | undefined> {
  const named = await readNamedNewPassphrase(session, options);
  if (named !== null) return named;
  return options.passphrase === true ? requireNewSecret(session.io, 'the device key') : undefined;
}

function validateProtectionOptions({ keyring, unwrap }: ProtectOptions, byPassphrase: Uint8Array | undefined): void {
  const guarded = keyring === true || byPassphrase !== undefined;
  if (guarded === (unwrap === true))
    throw new EngineError('usage', 'The key protection options are missing or conflicting.', {
      hint: 'Specify --keyring, --passphrase or both, or --unwrap on its own.',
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
