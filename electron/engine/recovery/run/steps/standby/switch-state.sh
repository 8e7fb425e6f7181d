#!/bin/sh
# Completes the next state with the files on stdin, and makes it the one that counts. Argument: the system's folder.
# It follows the definition of `digests`.
# After an interruption at any point, the link `current` leads to a whole state.
set -e
cd "$1"
tar -x --no-same-owner -f - -C next
for listing in next/*.listing; do
  item=$(basename "$listing" .listing)
  [ ! -e "$listing" ] || digests record "$PWD/next/$item" "$PWD/current/$item"
done
earlier=$(readlink current || :)
state=state-$(cat /proc/sys/kernel/random/uuid)
mv -T next "$state"
ln -sfn "$state" switched
sync -f .
mv -T switched current
sync -f .
[ -z "$earlier" ] || rm -rf "./${earlier##*/}"
