#!/bin/sh
# Finds the server's address and password, and exports REDISCLI_AUTH and BLACKSTART_CLIENT, the client with its options.
# With BLACKSTART_PORT, only that port is tried. Otherwise this is the server's container, whose settings have the port.
client=$(command -v redis-cli || command -v valkey-cli || command -v keydb-cli) || {
  echo 'redis-cli was not found.' >&2
  exit 1
}

configuration() {
  for file in $(printf '%s\n' "$BLACKSTART_COMMAND" | grep -o '/[[:alnum:]_./-]*\.conf') /redis*.conf /etc/redis*.conf \
    /etc/redis/*.conf /etc/valkey/*.conf /usr/local/etc/*/*.conf /opt/bitnami/*/etc/*.conf; do
    [ ! -r "$file" ] || awk 1 "$file"
  done
}

# Prints each value of a directive, from the arguments, from a shell line and from the configuration.
directive() {
  printf '%s\n' "$BLACKSTART_COMMAND" | sed -n "/^--$1\$/ { n; p; }"
  {
    printf '%s\n' "$BLACKSTART_COMMAND"
    printenv REDIS_ARGS REDIS_EXTRA_FLAGS VALKEY_EXTRA_FLAGS
    configuration
  } | sed -nE "s/^([^#]*--|[[:space:]]*)$1[[:space:]]+(\"([^\"]*)\"|'([^']*)'|([^[:space:]]+)).*/\\3\\4\\5/p"
}

passwords() {
  printf '%s\n' "$given"
  directive requirepass
  configuration | sed -nE 's/^user default .*>([^[:space:]]+).*/\1/p'
  # A shell line can take the password from a variable or from a file.
  for name in $(directive requirepass | sed -nE 's/^[$][{]?([[:alpha:]_][[:alnum:]_]*).*/\1/p') REDIS_PASSWORD VALKEY_PASSWORD; do
    printf '%s\n' "$(setting "$name")"
  done
  printf '%s\n' "$BLACKSTART_COMMAND" | sed -nE 's/.*requirepass[^(]*[(](cat |<) *(\/[[:alnum:]_./-]+).*/\2/p' | while read -r file; do
    awk 1 "$file"
  done
}

addresses() {
  if [ -n "$BLACKSTART_PORT" ]; then
    echo "$BLACKSTART_PORT"
  else
    directive port
    printenv REDIS_PORT_NUMBER REDIS_PORT VALKEY_PORT_NUMBER
    directive unixsocket
    echo 6379
  fi | grep -E '^([1-9][0-9]*|/[[:alnum:]_./-]+)$'
}

answer() {
  $BLACKSTART_CLIENT ping </dev/null 2>&1
}

given=$REDISCLI_AUTH
unset REDISCLI_AUTH VALKEYCLI_AUTH
for address in $(addresses); do
  case $address in /*) option=-s ;; *) option=-p ;; esac
  export BLACKSTART_CLIENT="$client $option $address"
  reply=$(answer)
  case $reply in PONG | NOAUTH* | LOADING*) break ;; esac
done
case $reply in NOAUTH*)
  REDISCLI_AUTH=$(passwords | while IFS= read -r REDISCLI_AUTH; do
    export REDISCLI_AUTH
    if [ -n "$REDISCLI_AUTH" ] && [ "$(answer)" = PONG ]; then
      printf %s "$REDISCLI_AUTH"
      break
    fi
  done)
  export REDISCLI_AUTH
  reply=$(answer)
  ;;
esac
if [ "$reply" != PONG ]; then
  echo "The server did not accept a login: $reply" >&2
  exit 1
fi
