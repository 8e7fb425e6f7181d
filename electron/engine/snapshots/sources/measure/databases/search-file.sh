#!/bin/sh
# Searches a database file of a rebuilt site. Arguments: PATH DATABASE_ENGINE PATTERN ADDRESS...
# shellcheck disable=SC2154 # database_file and file_searcher set the variables.
do_search_database_file() {
  database_file "$1" ''
  file_searcher "$2"
  shift 2
  sh -c "$script" sh "$file" "$@"
}
