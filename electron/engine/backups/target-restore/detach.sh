#!/bin/sh
# Starts the restore in a session of its own, so that it outlasts the connection. Arguments: its script, and the
# arguments of that. Stdin is passed on. The restore inherits the lock.
script=$1
shift
secrets=$(cat)
lock
# printf is built into the shell, so its arguments are not visible to other processes.
printf '%s\n\n' "$secrets" |
  setsid -f env -u BLACKSTART_STEP BLACKSTART_WORK="${work:?}:" sh -c "$script" sh "${staging:?}" "${name:?}" "$@" > /dev/null 2>&1
