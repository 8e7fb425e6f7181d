#!/bin/sh
# Runs an awk program on SQL. Rows and the bodies of functions can contain any text, so they are no statements.
read_sql() {
  awk -v q="'" '
    function unquoted(name) {
      if (gsub(/^"|"$/, "", name)) gsub(/""/, "\"", name)
      return name
    }
    function has_odd_quotes(text) { return gsub(q, q, text) % 2 }
    {
      statement = ""
      if (in_copy) in_copy = $0 !~ /^\\\.\r?$/
      else if (in_string) in_string = !has_odd_quotes($0)
      else if (body_end != "") body_end = index($0, body_end) ? "" : body_end
      else if (/^INSERT INTO /) in_string = has_odd_quotes(substr($0, index($0, " VALUES") + 1))
      else if (/^\t\(/) in_string = has_odd_quotes($0)
      else statement = $0
      sub(/\r$/, "", statement)
    }
    statement ~ /^COPY .* FROM stdin;$/ { in_copy = 1 }
    match(statement, /^    AS \$[_A-Z]*\$/) {
      body_end = substr(statement, 8, RLENGTH - 7)
      if (index(substr(statement, RLENGTH + 1), body_end)) body_end = ""
    }
    statement ~ /^\\connect / {
      database = substr(statement, 10)
      sub(/;$/, "", database)
      if (sub(/^-reuse-previous=on "dbname=./, "\"", database)) sub(/."$/, "\"", database)
      database = unquoted(database)
    }
    '"$1"
}
