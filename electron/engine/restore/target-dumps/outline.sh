#!/bin/sh
# Unpacks a dump, and prints a line with its compression and then its compressed outline. Steps that restore the same
# dump share the work. An obstacle is that line, with exit status 0, so that any other status means that the target or the
# link has failed. Arguments: the dump, the program that outlines it, and that program's arguments.
dump=$1 program=$2
shift 2
outline=$dump.outline.$(printf %s "$*" | tr ' ' .)

unable() {
  rm -f -- "$dump.part" "$outline.part"
  echo "Unable: $*"
  exit 0
}

exec 9< "$dump" && flock 9 || exit
case $(od -A n -N 4 -t x1 -- "$dump" | tr -d ' ') in
  1f8b*) packer=gzip ;;
  28b52ffd) packer=zstd ;;
  *) packer=none ;;
esac
if [ ! -e "$dump.plain" ] && [ "$packer" = none ]; then
  ln -- "$dump" "$dump.plain" || exit
elif [ ! -e "$dump.plain" ]; then
  error=$("$packer" -dc < "$dump" 2>&1 > "$dump.part") || unable "$packer failed: $error"
  mv -- "$dump.part" "$dump.plain" || exit
fi
if [ ! -e "$outline" ]; then
  error=$(perl -e "$program" -- "$@" < "$dump.plain" 2>&1 > "$outline.part") || unable "$error"
  mv -- "$outline.part" "$outline" || exit
fi
echo "Packer: $packer"
gzip < "$outline"
