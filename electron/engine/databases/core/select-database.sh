#!/bin/bash
# Prints the database to take from a dump. The file "databases" lists those with tables; an unnamed one is an empty line.
select_database() {
  if grep -qxF -- "${DATABASE:-${TARGET:?}}" databases; then
    printf '%s\n' "${DATABASE:-$TARGET}"
    return
  fi
  if [ "$(wc -l < databases)" = 1 ] && [[ -z $DATABASE || -z $(cat databases) ]]; then
    cat databases
    return
  fi
  fail "The dump does not have the database ${DATABASE:-$TARGET}. It has: $(paste -sd ' ' databases)."
}
