#!/bin/sh
# Replaces the account files with those of the input. It follows functions.sh.
# shellcheck disable=SC2154
stage "$settings"
install -d -m 700 "$state"
move_tree "$settings" /
rm -rf "$settings"
nscd --invalidate=passwd --invalidate=group 2>/dev/null || true
