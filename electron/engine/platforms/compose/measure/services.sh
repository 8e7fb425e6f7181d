#!/bin/sh
# What the requests for services and sites need to know about a container.
# shellcheck disable=SC2034,SC2154 # The read script's other parts set and use the variables.

# The descendants of the first process are the service. A health check or `docker exec` is not among them.
find_processes() {
  container "$1"
  number "$2"
  case $restricted:$inspected in
    :* | *"\"Pid\": $2,"*) pid=$2 ;;
    *) refuse "$2" ;;
  esac
  # An engine in a virtual machine reports process ids that mean something else here.
  grep -qsF "$1" "/proc/$pid/cgroup" "/proc/$pid/mountinfo" || return
  members=$(
    set +f
    printf '%s\n' /proc/[0-9]*/stat | xargs cat 2>/dev/null | awk -v first="$pid" '
      function visit(id,  list, count) {
        if (seen[id]++) return
        print id
        for (count = split(children[id], list); count > 0; count--) visit(list[count])
      }
      { child = $1 + 0; sub(/.*\) /, ""); children[$2] = children[$2] " " child }
      END { visit(first) }'
  )
}

serves() {
  container "$1"
  if listed "$3" "$(field IPAddress '[0-9.]+')"; then return 0; fi
  is_own_address "$3" || return
  if "$engine" port "$1" | grep -qE "/tcp -> (0\.0\.0\.0|\[?(::|$3)]?):$4\$"; then return 0; fi
  [ "$("$engine" container inspect --format '{{.HostConfig.NetworkMode}}' "$1")" = host ] || return
  has_listener "$1" "$2" "$4"
}

print_log() {
  container "$1"
  "$engine" logs --tail 100 "$1"
}
