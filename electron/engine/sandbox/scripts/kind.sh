#!/bin/sh
# `runs NAME` tests whether the host's kind includes `containers`, `systemd` or `server`.
# shellcheck disable=SC2154 # The script that follows sets the kind.
runs() {
  case +$kind+ in
    *"+$1+"*) ;;
    *) return 1 ;;
  esac
}

boots_systemd() {
  runs systemd || runs server
}
