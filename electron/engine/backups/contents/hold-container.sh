#!/bin/sh
# The first process of a container. It ends with its input, and so with Blackstart. $1 is a file on the laptop.

# A remote container engine cannot see the file. This check keeps data from being sent to one.
if [ ! -f "$1" ]; then
  echo 'the container engine cannot access files on this laptop'
  exit 1
fi
echo 'the container is ready'
exec cat
