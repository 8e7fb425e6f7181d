#!/bin/sh
# Precedes each command, which runs as root. Arguments: the name of the state folder, the server's port, and a script.
# A backup is untrusted, so only the server's own account touches its files.
state=/run/blackstart-postgres_$1 port=$2 script=$3
shift 3
cd / || exit
if ! install -d -o postgres -m 700 "$state" 2> /dev/null; then
  echo 'Unable: it has no account postgres, or the login is not root. Log in as root or with sudo'
  exit 0
fi
for needed in flock psql runuser setsid tar timeout; do
  command -v "$needed" > /dev/null && continue
  echo "Unable: $needed is not installed. Install it"
  exit 0
done

# After a lost link, the swap of the previous attempt may still be restarting the server.
flock "$state.swap" true

run_script() {
  runuser -u postgres -- sh -c "$script" sh "$state" "$port" "$@"
}
