/** Resolves command-line arguments to a recognised backup, prompting only for what is missing. */
import { existsSync } from 'node:fs';
import { EngineError } from '../../contract/errors.ts';
import type { BackupSource, RecognisedBackup } from '../../contract/restore-test.ts';
import { toSentence } from '../../contract/wording.ts';
import { MIN_SECRET_BYTES } from '../../engine/base/secrets/mask-forms.ts';
import type { CliCommand } from '../cli-command.ts';
import { askSecret, readNamedSecret } from '../secret-input.ts';
import type { Session } from '../session.ts';
import { requireOneBackup } from '../../engine/detection/recognise/require-one.ts';
import { isS3Address } from '../../engine/backups/sources/s3/s3-address.ts';
import {
  isRemoteLocation,
  isRepositoryAddress,
  parseRepositoryAddress,
  splitRestLogin,
  toBackupLocation,
} from '../../contract/repository-address.ts';
import { supplyLogin } from '../../engine/backups/sources/repository/repository-login.ts';

export const HOST_KEY_OPTION = [
  '--accept-host-key <fingerprint>',
  'trust this SSH host key of the backup server',
] as const;

const TRIES = 3;
const KEY_QUESTION = 'Key file path, or the key itself (input hidden): ';

export interface SourceOptions {
  passphraseFile?: string;
  passphraseEnv?: string;
  keyFile?: string;
  database?: string;
  stanza?: string;
  endpoint?: string;
  region?: string;
  credentials?: string;
  ca?: string;
  wal?: string;
  acceptHostKey?: string[];
}

export interface OpenedBackup {
  backup: RecognisedBackup;
  /** The passphrase that the user entered. The caller must zero it. */
  passphrase: Uint8Array | undefined;
}

export function withSourceOptions(command: CliCommand): CliCommand {
  command
    .option('--passphrase-file <file>', 'read the backup passphrase from a file')
    .option('--passphrase-env <variable>', 'read the backup passphrase from an environment variable')
    .option('--key-file <file>', 'age identity, OpenPGP private key or Borg key file')
    .option('--database <name>', 'database to inspect if the backup contains several (default: the largest)')
    .option('--wal <folder-or-url>', 'WAL archive of pg_basebackup backups: a folder or an s3:// URL');
  return withLocationOptions(command);
}

export function withLocationOptions(command: CliCommand): CliCommand {
  return command
    .option('--stanza <name>', 'pgBackRest stanza; restic host, tag or path; Borg series')
    .option('--endpoint <url>', 'object store endpoint, if not AWS')
    .option('--ca <file>', 'certificate of the private CA of the object store')
    .option('--region <name>', 'object store region (default: from your AWS settings, otherwise us-east-1)')
    .option(
      '--credentials <source>',
      'object store credentials (a file, an AWS profile or keychain:SERVICE/ACCOUNT), a file with restic backend variables, or an SSH key file',
    );
}

/** A password in the address is moved to memory, before anything prints or records it. */
function locate(session: Session, typed: string): string {
  const at = existsSync(session.path(typed)) ? session.path(typed) : toBackupLocation(typed);
  if (!isRemoteLocation(at)) return session.path(at);
  return splitRestLogin(at).at === at ? at : supplyLogin(session.writer().credentials, at);
}

export function sourceOf(session: Session, named: string, options: SourceOptions): BackupSource {
  const { path, io } = session;
  const { passphraseFile, passphraseEnv, keyFile, database, stanza, endpoint, region, credentials, wal } = options;
  // The nightly run does not inherit this environment, so the variable is saved with the backup.
  const resticCa = /^(?:s3|rest):(?!\/\/)/u.test(named) ? io.env['RESTIC_CACERT'] : undefined;
  const ca = options.ca ?? resticCa ?? ([named, wal ?? ''].some(isS3Address) ? io.env['AWS_CA_BUNDLE'] : undefined);
  return {
    at: locate(session, named),
    wal: wal === undefined ? undefined : locate(session, wal),
    ca: ca === undefined || ca === '' ? undefined : path(ca),
    endpoint,
    region,
    credentials: credentials !== undefined && existsSync(path(credentials)) ? path(credentials) : credentials,
    database,
    stanza,
    key_file: keyFile && path(keyFile),
    passphrase_file: passphraseFile && path(passphraseFile),
    passphrase_env: passphraseEnv,
  };
}

