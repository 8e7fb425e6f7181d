# verify-export.sh MIN_USERS MIN_AUDIT_ENTRIES < EXPORT
# Verifies the row counts and every hash of the audit log, and writes one encrypted credential to sample.txt.
# In the export, byte 30 ends a row and byte 31 separates its fields.
set -euo pipefail
export LC_ALL=C
sha256=sha256sum
command -v sha256sum >/dev/null || sha256='shasum -a 256'
work=$(mktemp -d entries.XXXXXX)
trap 'rm -rf -- "$work"' EXIT

awk -v min_users="$1" -v min_audit="$2" -v work="$work" -v sha256="$sha256" '
  BEGIN { RS = "\036"; FS = "\037" }

  # One process hashes a batch of entries, because one per entry would take hours on a large log.
  function verify_batch(    command, output, word, i) {
    if (batch == 0) return
    command = "cd " work " && " sha256
    for (i = 1; i <= batch; i++) command = command " " i
    command | getline output
    close(command)
    if (split(output, word, " ") != 2 * batch) {
      print "Could not run " sha256 ". The audit log was not verified." > "/dev/stderr"
      is_aborted = 1
      exit 2
    }
    for (i = 1; i <= batch; i++) if (word[2 * i - 1] "" != expected[i]) count["altered"]++
    batch = 0
  }

  { sub(/^[ \t\r\n]+/, "") }
  $0 == "" { next }
  $1 == "audit" {
    count["audit"]++
    is_entry[$2] = is_predecessor[$3] = 1
    if ($5 "" > newest "") newest = $5
    expected[++batch] = $2 ""
    file = work "/" batch
    printf "%s", substr($0, length($1 FS $2 FS) + 1) > file
    close(file)
    if (batch == 1000) verify_batch()
    next
  }
  $1 == "stored" {
    count["credentials"]++
    if (sample == "" && match($0, /enc:v1:[A-Za-z0-9_-]+/)) sample = substr($0, RSTART, RLENGTH)
    next
  }
  { count[$1] = $2 }

  END {
    if (is_aborted) exit 2
    verify_batch()
    print sample > "sample.txt"
    kinds = split("users admins teams servers endpoints credentials audit", kind, " ")
    for (i = 1; i <= kinds; i++) {
      least = kind[i] == "users" ? min_users : kind[i] == "audit" ? min_audit : 1
      print kind[i] ": " count[kind[i]] + 0
      if (count[kind[i]] + 0 < least + 0) print "FAULT: too few " kind[i]
    }
    print "wrapped_keys: " count["wrapped_keys"] + 0
    print "altered: " count["altered"] + 0
    print "newest: " newest

    # Each replica has its own chain, so an entry can have several successors.
    is_broken = count["altered"] > 0 || !("genesis" in is_predecessor)
    for (hash in is_predecessor) if (hash != "genesis" && !(hash in is_entry)) is_broken = 1
    if (is_broken) print "FAULT: the chain is broken"
  }
'
