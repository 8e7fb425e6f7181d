#!/bin/sh
# Precedes the stand-in script of a database engine, which uses these variables and functions.
# shellcheck disable=SC2034
set -e
exec 2>&1
cd /
unit=$1
product=$2
major=$3
# The main configuration file, or empty.
config=$4
# The folder that most likely has the server's programs.
programs=$5
# A folder that is on disk rather than in memory.
disk=$6
# The remaining arguments are the extensions that the databases use.
shift 6

# Several systems of one host can use the same server.
exit_if_started() {
  systemctl is-active --quiet -- "$unit" || return 0
  echo started
  exit
}

account() {
  getent passwd "$1" >/dev/null || useradd --system --user-group "$1"
}

# Arguments: the account, the runtime folder, the command, a command that waits for the server, and the stop signal.
start() {
  printf '%s\n' '[Service]' "User=$1" "RuntimeDirectory=$2" "ExecStart=$3" "ExecStartPost=/bin/sh -c '$4'" \
    'KillMode=mixed' "KillSignal=$5" '[Install]' 'WantedBy=multi-user.target' >"/etc/systemd/system/$unit"
  systemctl daemon-reload
  if ! systemctl start -- "$unit"; then
    journalctl --quiet --lines=3 --output=cat --unit="$unit"
    exit 1
  fi
}
