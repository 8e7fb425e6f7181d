/** Recognises the commands that write or prune backups. No side effects. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { StartedProgram } from '../../../runbooks/format/commands.ts';
import { readDump, readFileCopy } from '../../../snapshots/inventory/copy-commands.ts';
import { readArguments } from '../../../snapshots/inventory/read-arguments.ts';
import { CONTENT_OF, UNKNOWN } from './expand-word.ts';
import { withoutCredentials } from '../../../base/secrets/without-credentials.ts';

export interface RepositoryClient {
  program: 'restic' | 'borg';
  sshCommand: string | undefined;
  /** Borg's name on the backup server. */
  remotePath?: string | undefined;
}

/** A value that starts with `CONTENT_OF` is in a file. */
export interface BackupCommand {
  /** A `dump` is often only the input of the others. */
  kind: 'repository' | 'copy' | 'dump';
  destination: string | undefined;
  password?: string | undefined;
  /** The host name that it records instead of the server's. */
  hostName?: string | undefined;
  client?: RepositoryClient;
  mayPrune: boolean;
}

/** Their destinations and retention are in settings of their own. */
const CONFIGURED =
  /^(?:borgmatic|kopia|duplicity|duply|rsnapshot|rdiff-backup|pgbackrest|barman|wal-g|resticprofile|autorestic)$/u;
const PRUNES = /^(?:forget|prune|delete|compact|rewrite|recreate)$/u;
const WRITES = /^(?:backup|copy|create)$/u;
const MAX_DESTINATIONS = 3;

const contentOf = (file: string | undefined): string | undefined => file && CONTENT_OF + file;
const outputOf = (command = ''): string | undefined =>
  contentOf(/^(?:\S*\/)?cat +(?:"([^"]+)"|'([^']+)'|([^\s;|&]+))$/u.exec(command.trim())?.slice(1).join(''));

/** @param output The file that the command's output is redirected to. */
export function readBackupCommand(
  started: StartedProgram,
  variables: ReadonlyMap<string, string>,
  output: string | undefined,
): BackupCommand | null {
  const { program, args } = started;
  const copy = readFileCopy(started);
  const mayPrune = args.some((word) => PRUNES.test(word));
  // A script may pass the verb through a function.
  const isUnclear = copy === null && args.includes(UNKNOWN);
  if (['restic', 'borg'].includes(program)) {
    if (!mayPrune && !isUnclear && !args.some((word) => WRITES.test(word))) return null;
    const access = program === 'restic' ? resticAccess(args, variables) : borgAccess(args, variables);
    return { kind: 'repository', ...access, mayPrune: mayPrune || isUnclear };
  }
  if (CONFIGURED.test(program))
    return { kind: 'repository', destination: undefined, password: variables.get('KOPIA_PASSWORD'), mayPrune: true };
  if (copy !== null) return { kind: 'copy', destination: copy.target ?? output, mayPrune: true };
  if (program === 'scp') return { kind: 'copy', destination: args.at(-1), mayPrune: true };
  const dump = readDump(started);
  return dump && { kind: 'dump', destination: dump.target ?? output, mayPrune: true };
}

type Access = Pick<BackupCommand, 'destination' | 'password' | 'hostName' | 'client'>;

function resticAccess(args: readonly string[], variables: ReadonlyMap<string, string>): Access {
  const { option } = readArguments(args, '-r --repo --repository-file -p --password-file --password-command -H --host');
  const sshCommand = args.flatMap((word) => /sftp\.(?:command|args)=(.*)/u.exec(word)?.[1] ?? []).at(-1);
  return {
    client: { program: 'restic', sshCommand },
    hostName: args.includes('backup') ? (option('-H', '--host') ?? variables.get('RESTIC_HOST')) : undefined,
    destination:
      option('-r', '--repo') ??
      contentOf(option('--repository-file') ?? variables.get('RESTIC_REPOSITORY_FILE')) ??
      variables.get('RESTIC_REPOSITORY'),
    password:
      contentOf(option('-p', '--password-file') ?? variables.get('RESTIC_PASSWORD_FILE')) ??
      outputOf(option('--password-command') ?? variables.get('RESTIC_PASSWORD_COMMAND')) ??
      variables.get('RESTIC_PASSWORD'),
  };
}

export function borgAccess(args: readonly string[], variables: ReadonlyMap<string, string>): Access {
  const { option } = readArguments(args, '--rsh --remote-path');
  const archive = args.find((word) => word.includes('::'));
  const target = archive?.slice(0, archive.lastIndexOf('::'));
  return {
    client: {
      program: 'borg',
      sshCommand: option('--rsh') ?? variables.get('BORG_RSH'),
      remotePath: option('--remote-path') ?? variables.get('BORG_REMOTE_PATH'),
    },
    destination: target || variables.get('BORG_REPO'),
    password: variables.get('BORG_PASSPHRASE') ?? outputOf(variables.get('BORG_PASSCOMMAND')),
  };
}

/** @param isOpaque The job also runs code that was not understood. */
export function describeBackup(
  name: string,
  commands: readonly BackupCommand[],
  { isOpaque, secrets }: { isOpaque: boolean; secrets: readonly string[] },
): HostJob['backup'] {
  if (commands.length === 0) return /backup/iu.test(name) ? { destinations: [], may_prune: true } : null;
  const final = commands.every(({ kind }) => kind === 'dump')
    ? commands
    : commands.filter(({ kind }) => kind !== 'dump');
  const destinations = final
    .flatMap(({ destination = '' }) => withoutCredentials(destination) ?? [])
    .filter((address) => !address.startsWith(UNKNOWN) && !secrets.some((secret) => address.includes(secret)));
  return {
    destinations: [...new Set(destinations)].slice(0, MAX_DESTINATIONS),
    may_prune: isOpaque || final.some(({ mayPrune }) => mayPrune),
  };
}
