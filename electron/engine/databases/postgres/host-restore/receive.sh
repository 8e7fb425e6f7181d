#!/bin/sh
# Unpacks the files that the laptop relays as a tar archive.
# shellcheck disable=SC2154 # common.sh sets the variables.
tar -x -i -m -f - -C "$work/store" 2> "$state/errors" && exit
cat > /dev/null
unable "$(describe_error tar "$state/errors")"
