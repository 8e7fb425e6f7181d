#!/bin/sh
# Follows login.sh. Points "shell" at the server next to which the script runs.
port=$(printf '%s\n' "$BLACKSTART_COMMAND" | tr '\n' ' ' | sed -nE 's/.*--port[ =]([0-9]+).*/\1/p')
# shellcheck disable=SC2034
uri=mongodb://127.0.0.1:${BLACKSTART_PORT:-${port:-${MONGODB_PORT_NUMBER:-27017}}}
