/** Standard commands for decrypting and decompressing a file. Pipes keep the plaintext off the disk. */
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import type { PrintedInput } from './stock-command.ts';

const gpgUnlock = (file: string): string[] => ['--pinentry-mode=loopback', `--passphrase-file=${file}`];

/** @param flag arguments that precede the file name */
export function through<T extends PrintedInput>(input: T, argv: string[], ...flag: string[]): T {
  return { ...input, stages: [...input.stages, input.stages.length === 0 ? [...argv, ...flag, input.file] : argv] };
}

/** @param keyFile file with the passphrase or identity; age prompts for a passphrase instead */
export function throughLayer<T extends PrintedInput>(
  input: T,
  layer: string,
  cipher: KnownAnswer | undefined,
  keyFile: string,
): T {
  if (layer === 'gpg')
    return through(input, ['gpg', '--batch', '--no-keyring', '--no-symkey-cache', ...gpgUnlock(keyFile), '--decrypt']);
  if (layer === 'openssl' && cipher?.kind === 'openssl-enc')
    return through(input, opensslCommand(cipher, keyFile), '-in');
  if (layer === 'zip') return through(input, input.stages.length === 0 ? ['unzip', '-p'] : ['funzip']);
  if (layer === 'snappy') return through(input, ['python3', '-m', 'snappy', '-d']);
  if (layer !== 'age') return through(input, [layer, '-dc']);
  return through(input, ['age', '--decrypt', ...(hasAgeIdentity(cipher) ? ['-i', keyFile] : [])]);
}

const hasAgeIdentity = (cipher: KnownAnswer | undefined): boolean =>
  cipher?.kind === 'age' && cipher.identity === 'identity';

function opensslCommand(
  { cipher, kdf, digest, iterations, encoding }: Extract<KnownAnswer, { kind: 'openssl-enc' }>,
  keyFile: string,
): string[] {
  const derivation = kdf === 'pbkdf2' ? ['-pbkdf2', '-iter', String(iterations ?? 10_000)] : [];
  const base64 = encoding === 'base64' ? ['-a'] : [];
  return ['openssl', 'enc', '-d', `-${cipher}`, '-md', digest, ...derivation, ...base64, '-pass', `file:${keyFile}`];
}
