/** Runs Borg with an isolated home directory and classifies its errors. */
import { readFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { isFile as isExistingFile } from '../../../base/files/file-access.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import { type BackupContext, findMissingKeyPart } from '../../core/context.ts';
import { runProgram } from '../../core/run-program.ts';
import { readUnlessStalled, unlessStalled } from '../../core/stall-watch.ts';
import { FaultError } from '../../core/fault.ts';
import { BACKUP_SECRET } from '../../core/spec.ts';
import type { FilePass } from '../../core/file-pass.ts';
import type { RepositorySource, ServingProgram } from '../../core/repository-source.ts';
import { printedBy, streamTarOutput } from '../tar/printed-tar.ts';
import { capitalize } from '../../../../contract/wording.ts';
import { isBorgPaperKey, openBorgKey } from '../../../keys/key/borg-key.ts';
import { InconclusiveError, repositoryUnavailable } from '../../core/outcome.ts';
import type { Backend } from '../../sources/repository/with-backend.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { destinationArgs, type SshCommand } from '../../sources/repository/ssh-command.ts';
import { passphraseSecretOf } from '../../../base/secrets/key-passphrase.ts';

/** Large enough for a listing of a million archives. */
const MAX_LISTED_BYTES = 400 * 1024 * 1024;
const DAMAGE =
  /integrity ?error|checksum mismatch|mismatch|not found in repository|missing|no manifest|not a valid repository|valid configuration|problems found|errors found|check needed|inconsisten|FileNotFoundError|corrupt/iu;

/** `borg extract` has then written every file. The archive's listing reports the loss. */
const ONLY_REPAIRED_FILES = /^(?:.*: File has damaged \(all-zero\) chunks\..*\n)+$/u;

/** Readers share Borg's lock, but take turns to acquire it. */
const LOCK_WAIT = '--lock-wait=10';
const BYPASS_LOCK = '--bypass-lock';

export interface BorgFolders {
  home: string;
  /** For secrets. */
  hidden: string;
  /** The local repository that Borg reads through its shadow. */
  original?: string;
}

interface FailedExport {
  error: Error;
  /** The file that Borg was reading, or an empty string. */
  lastPath: string;
}

const ListedPath = z.object({ name: z.literal('borg.output.list'), message: z.string() });

export interface BorgRunner {
  /** Returns stdout. Throws FaultError or InconclusiveError if Borg fails. */
  (args: readonly string[], host?: BackupContext, cwd?: string): Promise<string>;
  print(args: readonly string[]): AsyncIterable<Buffer>;
  passOver(archive: string, options?: readonly string[]): FilePass;
  /**
   * Reads the files without keeping them. Unlike `extract --dry-run`, it also reads a hard link to an excluded file.
   * Returns null if they are intact.
   */
  tryExport(archive: string, options: readonly string[], host: BackupContext): Promise<FailedExport | null>;
  /**
   * Imports the secret if it is a Borg paper key. It overrides any key in the repository, so the test uses the printed
   * key.
   */
  importPaperKey(): Promise<void>;
  /** Returns what opens the repository, and how another host's Borg reaches it. */
  forTarget(at: string): Pick<RepositorySource, 'password' | 'key' | 'direct' | 'prepareRelay'>;
}

/** Escapes braces, because Borg expands placeholders such as {now} in its arguments. */
export const withoutPlaceholders = (text: string): string => text.replace(/[{}]/gu, '$&$&');

// Classifies the errors that only a repository behind `borg serve` has.

/** The account cannot write to the repository, so Borg cannot change it without a lock either. */
const CANNOT_LOCK = /Failed to create\/acquire the lock .*(?:Read-only file system|Permission denied)/u;

function classifyRemoteError(text: string, at: string, ssh: SshCommand): Error | null {
  if (
    /Connection closed by remote host|Connection to remote host is broken|BrokenPipeError|unexpected RPC data/u.test(
      text,
    )
  )
    return ssh.explain(at);
  if (/Failed to create\/acquire the lock .*\(timeout\)/u.test(text))
    return new InconclusiveError(
      'locked',
      `The repository ${at} is locked by another Borg process. Try again when that job has finished. If no job is running, remove the lock with: borg break-lock ${shellWord(at)}`,
    );
  if (/Failed to create\/acquire the lock .*(?:No space|quota)/u.test(text))
    return new InconclusiveError('server-error', `Borg cannot lock ${at}, because the server's disk is full.`);
  if (/Repository path not allowed|PermissionError|Permission denied/u.test(text))
    return new InconclusiveError('denied', `The server denied access to ${at}. Check the path and the SSH account.`);
  return /^Repository .* does not exist|is not a valid repository/mu.test(text)
    ? new FaultError(`no Borg repository was found at ${at}`, 'missing')
    : null;
}

/**
 * The secret is either the passphrase or the key (exported or printed). The passphrase of a key is read from
 * NAME_passphrase.
 * @param backend Set for a remote repository.
 */
export function borgRunner(
  repository: string,
  { home, hidden, original }: BorgFolders,
  context: BackupContext,
  backend?: Backend,
): BorgRunner {
  const program = findProgramPath('borg', context.env);
  if (program === null)
    throw new InconclusiveError(
      'tool-missing',
      "The backup is a Borg repository, but borg is not installed on this laptop. Install the borgbackup package, or add borg to the kit's toolbox.",
    );
  const name = context.passwordSecret ?? BACKUP_SECRET;
  const secret = context.secrets.get(name)?.bytes();
  const paper =
    secret === undefined ? null : paperKeyAnswers(Buffer.from(secret.buffer, secret.byteOffset, secret.length));
  const isFile = secret !== undefined && Buffer.from(secret.subarray(0, 9)).toString('latin1') === 'BORG_KEY ';
  const isKey = isFile || paper !== null;
  const passphrase = isKey ? context.secrets.get(passphraseSecretOf(name))?.bytes() : secret;
  if (isFile) writeFileSync(join(hidden, 'key'), secret, { mode: 0o600 });
  writeFileSync(join(hidden, 'passphrase'), passphrase ?? '', { mode: 0o600 });
  const ssh = backend?.ssh;
  const options = ssh ? [LOCK_WAIT] : [];
  const env = {
    ...(ssh && { ...backend.env, BORG_RSH: ssh.line }),
    BORG_REPO: withoutPlaceholders(repository),
    BORG_BASE_DIR: home,
    BORG_PASSPHRASE_FD: '0',
    BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes',
    ...(isKey ? { BORG_KEY_FILE: join(hidden, 'key') } : {}),
    TMPDIR: home,
    TZ: 'UTC',
    LC_ALL: 'C.UTF-8',
  };
  const key = { name: findMissingKeyPart(context, name) ?? name, hasPassphrase: passphrase !== undefined, isKey };
  const classify = (text: string, command = '', known = key): Error => {
    if (original !== undefined && !isExistingFile(join(original, 'config'))) return repositoryUnavailable(original);
    return (ssh && classifyRemoteError(text, repository, ssh)) ?? classifyBorgError(text, known, command);
  };
  const store = ssh ? { at: repository, progress: context.progress } : null;
  const start = (args: readonly string[], host: BackupContext, cwd: string) =>
    unlessStalled(store, host, (watched) =>
      runProgram(watched, {
        argv: [program, ...options, ...args],
        cwd,
        env,
        stdin: { file: join(hidden, 'passphrase') },
        keepBytes: MAX_LISTED_BYTES,
      }),
    );
  const run = async (args: readonly string[], host = context, cwd = home): Promise<string> => {
    const { ok, stdout, stderr } = await start(args, host, cwd);
    if (stdout.truncated)
      throw new InconclusiveError('unsupported', 'The repository contains too many archives to list.');
    if (ok || ONLY_REPAIRED_FILES.test(stderr.text)) return stdout.text;
    if (options.at(-1) !== LOCK_WAIT || !CANNOT_LOCK.test(stderr.text)) throw classify(stderr.text, args[0]);
    options.push(BYPASS_LOCK);
    return run(args, host, cwd);
  };
  const printer = (...words: string[]) => ({
    program,
    words: [...options, ...words],
    cwd: home,
    env,
    stdin: passphrase,
    classify: (text: string) => classify(text, words[0]),
  });
  const printFor = (host: BackupContext, args: readonly string[]): AsyncIterable<Buffer> =>
    readUnlessStalled(store, host, (watched) => printedBy(printer(...args), watched));
  const print: BorgRunner['print'] = (args) => printFor(context, args);
  const passOver: BorgRunner['passOver'] = (archive, filters = []) =>
    streamTarOutput((host) => printFor(host, ['export-tar', ...filters, archive, '-']));
  const tryExport: BorgRunner['tryExport'] = async (archive, filters, host) => {
    const { ok, stderr } = await start(
      ['export-tar', '--list', '--log-json', ...filters, archive, devNull],
      host,
      home,
    );
    if (ok) return null;
    const lines = stderr.text
      .split('\n')
      .map((line) => ({ line, path: ListedPath.safeParse(parseJson(line)).data?.message }));
    const errors = lines.filter(({ path }) => path === undefined).map(({ line }) => line);
    const lastPath = lines.findLast(({ path }) => path !== undefined)?.path ?? '';
    return { error: classify(errors.join('\n'), 'export-tar'), lastPath };
  };
  const importPaperKey = async (): Promise<void> => {
    if (paper === null) return;
    writeFileSync(join(hidden, 'paper'), paper, { mode: 0o600 });
    const argv = [program, 'key', 'import', '--paper'];
    const { ok, stderr } = await runProgram(context, { argv, cwd: home, env, stdin: { file: join(hidden, 'paper') } });
    if (!ok) throw classify(stderr.text, 'key import', { ...key, hasPassphrase: true });
  };
  const forTarget: BorgRunner['forTarget'] = (at) => {
    const remotePath = backend?.env['BORG_REMOTE_PATH'];
    const variables = remotePath === undefined ? {} : { BORG_REMOTE_PATH: remotePath };
    return {
      password: passphrase ?? null,
      key: isKey ? readFileSync(join(hidden, 'key')) : null,
      direct: { repository: withoutPlaceholders(at), options: [ssh ? LOCK_WAIT : BYPASS_LOCK], env: variables },
      prepareRelay: async () => (ssh ? serveRemote(backend, ssh) : serveShadow(program, repository, home)),
    };
  };
  return Object.assign(run, { print, passOver, tryExport, importPaperKey, forTarget });
}

function serveShadow(program: string, shadow: string, home: string): ServingProgram {
  return { argv: [program, 'serve'], env: { BORG_BASE_DIR: home }, path: shadow, isLocal: true };
}

/** Starts the store's `borg serve` as Borg itself would. */
function serveRemote({ address, env }: Backend, ssh: SshCommand): ServingProgram {
  const [shell = '', ...script] = ssh.line.split(' ');
  const command = [env['BORG_REMOTE_PATH'] ?? 'borg', 'serve'];
  return { argv: [shell, ...script, ...destinationArgs(address), ...command], env, path: address.path };
}

/**
 * Returns the input for the prompts of `borg key import --paper`: the key lines without their numbers. Returns null if
 * the secret is not a paper key.
 */
function paperKeyAnswers(secret: Buffer): string | null {
  if (!isBorgPaperKey(secret)) return null;
  const key = openBorgKey(secret);
  if (typeof key === 'string') throw new InconclusiveError('secret-missing', `${capitalize(key)}.`);
  return key.secret.toString('latin1').replace(/^BORG.*\n|^ *\w+: /gmu, '');
}

/** The error never includes file names, because they may be sensitive. */
function classifyBorgError(
  text: string,
  key: { name: string; hasPassphrase: boolean; isKey: boolean },
  command: string,
): Error {
  if (saysDiskFull(text)) return diskFull();
  if (/passphrase supplied .* is incorrect/iu.test(text))
    return key.hasPassphrase
      ? new FaultError('the passphrase is incorrect', 'wrong-key')
      : new InconclusiveError(
          'secret-missing',
          `The secret ${key.name} is not available, so the repository cannot be opened.`,
          { missing_secret: key.name },
        );
  if (
    /No key file for repository|No key entry found|Mismatch between repository .*and key file|for a different backup repository/iu.test(
      text,
    )
  )
    return key.isKey
      ? new FaultError('the key belongs to a different repository', 'wrong-key')
      : new InconclusiveError(
          'secret-missing',
          'The key is not stored in this repository. Provide the file created by `borg key export`.',
          { missing_secret: key.name, needs: 'key' },
        );
  if (/PermissionError|Permission denied/u.test(text))
    return new InconclusiveError(
      'no-permission',
      'Permission denied for some files in the repository. Grant your account read access, or run as root.',
    );
  if (
    /version is not supported|unsupported (?:repository|payload|manifest)|newer version|unrecognized arguments/iu.test(
      text,
    )
  )
    return new InconclusiveError(
      'unsupported',
      'The installed Borg version cannot read this repository. Blackstart requires Borg 1.x (1.2 or later) and a Borg 1 repository.',
    );
  const found = DAMAGE.exec(text)?.[0];
  return found === undefined
    ? new InconclusiveError('unsupported', `Borg failed on this laptop. For details, run: borg ${command}`)
    : new FaultError(`the repository is corrupt: borg ${command} reports "${found}"`);
}
