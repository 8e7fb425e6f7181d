/** Heuristics for telling commands from output, and instructions from explanations, when a page does not mark them. */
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

const VERBS =
  wordSet(`activate assess cancel clone declare inject isolate load merge patch raise re-issue request resume review trigger
  add apply ask attach boot browse call change check choose click close compare configure confirm connect contact copy create
  delete deploy disable download drop edit email enable ensure enter escalate execute extract fetch find follow get go identify import inform
  install locate log login look make monitor mount move navigate notify open paste phone pick point post press promote provision put read reboot
  remove rename repeat replace reset restart restore revoke rotate run save scale select send set shut sign ssh start stop switch take tell
  test turn type unmount unpack update upload use validate verify visit wait watch write`);

/** Matches shell prompts such as `$ `, `kim@db1:~$ ` and `[root@db1 ~]# `. */
export const PROMPT = /^\s*(?:[$%❯]|(?<host>\[?[\w.-]+@[\w.-]+(?:[: ][^\s$#]*)?\]? ?|[a-z][\w.-]*)[$#]) +/u;

/** These names are also English words, so they do not show where a command starts inside a sentence. */
const COMMON_WORDS = wordSet(
  'bundle cat echo exit export find kill make mount ping reboot service source tail touch vault',
);
export const isProgramName = (word: string): boolean => PROGRAMS.has(word) && !COMMON_WORDS.has(word);

export function startsWithProgram(line: string): boolean {
  const [word = ''] = line.trim().split(/\s/u);
  return PROGRAMS.has(word) || /^(?:\.\/\w|\/\S*bin\/|[A-Z_][A-Z\d_]*=)/u.test(word);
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

export function isInstruction(text: string): boolean {
  const lead =
    /^(?:(?:if|when|once|after|before|on|in)\b[^,]*, |(?:now|then|next|first|finally|afterwards|also|please|step \d+|you (?:must|should|need to))[,:.]? )*/u;
  if (/^(?:objective|procedure|impact|scenario|goal|purpose|example|note) ?:/iu.test(text)) return false;
  return text
    .toLowerCase()
    .split(/[.!:—]\s+|\byou (?:must|need to|have to) /u)
    .some((sentence) => VERBS.has(sentence.trim().replace(lead, '').split(/\s/u)[0] ?? ''));
}
