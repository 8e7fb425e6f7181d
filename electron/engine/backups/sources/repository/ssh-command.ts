/** Gives restic and Borg an `ssh` with the settings and host keys of Blackstart's own connections. */
import { writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { describeHostKey, HostKey } from '../../../../contract/host-key.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import type { RepositoryAddress } from '../../../../contract/repository-address.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { removeTree } from '../../../base/files/remove-tree.ts';
import type { Keychain } from '../../../base/secrets/keychain.ts';
import { loginVariables, writeClientConfig } from '../../../base/tool/ssh/client-config.ts';
import { explainFailure, fingerprintOf } from '../../../base/tool/ssh/connect-failure.ts';
import type { BackupContext } from '../../core/context.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { findErrorLine, requireProgram } from '../../core/run-program.ts';

/** ssh prints this only before the login, when it has not read its input yet. */
const DROPPED = '^kex_exchange_identification|^Connection (closed|reset) by [^ ]+ port';

/**
 * It keeps a log, because restic and Borg may exit before they have passed on what ssh printed. The shell stays, because
 * Borg takes a closed stderr for the end of the connection. It retries a dropped connection, because sshd drops some
 * if more than ten log in at once (MaxStartups), as the listings and tests of a site do.
 */
const wrapSsh = (argv: readonly string[]): string => `exec 3>> "$0.log"
for pause in 0 1 2 4; do
  [ $pause = 0 ] || sleep $pause
  (exec ${argv.map(shellWord).join(' ')} "$@" 2> "$0.$$" 3>&-)
  status=$?
  [ $status = 255 ] && grep -Eq '${DROPPED}' "$0.$$" || break
done
cat "$0.$$" >&3
exit $status
`;

/** Returns the arguments with which `ssh` reaches a repository's server. */
export function destinationArgs({ user, host, port }: RepositoryAddress): string[] {
  const login = [user === undefined ? [] : ['-l', user], port === undefined ? [] : ['-p', port]].flat();
  return [...login, host.replace(/[[\]]/gu, '')];
}

export class SshCommand {
  /** Takes the arguments of `ssh`. It needs no quoting. */
  readonly line: string;
  readonly env: Record<string, string>;
  readonly #folder: string;
  readonly #accepted: HostKey[];

  constructor(keyFile: string | undefined, options: readonly string[], context: BackupContext) {
    const program = requireProgram('ssh', context);
    this.#accepted = listTrustedKeys(context.keychain);
    this.#folder = writeClientConfig(context.env['HOME'] ?? homedir(), this.#accepted);
    const identity = keyFile === undefined ? [] : ['-i', keyFile, '-o', 'IdentitiesOnly=yes'];
    const argv = [program, '-a', '-F', join(this.#folder, 'config'), ...identity, ...options];
    writeFileSync(join(this.#folder, 'ssh'), wrapSsh(argv));
    this.line = `/bin/sh ${this.#folder}/ssh`;
    this.env = loginVariables(context.credentialsEnv ?? context.env);
  }

  /** Says why the connection has ended. */
  explain(destination: string): InconclusiveError {
    const folder = this.#folder;
    const stderr = tryReadText(join(folder, 'ssh.log')) ?? '';
    const { problem } = explainFailure({ destination, folder, stderr, accepted: this.#accepted });
    if (problem.kind === 'host-key') {
      const advice = `If it is correct, accept it with: blackstart prove ${shellWord(destination)} --accept-host-key ${problem.key.fingerprint}`;
      return new InconclusiveError('unreachable', `${describeHostKey(problem.key)} ${advice}`, {
        host_key: problem.key,
      });
    }
    if (/Permission denied \(|authentication failures/u.test(stderr))
      return new InconclusiveError(
        'credentials',
        `The server of ${destination} did not accept any SSH key from this laptop. Specify a key without a passphrase with --credentials, or load the key with ssh-add.`,
      );
    if (/borg\S*: (?:(?:command )?not found|No such file)/iu.test(stderr))
      return new InconclusiveError(
        'tool-missing',
        `Borg was not found on the server of ${destination}. Set BORG_REMOTE_PATH, or use an sftp:// URL.`,
      );
    const lines = stderr.split('\n').filter((line) => !line.startsWith(folder));
    const why = findErrorLine(lines.join('\n')) ?? 'the connection was closed';
    return new InconclusiveError('unreachable', `The repository ${destination} is unreachable: ${why}.`);
  }

  remove(): void {
    // The shell may outlive its program for a moment.
    removeTree(this.#folder);
  }
}

export function parseHostKeyLine(line: string): HostKey[] {
  const [host, type, key = ''] = line.split(' ');
  const parsed = HostKey.safeParse({ host, type, key, fingerprint: fingerprintOf(key), former: null });
  return parsed.success ? [parsed.data] : [];
}

/** A key that was accepted on this laptop replaces the imported kit's. */
export function listTrustedKeys(keychain: Keychain | undefined): HostKey[] {
  const accepted = keychain?.repositories?.acceptedHostKeys() ?? [];
  const carried = (tryReadText(keychain?.kit?.knownHosts ?? '') ?? '').split('\n').flatMap(parseHostKeyLine);
  return [...accepted, ...carried.filter(({ host }) => accepted.every((own) => own.host !== host))];
}
