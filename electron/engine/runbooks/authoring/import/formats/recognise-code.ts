/** Heuristics for telling commands from output and prose, when a page does not mark them. */
import { wordSet } from '../source.ts';

export const SHELL_LANGUAGES = wordSet(
  'sh bash shell zsh ksh dash ash console terminal shell-session shellsession sh-session shellscript',
);
export const OTHER_LANGUAGES =
  wordSet(`sql psql pgsql plsql mysql postgresql powershell pwsh ps1 ps bat batch cmd fish python py ruby rb
  perl php js javascript ts typescript`);

const PROGRAMS =
  wordSet(`ansible ansible-playbook apt apt-get aws az bash borg brew bundle cat cd certbot chmod chown cp createdb crontab
  curl dd df dig dnf docker docker-compose dropdb du echo etcdctl exit export find gcloud git gpg grep gsutil gunzip gzip helm journalctl kill
  knife kubectl ln ls make mariadb mkdir mongo mongodump mongorestore mongosh mount mv mysql mysqldump nano npm oc openssl pg_basebackup pg_ctl
  pg_dump pg_dumpall pg_restore pgbackrest php ping pip podman ps psql python python3 rclone reboot redis-cli restic rm rsync scp sed service sh
  source sqlite3 ssh su sudo systemctl tail tar terraform touch umount unzip vault velero vi vim wget wp yum zcat zfs`);

/** Matches shell prompts such as `$ `, `kim@db1:~$ ` and `[root@db1 ~]# `. */
export const PROMPT = /^\s*(?:[$%❯]|(?<host>\[?[\w.-]+@[\w.-]+(?:[: ][^\s$#]*)?\]? ?|[a-z][\w.-]*)[$#]) +/u;

/** These names are also English words, so they do not show where a command starts inside a sentence. */
const COMMON_WORDS = wordSet(
  'bundle cat echo exit export find kill make mount ping reboot service source tail touch vault',
);
export const isProgramName = (word: string): boolean => PROGRAMS.has(word) && !COMMON_WORDS.has(word);

export function startsWithProgram(line: string): boolean {
  const [word = ''] = line.trim().split(/\s/u);
  return PROGRAMS.has(word) || /^(?:\.\/\w|\/\S*bin\/|[\w/~][\w./-]*\.sh$|[A-Z_][A-Z\d_]*=)/u.test(word);
}

export function looksLikeCommands(text: string): boolean {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const first = lines.find((line) => !/^\s*#/u.test(line)) ?? '';
  return (
    PROMPT.test(first) ||
    startsWithProgram(first) ||
    startsWithProgram(lines[0]?.replace(/^#[ !]/u, '') ?? '') ||
    /^\s*(?:[a-z][\w.-]*(?: [\w./-]+)* --?[a-z]|for \w+ in |if \[)/u.test(first)
  );
}

/** Code that stands alone needs no known program: a lowercase word with an argument is enough. */
export const readsAsCommand = (code: string): boolean =>
  looksLikeCommands(code) || /^[a-z][\w.-]* [a-z][^=]*$/u.test(code);
