/** `keys read-secret` takes one secret out of a Vault snapshot, with the unseal keys and without Vault. */
import { VaultSecretName } from '../../contract/vault.ts';
import { writeVaultSecret } from '../../engine/keys/register/read-secret.ts';
import { requireKey } from '../../engine/keys/register/register.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName, readOrTypeShares } from '../keys-input.ts';
import { BY_OPTION, parseValue, wholeNumber } from '../option-values.ts';
import type { Session } from '../session.ts';

interface ReadSecretOptions {
  key: string;
  keyVersion?: number;
  path: string;
  field?: string;
  snapshot?: string;
  shares: string[];
  output: string;
  by?: string;
}

export function keysReadSecretCommand(): CliCommand {
  return new CliCommand('read-secret')
    .description('emergency only: write one secret from a Vault snapshot to a file, using the unseal keys (audited)')
    .requiredOption('--key <id>', 'ID of the enrolled unseal keys')
    .requiredOption('--path <path>', 'path of the secret, as for "vault kv get"')
    .option('--field <name>', 'field of the secret; default: all fields, as JSON')
    .requiredOption('--shares <file...>', 'files with one unseal key each, or a folder of them; - to type them')
    .requiredOption('-o, --output <file>', 'output file for the secret; must not exist')
    .option('--snapshot <file>', "snapshot file; default: the latest in the key's backups")
    .option('--key-version <n>', 'key version, for a snapshot from before a rekey', wholeNumber())
    .option(...BY_OPTION)
    .example(
      'blackstart keys read-secret --key vault-unseal --path secret/dns --field token --shares - -o /dev/shm/token',
    )
    .handle(readSecret);
}

async function readSecret(session: Session, options: ReadSecretOptions): Promise<void> {
  const { terminal, path } = session;
  const { host } = (await session.signing()).escrow;
  const { key } = requireKey(host.registerState(), options.key);
  const secret = {
    path: parseValue(VaultSecretName.shape.path, '--path', options.path),
    field: options.field === undefined ? undefined : parseValue(VaultSecretName.shape.field, '--field', options.field),
  };
  const file = options.snapshot === undefined ? undefined : path(options.snapshot);
  const out = path(options.output);
  const shares = await readOrTypeShares(session, options.shares, 'vault');
  try {
    const by = actorName(options.by);
    const read = await writeVaultSecret(host, { key, version: options.keyVersion, shares, secret, file, out, by });
    terminal.document({ ...read, path: out });
    terminal.line(`Wrote the ${read.source}, to ${out} (0600). Recorded as ${read.id}.`);
    terminal.line('Delete the file immediately after use.');
  } finally {
    for (const { bytes } of shares) bytes.fill(0);
  }
}
