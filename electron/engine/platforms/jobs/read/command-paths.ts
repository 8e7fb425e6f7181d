/** Knows which files a command writes, and which it reads without naming them. No side effects. */
import { isShell, type StartedProgram } from '../../../runbooks/format/commands.ts';
import { readDump, readFileCopy } from '../../../snapshots/inventory/copy-commands.ts';
import { UNKNOWN } from './expand-word.ts';

const WRITES_ALL = /^(?:touch|rm|mv|tee|truncate|shred|gzip|pigz|bzip2|xz|zstd)$/u;
const WRITES_LAST = /^(?:cp|ln|install)$/u;
const OUTPUT_OPTION = /^(?:-o|-O|--out(?:put|file)?|--log(?:-?file)?|--listed-incremental|--state)$/u;

export const sqliteCopyIn = (args: readonly string[]): string | undefined =>
  /(?:\.backup|vacuum into)\s+['"]?([^'";\s]+)/iu.exec(args.join(' '))?.[1];

export function writtenBy(started: StartedProgram): string[] {
  const { program, args } = started;
  const operands = args.filter((word) => !word.startsWith('-'));
  if (WRITES_ALL.test(program)) return operands;
  if (WRITES_LAST.test(program) || operands.includes('cp')) return operands.slice(-1);
  if (program === 'flock') return operands.filter((word) => word.includes('/')).slice(0, 1);
  const words = args.flatMap((word) => (word.startsWith('--') ? word.split('=', 2) : word));
  return [
    ...words.filter((word, index) => OUTPUT_OPTION.test(words[index - 1] ?? '') && !word.includes('=')),
    (readDump(started) ?? readFileCopy(started))?.target,
    sqliteCopyIn(args),
  ].filter((word) => word !== undefined);
}

const SETTINGS_OPTION = /^(?:-[iF]|--[\w-]*(?:file|cert|key|config|from|verbatim))$/u;
/** A copy to such a destination is a backup. Any other may install a template that the job needs. */
const BACKUP_DESTINATION = new RegExp(`backup|:|${UNKNOWN}`, 'iu');

/** Returns what the command backs up, or leaves out of a backup. */
export function dataOf(started: StartedProgram): string[] {
  const { program, args } = started;
  const isBackupCopy = ['cp', 'scp'].includes(program) && BACKUP_DESTINATION.test(args.at(-1) ?? '');
  const sources = isBackupCopy ? args.slice(0, -1) : (readFileCopy(started)?.sources ?? []);
  const optionOf = (word: string): string => args[args.indexOf(word) - 1] ?? '';
  return [
    ...sources.filter((word) => !SETTINGS_OPTION.test(optionOf(word))),
    ...args.filter((word) => optionOf(word) === '--exclude' || word.startsWith('--exclude=')),
  ];
}

export const SSH_SETTINGS = ['config', 'known_hosts', 'id_ed25519', 'id_ecdsa', 'id_rsa'].map(
  (name) => `~/.ssh/${name}`,
);

/** The patterns match a program, or the start of a repository's address. */
const DEFAULT_SETTINGS: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(?:ssh|scp|sftp|sshfs|git|rsnapshot|borgmatic)$/u, SSH_SETTINGS],
  [/^(?:psql|pg_\w+|vacuumdb)$/u, ['~/.pgpass', '~/.pg_service.conf']],
  [/^(?:mysql|mariadb)/u, ['~/.my.cnf', '~/.mylogin.cnf']],
  [/^(?:curl|wget|l?ftp|git)$/u, ['~/.netrc']],
  [/^(?:aws|s3)$/u, ['~/.aws/config', '~/.aws/credentials']],
  [/^s3cmd$/u, ['~/.s3cfg']],
  [/^rclone$/u, ['~/.config/rclone/rclone.conf', '~/.rclone.conf']],
  [/^borg(?:matic)?$/u, ['~/.config/borg/keys']],
  [/^borgmatic$/u, ['/etc/borgmatic', '/etc/borgmatic.d', '~/.config/borgmatic']],
  [/^kopia$/u, ['~/.config/kopia/repository.config', '~/.config/kopia/repository.config.kopia-password']],
  [/^(?:gpg2?|duplicity)$/u, ['~/.gnupg/pubring.kbx', '~/.gnupg/trustdb.gpg', '~/.gnupg/private-keys-v1.d']],
  [/^rsnapshot$/u, ['/etc/rsnapshot.conf']],
  [/^pgbackrest$/u, ['/etc/pgbackrest.conf', '/etc/pgbackrest']],
  [/^resticprofile$/u, ['/etc/resticprofile', '~/.config/resticprofile']],
];

export const defaultSettingsOf = (name: string): string[] =>
  DEFAULT_SETTINGS.flatMap(([pattern, paths]) => (pattern.test(name) ? paths : []));

/** Returns the usual paths of a program's config file. A non-interactive shell reads none. */
export const conventionalSettingsOf = (program: string): string[] =>
  isShell(program) ? [] : [`~/.${program}rc`, `~/.${program}.yml`, `/etc/${program}rc`, `/etc/${program}.conf`];
