#!/bin/sh
# Prints a file without its compression. Barman's WAL files have no extension, so the first bytes decide.
# A folder has the parts of a file that the laptop has decompressed.
[ ! -d "$1" ] || exec cat "$1"/*
case $(od -An -N4 -tx1 "$1" | tr -d ' ') in
  1f8b*) exec gzip -dc < "$1" ;;
  425a68*) exec bzip2 -dc < "$1" ;;
  fd377a58) exec xz -dc < "$1" ;;
  28b52ffd) exec zstd -dc < "$1" ;;
  04224d18 | 02214c18) exec lz4 -dc < "$1" ;;
  *) exec cat < "$1" ;;
esac
