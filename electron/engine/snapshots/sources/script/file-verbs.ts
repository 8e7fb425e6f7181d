/** The requests that every source uses: facts about the host, and files. */
import { SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import { sh } from './sh.ts';

/** A listing is cut off after this many bytes of paths. */
export const LISTING_BYTES = 400_000;

/** Where proxies keep certificates, and applications their keys, relative to a data folder. */
const WELL_KNOWN = [
  'caddy/certificates/*/*/*.crt caddy/certificates/*/*/*.key certificates/*/*/*.crt certificates/*/*/*.key',
  'live/*/fullchain.pem live/*/privkey.pem letsencrypt/live/*/fullchain.pem letsencrypt/live/*/privkey.pem',
  'acme*.json traefik/acme*.json *.crt *.key *.pem certs/*.crt certs/*.key certs/*.pem ssl/*.crt ssl/*.key ssl/*.pem',
  'app.ini conf/app.ini gitea/conf/app.ini custom/conf/app.ini wp-config.php config.php config/config.php',
  'LocalSettings.php homeserver.yaml .env',
].join(' \\\n    ');

/** A path never contains two slashes in a row, so they mark the start of an entry whatever its name is. */
export const FILE_VERBS = sh`
entry='//%f %u %g %s %Y %n'
do_facts() {
  uname -n; uname -s; uname -m
  (. /etc/os-release && echo "$PRETTY_NAME") 2>/dev/null || echo
  hostname -I 2>/dev/null || echo
  set +f; cat /etc/ssh/ssh_host_*_key.pub 2>/dev/null || :
}
do_stat() { for path; do allow "$path"; done; stat -c "$entry" "$@"; }
do_folders() {
  for path; do
    resolve "$path/."
    case $nl$roots$nl$paths in *"$nl$path/"* | *"$nl\${real%.}"*) ;; *) allow "$path" ;; esac
  done
  stat -L -c "$entry" "$@"
}
do_list() {
  allow "$1"; number "$2"
  find "$1" -maxdepth "$2" -print0 | head -c ${LISTING_BYTES} | xargs -0 -r stat -c "$entry"
}
do_link() { allow "$1"; readlink "$1"; }
do_read() {
  allow "$1"
  [ ! -h "$1" ] || allow "$(readlink -f "$1")"
  [ -f "$1" ] && head -c ${SNAPSHOT_LIMITS.fileBytes + 1} "$1"
}
do_size() { allow "$1"; du -skx "$1"; }
do_search() {
  allow "$1"; cd -P "$1" || exit; folder=$PWD
  allow "$folder"; cd "$folder" || exit; set +f
  for file in ${WELL_KNOWN}; do
    [ -f "$file" ] || continue
    case $(readlink -f "./$file") in "$PWD"/*) printf '%s\0' "$file" ;; esac
  done
}`;
