#!/bin/sh
# The read script's requests for a Compose project. A forced command reaches only what the project's containers use.
# shellcheck disable=SC2154 # subject.ts and the read script's other parts set the variables.
label=com.docker.compose.project
inspected=

inspect_all() {
  ids=$("$engine" ps -aq --no-trunc --filter "label=$label${project:+=$project}") || return
  if [ -n "$ids" ]; then
    # shellcheck disable=SC2086 # The ids are a list.
    "$engine" container inspect $ids
  else
    echo '[]'
  fi
}

# Prints the values of the containers' field $1 that match the pattern $2.
field() {
  printf '%s\n' "$inspected" | sed -nE "s#^ *\"$1\": \"(sha256:)?($2)\",?\$#\\2#p"
}

extend_scope() {
  inspected=$(inspect_all 2>/dev/null) || inspected=
  containers=$(field Id '[0-9a-f]{64}')
  used_images=$(field Image '[0-9a-f]{64}')
  paths=$paths$nl$(field Source '/[^"]*/volumes/[^"/]*/_data')$nl$(field UpperDir '/[^"]*')
}

container() {
  word "$1"
  member "$1" "$containers"
}

image() {
  word "$1"
  if [ -z "$restricted" ] || listed "${1#sha256:}" "$used_images" || listed "$1" "$images"; then return 0; fi
  # shellcheck disable=SC2086 # The names are a list.
  member "${1#sha256:}" "$("$engine" image inspect --format '{{.Id}}' $images 2>/dev/null | sed s/^sha256://)"
}

has_used_podman() {
  if [ "$(id -u)" = 0 ]; then
    [ -d /var/lib/containers/storage ] || [ -d /run/libpod ]
  else
    [ -d "$HOME/.local/share/containers" ] || [ -d "$XDG_RUNTIME_DIR/libpod" ]
  fi
}

do_projects() {
  [ -z "$restricted" ] || refuse 'other projects'
  project=
  engine=docker
  if [ "$1" != docker ]; then
    # Podman would create its storage if this account has never used it.
    has_used_podman || exit 127
    engine=podman
  fi
  inspect_all
}

do_containers() {
  if [ -n "$inspected" ]; then
    printf %s "$inspected"
  else
    inspect_all
  fi
}

do_engine() {
  if [ "$engine" = podman ]; then
    podman --version
  else
    docker version --format '{{.Server.Version}}'
  fi
}

do_images() {
  for name; do image "$name"; done
  "$engine" image inspect "$@"
}

do_volumes() {
  "$engine" volume ls -q --filter "label=$label=$project" | xargs -r "$engine" volume inspect
}

do_networks() {
  for name; do
    word "$name"
    case $restricted:$inspected in
      :* | *"\"$name\": {"*) ;;
      *) refuse "$name" ;;
    esac
  done
  "$engine" network inspect "$@"
}

do_changes() {
  container "$1"
  "$engine" diff "$1"
}

# Prints the configuration hash that each service would get from today's files.
do_hashes() {
  container "$1"
  of="{{index .Config.Labels \"$label"
  # The final dot keeps the last line if its label is empty.
  format="$of.working_dir\"}}$nl$of.config_files\"}}$nl$of.environment_file\"}}."
  found=$(docker container inspect --format "$format" "$1")
  cd "${found%%"$nl"*}" || exit
  found=${found#*"$nl"}
  found=${found%.}
  files=${found%%"$nl"*}
  env_files=${found#*"$nl"}
  set -- --project-directory . -p "$project" --profile '*'
  IFS=,
  for file in $files; do set -- "$@" -f "$file"; done
  for file in $env_files; do set -- "$@" --env-file "$file"; done
  docker compose "$@" config --hash '*'
}

do_database() {
  container "$1"
  reader "${2%-peer}"
  case $2 in
    *-peer) "$engine" exec -u "${account:?}" "$1" sh -c "$script" ;;
    *) read_in_container "$engine" "$1" ;;
  esac
}

do_save() {
  for name; do image "$name"; done
  [ "$engine" != podman ] || exec podman save -q -m "$@"
  exec docker save "$@"
}
