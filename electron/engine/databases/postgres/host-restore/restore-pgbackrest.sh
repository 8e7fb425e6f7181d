#!/bin/sh
# Restores with pgBackRest, which verifies the checksum of each file. On the direct route, the target's own configuration
# names the repository. Neither command that is used here writes to it.
# shellcheck disable=SC2154 # common.sh and restore.sh set the variables.

# Arguments: the stanza and the backup's label.
restore_files() {
  cat > "$state/pgbackrest.sh" << 'END'
[ -z "$RELAYED" ] || set -- --no-config --repo1-path="$RELAYED" "$@"
exec pgbackrest --stanza="$STANZA" --pg1-path="$RESTORED" --log-level-file=off --log-level-console=error "$@"
END
  echo "exec sh $state/pgbackrest.sh --no-archive-async archive-get \"\$@\"" > "$state/fetch-wal.sh"
  export STANZA="$1" RESTORED="$new" RELAYED=
  [ "$route" = direct ] || RELAYED=$work/store
  processes=$(nproc)
  mkdir "$new"
  run pgbackrest sh "$state/pgbackrest.sh" --set="$2" --process-max=$((processes < 16 ? processes : 16)) \
    --target-timeline="$timeline" --no-link-all --tablespace-map-all="$tablespaces" restore
}
