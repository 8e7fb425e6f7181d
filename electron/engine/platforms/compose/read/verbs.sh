#!/bin/sh
# The read script's requests for a Compose project. A forced command reaches only what the project's containers use.
# shellcheck disable=SC2154 # subject.ts and the read script's other parts set the variables.
label=com.docker.compose.project
inspected=

# Without a project, it lists every container. $name_filter selects one from `docker run`.
list_containers() {
  "$engine" ps -aq --no-trunc ${project:+"--filter=${name_filter:-label=$label=$project}"}
}

inspect_all() {
  ids=$(list_containers) || return
  if [ -n "$ids" ]; then
    # A short-lived container may be gone by now. The engine still prints the others.
    # shellcheck disable=SC2086 # The ids are a list.
    "$engine" container inspect $ids || [ "$(list_containers)" != "$ids" ]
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
  # A manager may deploy each version of a stack from another folder.
  stack_file=$(field "$label.config_files" '/[^"]*' | head -n 1)
  stack_file=${stack_file%%,*}
  stack_folder=${stack_file%/*}
  if [ -z "$stack_file" ] || { [ -e "$stack_file" ] && [ ! -e "$stack_folder/compose.blackstart.yaml" ]; }; then return; fi
  mount=$(find_manager "$stack_file" 2>/dev/null)
  [ -n "$mount" ] || return
  paths=$paths$nl$stack_folder$nl${mount#*"$nl"}${stack_folder#"${mount%%"$nl"*}"}
}

# Finds a container that has the file $1 in a mount. Prints the mount's path in the container, then on the host.
find_manager() {
  format='{{range .Mounts}}{{println .Destination .Source}}{{end}}'
  # Those that can reach the engine come first.
  { "$engine" ps -aq --filter volume=/var/run/docker.sock && "$engine" ps -aq; } |
    xargs -r "$engine" container inspect --format "$format" | while read -r inside outside; do
    case $1 in "${inside:-.}"/*) ;; *) continue ;; esac
    outside=$(readlink -f "$outside") || continue
    # The container can write there, so a link must not lead to another file of the host.
    file=$outside${1#"$inside"}
    if [ "$file" != "$1" ] && [ -f "$file" ] && [ "$(readlink -f "$file")" = "$file" ]; then
      printf '%s\n' "$inside" "$outside"
      break
    fi
  done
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

describe_rootless() {
  if [ -n "$BLACKSTART_LOGIN_UID" ]; then
    echo rootless
    sed 's/^/users /' /proc/self/uid_map
    sed 's/^/groups /' /proc/self/gid_map
  elif docker info --format '{{.SecurityOptions}}' 2>/dev/null | grep -q name=rootless; then
    echo rootless
  fi
}

do_engine() {
  if [ "$engine" = podman ]; then
    podman --version
  else
    docker version --format '{{.Server.Version}}' && describe_rootless
  fi
}

do_images() {
  for name; do image "$name"; done
  "$engine" image inspect "$@"
}

# Prints the digest of an image's manifest for one platform. Arguments: IMAGE PLATFORM
do_manifest() {
  image "$1"
  word "$2"
  "$engine" image inspect --platform "$2" --format '{{.Descriptor.Digest}}' "$1"
}

# Lists the volumes that Compose created for the project, or with `used`, those that its containers mount.
do_volumes() {
  if [ -z "$1$name_filter" ]; then
    "$engine" volume ls -q --filter "label=$label=$project"
  else
    format='{{range .Mounts}}{{if eq .Type "volume"}}{{println .Name}}{{end}}{{end}}'
    list_containers | xargs -r "$engine" container inspect --format "$format"
  fi | xargs -r "$engine" volume inspect
}

do_manager() {
  container "$1"
  files=$("$engine" container inspect --format "{{index .Config.Labels \"$label.config_files\"}}" "$1")
  find_manager "${files%%,*}"
}

# Prints where a rebuild keeps a derived Compose file, the ids of its owner, and the daemon's defaults.
do_defaults() {
  if [ -z "$BLACKSTART_LOGIN_UID" ] && { [ "$engine" = docker ] || [ "$(id -u)" = 0 ]; }; then
    printf '%s\n' /var/lib '0 0'
  else
    printf '%s\n' "$HOME/.local/state" "$(id -u) $(id -g)"
  fi
  [ "$engine" != docker ] || docker info --format '{{.CgroupVersion}} {{.LoggingDriver}} {{.DefaultRuntime}}'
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
  for file in $files; do [ ! -e "$file" ] || set -- "$@" -f "$file"; done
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
