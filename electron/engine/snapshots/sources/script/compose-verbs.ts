/** The requests for a Compose project. With a forced command, they reach only what the project's containers use. */
import { sh } from './sh.ts';

export const COMPOSE_VERBS = sh`
label=com.docker.compose.project
inspect_all() {
  ids=$("$engine" ps -aq --no-trunc --filter "label=$label\${project:+=$project}") || return
  if [ -n "$ids" ]; then "$engine" container inspect $ids; else echo '[]'; fi
}
field() { printf '%s\n' "$inspected" | sed -nE "s#^ *\"$1\": \"(sha256:)?($2)\",?\$#\\2#p"; }
learn() {
  inspected=$(inspect_all 2>/dev/null) || inspected=
  containers=$(field Id '[0-9a-f]{64}') used_images=$(field Image '[0-9a-f]{64}')
  paths=$paths$nl$(field Source '/[^"]*/volumes/[^"/]*/_data')$nl$(field UpperDir '/[^"]*')
}
container() { word "$1"; member "$1" "$containers"; }
image() {
  word "$1"
  [ -z "$restricted" ] || listed "\${1#sha256:}" "$used_images" || listed "$1" "$images" ||
    member "\${1#sha256:}" "$("$engine" image inspect --format '{{.Id}}' $images 2>/dev/null | sed s/^sha256://)"
}
do_projects() {
  [ -z "$restricted" ] || refuse 'other projects'
  engine=$1 project=
  [ "$engine" != docker ] || { inspect_all; return; }
  # Podman would create its storage if this account has never used it.
  if [ "$(id -u)" = 0 ]; then set -- /var/lib/containers/storage /run/libpod
  else set -- "$HOME/.local/share/containers" "$XDG_RUNTIME_DIR/libpod"; fi
  [ -d "$1" ] || [ -d "$2" ] || exit 127
  engine=podman; inspect_all
}
do_containers() { if [ -n "$inspected" ]; then printf %s "$inspected"; else inspect_all; fi; }
do_engine() { if [ "$engine" = podman ]; then podman --version; else docker version --format '{{.Server.Version}}'; fi; }
do_images() { for one; do image "$one"; done; "$engine" image inspect "$@"; }
do_volumes() { "$engine" volume ls -q --filter "label=$label=$project" | xargs -r "$engine" volume inspect; }
do_networks() {
  for one; do
    word "$one"
    case $restricted:$inspected in :* | *"\"$one\": {"*) ;; *) refuse "$one" ;; esac
  done
  "$engine" network inspect "$@"
}
do_changes() { container "$1"; "$engine" diff "$1"; }
do_hashes() {
  container "$1"; of="{{index .Config.Labels \"$label"
  found=$(docker container inspect --format "$of.working_dir\"}}$nl$of.config_files\"}}$nl$of.environment_file\"}}." "$1")
  cd "\${found%%"$nl"*}" || exit
  found=\${found#*"$nl"}; found=\${found%.}; files=\${found%%"$nl"*} env_files=\${found#*"$nl"}
  set -- --project-directory . -p "$project" --profile '*'; IFS=,
  for one in $files; do set -- "$@" -f "$one"; done
  for one in $env_files; do set -- "$@" --env-file "$one"; done
  docker compose "$@" config --hash '*'
}
do_database() {
  container "$1"
  case $2 in
    postgres) "$engine" exec "$1" sh -c "$read_postgres" ;;
    postgres-peer) "$engine" exec -u postgres "$1" sh -c "$read_postgres" ;;
    mysql) "$engine" exec "$1" sh -c "$read_mysql" ;;
    *) refuse "$2" ;;
  esac
}
do_save() {
  for one; do image "$one"; done
  if [ "$engine" = podman ]; then exec podman save -q -m "$@"; else exec docker save "$@"; fi
}`;
