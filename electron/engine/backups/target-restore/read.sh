#!/bin/sh
# Prints ranges of files for xargs. Arguments: the offset, length and path of each.
while [ $# -gt 0 ]; do
  dd "if=$3" "skip=$1" "count=$2" bs=64K iflag=skip_bytes,count_bytes,nofollow status=none || exit
  shift 3
done
