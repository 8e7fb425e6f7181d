# Usage: URL=CONNECTION_STRING PGPASSFILE=FILE LC_ALL=C awk -f write-pgpass.awk
# Writes the password of a PostgreSQL connection string to a password file that only its owner can read.

function hex(digit) {
  return index("0123456789abcdef", tolower(digit)) - 1
}

# A URI has the password before the host or as a parameter. A key=value string may quote it (\047 is a single quote).
function find_password(text, is_uri,    found) {
  if (match(text, is_uri ? "password=[^&]*" : "password=(\047[^\047]*|[^ \047]*)")) {
    found = substr(text, RSTART + 9, RLENGTH - 9)
    sub(/^\047/, "", found)
  } else if (is_uri && match(text, "://[^:@/]*:[^@/]*@")) {
    found = substr(text, RSTART + 3, RLENGTH - 4)
    sub(/^[^:]*:/, "", found)
  }
  return found
}

BEGIN {
  url = ENVIRON["URL"]
  sub(/\n+$/, "", url)
  is_uri = url ~ /^[a-z]+:\/\//
  password = find_password(url, is_uri)
  for (i = 1; i <= length(password); i++) {
    c = substr(password, i, 1)
    if (is_uri && c == "%") {
      c = sprintf("%c", 16 * hex(substr(password, i + 1, 1)) + hex(substr(password, i + 2, 1)))
      i += 2
    }
    escaped = escaped ((c == ":" || c == "\\") ? "\\" : "") c
  }
  writer = "umask 077; cat > \"$PGPASSFILE\""
  print "*:*:*:*:" escaped | writer
  exit (close(writer) != 0)
}
