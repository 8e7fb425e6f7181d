/** The requests that compare production with backups while a system is added. A forced command does not have them. */
import { sh } from './sh.ts';

export const SAMPLE_BYTES = 200_000;
export const PAGE_BYTES = 1_000_000;
/** The certificate has a check of its own, and no credential is sent. */
export const PAGE_OPTIONS = [
  '--disable',
  '--silent',
  '--include',
  '--insecure',
  '--globoff',
  '--proto',
  '=http,https',
  '--connect-timeout',
  '5',
  '--max-time',
  '30',
];

export const SAMPLE_VERBS = sh`
do_sample() {
  allow "$1"; cd -P "$1" || exit
  find . -xdev -type f -print0 | head -c ${SAMPLE_BYTES} | xargs -0 -r stat -c '//%s %Y %n' 2>/dev/null; :
}
do_tables() {
  script=$read_mysql; [ "$1" != postgres ] || script=$read_postgres
  case $3 in
    docker | podman)
      id=$("$3" ps -q --filter "label=$label=$4" --filter "label=com.docker.compose.service=$5" | head -n 1)
      "$3" exec "$id" sh -c "$script" tables "$2" || "$3" exec -u postgres "$id" sh -c "$script" tables "$2" ;;
    *) if [ "$1" = postgres ]; then runuser -u postgres -- sh -c "$script" tables "$2"; else sh -c "$script" tables "$2"; fi ;;
  esac
}
do_page() {
  curl ${PAGE_OPTIONS.join(' ')} --noproxy '*' --connect-to "::$2:" --url "$1" | head -c ${PAGE_BYTES}
}`;
