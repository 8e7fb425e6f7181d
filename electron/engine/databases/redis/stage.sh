#!/bin/bash
# Checks the header of a snapshot. The staging server verifies its checksum before any key is replaced. See ManualStaging.
case $(head -c 5 "${BACKUP:?}" | tr -d '\0') in
  REDIS | VALKE) ;;
  *) fail 'The backup is truncated, or is not a Redis snapshot.' ;;
esac
ln -s "$BACKUP" data
