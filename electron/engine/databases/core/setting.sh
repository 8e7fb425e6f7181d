#!/bin/sh
# Prints the first of the named variables that is set. The official images accept each one also as NAME_FILE.
setting() {
  for name; do
    value='' file=''
    eval "value=\$$name file=\$${name}_FILE"
    if [ -n "$value" ]; then
      printf %s "$value"
      return
    elif [ -r "$file" ]; then
      cat "$file"
      return
    fi
  done
}
