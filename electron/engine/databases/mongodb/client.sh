#!/bin/sh
# Follows login.sh, and runs the command in the arguments. "mongo-script CODE -" takes the code's arguments from stdin.
case $1 in
  mongo-script)
    shift
    [ "$2" != - ] || set -- "$1" "$(cat)"
    shell "$@"
    ;;
  *) tool "$@" ;;
esac
