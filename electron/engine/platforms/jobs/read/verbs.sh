#!/bin/sh
# The read script's requests for the jobs of a host. They follow those for systemd services.
# shellcheck disable=SC2154 # The read script's other parts set the variables.

# Lists the crontabs, the periodic scripts, and the records of paused jobs.
do_job_files() {
  for path; do
    allow "$path"
    [ ! -e "$path" ] || find -H "$path" -maxdepth 1 ! -type d -exec stat -c "$entry" {} +
  done
}

# Prints the enabled timers of the accounts' own systemd instances.
do_user_timers() {
  set +f
  for link in /root/.config/systemd/user/*.wants/*.timer /home/*/.config/systemd/user/*.wants/*.timer; do
    [ ! -e "$link" ] || printf '%s\n' "$link"
  done
}

# Lists the code, settings and library folders around a script. Arguments: FOLDER NAME_PATTERN...
do_job_code() {
  allow "$1"
  folder=$1
  shift
  libraries=$(any_name node_modules vendor venv .venv)
  # shellcheck disable=SC2046,SC2086 # Both are lists of arguments.
  find "$folder" -xdev -mindepth 1 -maxdepth 6 -type d $libraries -prune -print0 \
    -o -type d $(any_name '.*' site-packages cache tmp uploads data storage) -prune \
    -o -type f \( $(any_name "$@") -o -path '*/templates/*' \) -print0 |
    head -c "$listing_bytes" | xargs -0 -r stat -c "$entry"
}
