/** The commands that follow once a rebuilt, packaged server archives WAL again. No side effects. */
import { shellCommand } from '../../../contract/quoting.ts';

export const archivingJobOf = (unit: string): string => `WAL archiving of ${unit}`;

interface Archiving {
  port: number;
  /** Production's `archive_command`, or null if it is not known. It can contain secrets. */
  command: string | null;
  /** The texts of production's pgBackRest configuration. */
  configurations: readonly string[];
  /** False if the data was loaded into a new server, which has another system identifier. */
  isSameServer: boolean;
}

export interface ArchiveRelease {
  /** They run as root, and each must succeed. */
  commands: string[];
  /** Set if the first backup must be taken on another host. */
  actionItem: string | null;
}

/** Only the server's own archiver marks a segment as done, so this works with any command. */
const AWAIT_SEGMENT = [
  "DO $$ DECLARE wal text := pg_walfile_name(pg_create_restore_point('release')); BEGIN PERFORM pg_switch_wal();",
  'FOR i IN 1..3000 LOOP PERFORM pg_sleep(0.1);',
  "IF (pg_stat_file('pg_wal/archive_status/' || wal || '.done', true)).size = 0 THEN RETURN; END IF;",
  "END LOOP; RAISE 'The WAL segment % was not archived.', wal; END $$",
].join(' ');

/** Any other option could have a secret. */
const PGBACKREST_OPTION = /(?<=\s)--(stanza|config|config-path|config-include-path)[= ]+['"]*([\w./-]+)/gu;

const asPostgres = (argv: readonly string[]): string => shellCommand(['runuser', '-u', 'postgres', '--', ...argv]);

/** Returns null unless the command runs pgBackRest for a stanza. */
function findPgBackRest(command: string): string[] | null {
  const program = /(?<=^|[\s'"=])(?:\/[\w./-]*\/)?pgbackrest(?=\s)/u.exec(command)?.[0];
  const options = [...command.matchAll(PGBACKREST_OPTION)].map(([, name = '', value = '']) => `--${name}=${value}`);
  return program !== undefined && options.some((one) => one.startsWith('--stanza=')) ? [program, ...options] : null;
}

export function planArchiveRelease({ port, command, configurations, isSameServer }: Archiving): ArchiveRelease {
  const pgbackrest = findPgBackRest(command ?? '');
  if (pgbackrest === null) {
    const check = asPostgres(['psql', '-Xqw', `--port=${port}`, '-c', AWAIT_SEGMENT, 'postgres']);
    const actionItem = 'On the Barman server, run barman check and barman backup once WAL archiving is released';
    return { commands: [check], actionItem: /\bbarman-wal-archive\b/u.test(command ?? '') ? actionItem : null };
  }
  const run = (...args: string[]): string => asPostgres([...pgbackrest, ...args]);
  // pgBackRest only takes a backup on the host of its repository.
  if (configurations.some((text) => /^repo1-host\s*=/mu.test(text))) {
    const upgrade = isSameServer ? '' : 'run pgbackrest stanza-upgrade, and ';
    const connect = "point pg1-host at the new server, and put that server's SSH host key in known_hosts";
    const actionItem = `On the repository host, ${connect}. Then ${upgrade}take a full backup once WAL archiving is released`;
    return { commands: [run('check')], actionItem };
  }
  // The older backups stay until the next scheduled one expires them, because the incident may still need them.
  const backup = run('--type=full', '--no-expire-auto', 'backup');
  return { commands: [...(isSameServer ? [] : [run('stanza-upgrade')]), run('check'), backup], actionItem: null };
}
