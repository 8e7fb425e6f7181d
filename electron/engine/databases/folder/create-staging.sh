#!/bin/sh
# Creates the staging folder, and prints the start of its path. It follows give-owners.sh. Arguments: the folder, the end
# of the staging folder's name, the name of the transfer, the folder that the target has restored or nothing, the number
# of its files, and the last four arguments of give_owners.
set -e
name=$2 transfer=$3 restored=$4 files=$5
umask 022
mkdir -p -- "$1"
cd -P -- "$1"
[ "$PWD" != / ]
shift 5

# The application cannot serve the files next to its folder. That is impossible for a mount point, or a read-only parent.
room=$PWD/.blackstart-
if [ -w .. ] && [ "$(stat -c %d .)" = "$(stat -c %d ..)" ]; then room=$PWD.blackstart-; fi
staging=$room$name
echo "$room"
rm -rf -- "$staging-rest"

# An interrupted transfer is kept if no other account can have written in it.
if [ -n "$transfer" ] && [ ! -L "$staging" ] && [ ! -L "$staging/$transfer" ] && [ -d "$staging/$transfer" ]; then
  case $(stat -c %u:%a "$staging") in
    "$(id -u)":*700)
      echo 'Staging folder: resumed'
      exit
      ;;
  esac
fi
rm -rf -- "$staging"
if [ -z "$restored" ]; then
  mkdir -m 700 -- "$staging"
  echo 'Staging folder: empty'
  exit
fi

# A folder whose owners change must not be taken for the backup's by the next attempt.
mv -T -- "$restored" "$restored.taken"
restored=$restored.taken
give_owners "$PWD" "$restored" "$@"
if [ "$(count_files "$restored")" -ne "$files" ]; then
  echo 'The restored files have changed since they were verified. Retry the step.' >&2
  exit 1
fi
# In a sandbox, only the path below BLACKSTART_FOLDERS is on the same mount as the restored files.
# shellcheck disable=SC3013 # dash, bash and BusyBox all have -ef.
[ ! . -ef "${BLACKSTART_FOLDERS-}$PWD" ] || staging=${BLACKSTART_FOLDERS-}$staging
mv -T -- "$restored" "$staging"
# The last step removes the work folder of backups/target-restore/.
work=${restored%/ready/*}
# shellcheck disable=SC2016 # The inner shell expands it.
[ -n "$(ls -A "$work/ready")" ] || flock "$work" sh -c 'rmdir "$0/ready" && rm -rf "$0"' "$work" 2> /dev/null || :
echo 'Staging folder: restored'
