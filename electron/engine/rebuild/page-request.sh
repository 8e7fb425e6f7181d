#!/bin/sh
# Runs the curl command in the arguments, and trusts the certificates on stdin.
# curl may read its CA file twice, so the certificates cannot stay in a pipe.
trusted=$(mktemp)
trap 'rm -f "$trusted"' EXIT
cat >"$trusted"
"$@" --cacert "$trusted"
status=$?
# These statuses mean that curl rejected the certificate. A second request shows whether the data is served.
case $status in
  51 | 60) "$@" --insecure && printf '\ncertificate-not-verified\n' >&2 ;;
esac
exit "$status"