/**
 * @param typed a passphrase that unlocked another backup at the same location
 * @param onRecognised also called for a backup that cannot be unlocked
 * @throws EngineError `waiting` if a key, passphrase or credential is missing and the user cannot be prompted
 */
export async function openBackup(
  session: Session,
  given: BackupSource,
  signal: AbortSignal,
  typed?: Uint8Array,
  onRecognised?: (backup: RecognisedBackup) => void,
): Promise<OpenedBackup> {
  const { io, terminal } = session;
  const named = await readNamedSecret(
    { env: given.passphrase_env, file: given.passphrase_file },
    'The backup passphrase',
    session,
  );
  named?.fill(0);
  let source = named === null ? withUsualPassword(session, given) : given;
  let passphrase = typed;
  for (let tries = 0; ; tries += 1) {
    const backup = await session.writer().proofs.recognise(source, { passphrase, signal });
    onRecognised?.(backup);
    if (backup.needs === null) return { backup, passphrase };
    const asksKey = backup.needs === 'key' && (source.key_file === undefined || !backup.layers.includes('gpg'));
    const mayAsk = terminal.interactive && tries < TRIES && named === null && backup.needs !== 'store-keys';
    if (mayAsk) terminal.progress(toSentence(backup.summary));
    const answer = mayAsk ? await (asksKey ? askSecret(io, KEY_QUESTION) : askPassphrase(session)) : null;
    if (answer === null) return handleLockedBackup({ backup, passphrase });
    const file = asksKey ? session.typedPath(Buffer.from(answer).toString('utf8')) : '';
    const isFile = existsSync(file);
    if (asksKey) source = { ...source, key_file: isFile ? file : undefined };
    passphrase = isFile ? undefined : answer;
  }
}

async function askPassphrase(session: Session): Promise<Uint8Array | null> {
  const typed = await askSecret(session.io, 'Passphrase: ');
  if (typed === null || typed.length >= MIN_SECRET_BYTES) return typed;
  session.terminal.progress(
    `Passphrases shorter than ${MIN_SECRET_BYTES} characters cannot be masked in program output. Try again, or press Enter to cancel.`,
  );
  return askPassphrase(session);
}

/** Falls back to the environment variables of restic and Borg, which their users will already have set. */
function withUsualPassword({ io: { env }, path }: Session, source: BackupSource): BackupSource {
  const program = parseRepositoryAddress(source.at)?.program;
  if (program === 'borg' && env['BORG_PASSPHRASE']) return { ...source, passphrase_env: 'BORG_PASSPHRASE' };
  if (program !== 'restic' && !existsSync(`${source.at}/snapshots`)) return source;
  if (env['RESTIC_PASSWORD_FILE']) return { ...source, passphrase_file: path(env['RESTIC_PASSWORD_FILE']) };
  return env['RESTIC_PASSWORD'] ? { ...source, passphrase_env: 'RESTIC_PASSWORD' } : source;
}

const MISSING_SECRET_HINTS = {
  passphrase: 'Provide the passphrase with --passphrase-file FILE or --passphrase-env VARIABLE.',
  key: 'Provide the key with --key-file FILE.',
  'store-keys':
    'Provide credentials with --credentials, or store them with: blackstart credentials set blackstart-s3/default',
};

/** If a key was provided but does not decrypt the file, the restore test goes ahead and is recorded as failed. */
function handleLockedBackup(opened: OpenedBackup): OpenedBackup {
  const { source, needs, summary, copies } = opened.backup;
  const wasGiven =
    needs !== 'store-keys' &&
    (opened.passphrase ?? source.key_file ?? source.passphrase_file ?? source.passphrase_env) !== undefined;
  if (wasGiven && copies.length > 0) return opened;
  throw new EngineError(wasGiven ? 'bad' : 'waiting', toSentence(summary), {
    hint:
      needs === 'store-keys' && isRepositoryAddress(source.at)
        ? 'You can also specify a file with --credentials.'
        : MISSING_SECRET_HINTS[needs ?? 'passphrase'],
  });
}

/** Guards operations that accept only a single backup. */
export function refuseSeveral(backup: RecognisedBackup): void {
  if (backup.source.at !== backup.pattern) requireOneBackup(backup);
}
