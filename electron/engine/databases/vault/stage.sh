#!/bin/bash
# Checks a snapshot against its checksums, and compresses it again. See ManualStaging.
tar -xf "${BACKUP:?}" meta.json state.bin SHA256SUMS || fail 'The backup is truncated, or is not a Vault snapshot.'
sha256sum --check --quiet SHA256SUMS || fail 'The snapshot does not match its checksums.'
rm meta.json state.bin SHA256SUMS
gzip -dcf "$BACKUP" | gzip -1 > data
