#!/bin/sh
# Runs curl with a secret, which reaches it through a pipe and never as an argument.
# Arguments: CURL_OPTION START_OF_ITS_VALUE CURL_COMMAND...
option=$1
value=$(printf '%s%s' "$2" "${HEALTH_CHECK_TOKEN:?}" | tr -d '\r\n' | sed 's/[\\"]/\\&/g')
shift 2
printf '%s = "%s"\n' "$option" "$value" | "$@" --config -
