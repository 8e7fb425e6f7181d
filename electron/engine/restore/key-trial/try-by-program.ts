/** Tests a key on LUKS, Ansible Vault and SOPS files, which are not data backups, using each format's own tool. */
import { readFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { delimiter, join } from 'node:path';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { sampleOpened, sampleRefused, sampleUndecided, type SampleVerdict } from '../../keys/verify/judge-plain.ts';
import { COMMAND_MS, UTF8_LOCALE } from '../../keys/verify/test-command.ts';
import { gpgDecryptArguments } from '../../keys/verify/test-openpgp.ts';
import { type BackupContext, requireSecret } from '../../backups/core/context.ts';
import { GpgSession } from '../../backups/core/test-key-by-gpg.ts';
import { findErrorLine, requireProgram, runProgram } from '../../backups/core/run-program.ts';
import { decryptSealedBackup } from '../../backups/layers/open-seal.ts';
import type { SealedFile, SealedKind } from './sealed-kind.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

const MIB = 1024 * 1024;

/** @param head the first bytes, decoded as latin1 */
export function detectProgramKind(head: string): SealedKind | null {
  // LUKS key slots end at 16 MiB, unless a larger header was requested.
  if (head.startsWith('LUKS\xba\xbe')) return { name: 'LUKS', bytes: 32 * MIB, tryKey: tryLuks };
  if (head.startsWith('$ANSIBLE_VAULT;')) return { name: 'Ansible Vault', bytes: Infinity, tryKey: tryAnsibleVault };
  const isSops = /[:=#;] ?"?ENC\[AES256_GCM,data:/u.test(head) && !head.includes('\0');
  return isSops ? { name: 'SOPS', bytes: Infinity, tryKey: trySops } : null;
}

function requireVendorTool(name: string, install: string, { env }: BackupContext): string {
  // A non-root user's PATH does not include sbin.
  const path = findProgramPath(name, { ...env, PATH: [env['PATH'] ?? '', '/usr/sbin', '/sbin'].join(delimiter) });
  if (path !== null) return path;
  throw new InconclusiveError('tool-missing', `${name} is not installed on this laptop. Install ${install}.`);
}

const bytesOf = (secret: string, context: BackupContext): Uint8Array =>
  requireSecret(context, secret, 'the file cannot be decrypted').bytes();

const programFailed = (name: string, stderr: string): SampleVerdict =>
  sampleUndecided(`${name} failed: ${findErrorLine(stderr) ?? 'no error message'}`);

async function tryLuks({ path, folder }: SealedFile, secret: string, context: BackupContext): Promise<SampleVerdict> {
  const program = requireVendorTool('cryptsetup', 'the cryptsetup-bin package', context);
  const { ok, stages, stderr } = await runProgram(context, {
    argv: [program, 'open', '--test-passphrase', '--disable-locks', '--key-file=-', path],
    cwd: folder,
    env: { LC_ALL: 'C' },
    stdin: { bytes: bytesOf(secret, context) },
    timeoutMs: COMMAND_MS,
  });
  if (ok) return sampleOpened('authenticated', 'cryptsetup unlocked a key slot');
  return stages[0]?.exitCode === 2
    ? sampleRefused('no key slot matches this passphrase')
    : programFailed('cryptsetup', stderr.text);
}

function writeKeyFile(folder: string, secret: string, context: BackupContext): string {
  const file = join(folder, 'key');
  writeFileSync(file, bytesOf(secret, context), { mode: 0o600 });
  return file;
}

async function tryAnsibleVault(
  { path, folder }: SealedFile,
  secret: string,
  context: BackupContext,
): Promise<SampleVerdict> {
  const program = requireVendorTool('ansible-vault', 'the ansible-core package', context);
  const { ok, stderr } = await runProgram(context, {
    argv: [program, 'decrypt', '--vault-password-file', writeKeyFile(folder, secret, context), '--output=-', path],
    cwd: folder,
    env: { ...UTF8_LOCALE, HOME: folder },
    timeoutMs: COMMAND_MS,
  });
  if (ok) return sampleOpened('authenticated', 'ansible-vault decrypted the whole file');
  return /Decryption failed/iu.test(stderr.text)
    ? sampleRefused('the file was encrypted with a different passphrase or is corrupt')
    : programFailed('ansible-vault', stderr.text);
}

const WRAPPED_KEY = /-----BEGIN (AGE ENCRYPTED FILE|PGP MESSAGE)-----.*?-----END \1-----/gsu;

/**
 * If the key does not match, sops falls back to the key services listed in the file, which might decrypt it instead.
 * The key is therefore tested on the file's data key first, and sops only runs if no service is needed.
 */
async function trySops(file: SealedFile, secret: string, context: BackupContext): Promise<SampleVerdict> {
  const text = readFileSync(file.path, 'utf8');
  const wrapped = [...text.matchAll(WRAPPED_KEY)].map(([armor]) => armor);
  if (wrapped.length === 0) return sampleUndecided('this SOPS file can only be decrypted by a key service');
  if (/^\W*(?:sops_)?shamir_threshold\W+(?:[2-9]|\d\d)/mu.test(text))
    return sampleUndecided('this SOPS file requires keys from multiple key groups');
  for (const armor of wrapped) {
    const kind = armor.includes('PGP MESSAGE') ? 'openpgp' : 'age';
    const from = join(file.folder, 'wrapped');
    writeFileSync(from, `${armor.replace(/(?:\\r)?\\n|\r?\n[ \t]*/gu, '\n')}\n`, { mode: 0o600 });
    const cipher = { secret, answer: KnownAnswer.parse({ kind }) };
    if ((await decryptSealedBackup(cipher, from, join(file.folder, 'plain'), context)).ok !== true) continue;
    const ask = (env: Record<string, string>) => askSops(file, typeOfSops(text), env, context);
    if (kind === 'openpgp') return withUnlockedKey(secret, from, context, ask);
    return ask({ SOPS_AGE_KEY_FILE: writeKeyFile(file.folder, secret, context), SOPS_DECRYPTION_ORDER: 'age' });
  }
  return sampleRefused('the SOPS file was encrypted for different keys');
}

/** sops cannot pass a passphrase to gpg. Decrypting the data key once leaves it in the session's agent. */
async function withUnlockedKey(
  secret: string,
  dataKey: string,
  context: BackupContext,
  ask: (env: Record<string, string>) => Promise<SampleVerdict>,
): Promise<SampleVerdict> {
  const gpg = requireProgram('gpg', context);
  const session = new GpgSession(gpg, context);
  try {
    const ofKey = context.secrets.get(passphraseSecretOf(secret))?.bytes();
    const passphrase = await session.load(bytesOf(secret, context), ofKey);
    if ('opens' in passphrase) return passphrase;
    const args = ['--passphrase-fd', '0', ...gpgDecryptArguments(dataKey, session.cwd)];
    const { ok, stderr } = await session.run(args, passphrase);
    if (!ok) return programFailed('gpg', stderr.text);
    return await ask({ ...session.env, SOPS_GPG_EXEC: gpg, SOPS_DECRYPTION_ORDER: 'pgp' });
  } finally {
    await session.close();
  }
}

function typeOfSops(text: string): string {
  if (/^\s*\{/u.test(text)) return 'json';
  if (/^sops_mac=/mu.test(text)) return 'dotenv';
  return /^\[sops\]/mu.test(text) ? 'ini' : 'yaml';
}

async function askSops(
  { path, folder }: SealedFile,
  type: string,
  keyEnv: Record<string, string>,
  context: BackupContext,
): Promise<SampleVerdict> {
  const program = requireVendorTool('sops', 'sops from getsops.io or conda-forge', context);
  const { ok, stderr } = await runProgram(context, {
    argv: [program, '--decrypt', '--input-type', type, '--output-type', type, '--output', devNull, path],
    cwd: folder,
    env: { HOME: folder, ...keyEnv },
    timeoutMs: COMMAND_MS,
  });
  if (ok) return sampleOpened('authenticated', 'sops decrypted the whole file');
  return /MAC mismatch|authentication failed/iu.test(stderr.text)
    ? sampleRefused('the key is correct, but the file is corrupt or was modified')
    : programFailed('sops', stderr.text);
}
