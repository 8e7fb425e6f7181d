#!/bin/sh
# The requests that look at the whole server while a system is added. A forced command does not have them.

# Prints the kernel's listening sockets, then the ports that a container engine forwards without a socket, then
# the names of the processes.
do_listeners() {
  [ -r /proc/net/tcp ] || exit 1
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | grep ' 0A '
  case $1 in
    docker | podman) "$1" ps --format 'container {{.Names}} {{.Ports}}' ;;
  esac
  ss -Hltnp 2>/dev/null || :
}

# Prints tls, plain or silent for ADDRESS:PORT, and nothing if that is unknown.
try_handshake() {
  if command -v curl >/dev/null; then
    said=$(curl --disable --silent --show-error --insecure --globoff --head --noproxy '*' --max-time 3 \
      --output /dev/null --write-out ' handshake=%{time_appconnect}=' "https://$1/" 2>&1)
    status=$?
    seconds=${said##* handshake=}
    case ${seconds%%=*} in *[1-9]*) said='Cipher is known' ;; esac
  elif command -v openssl >/dev/null; then
    said=$(timeout 3 openssl s_client -connect "$1" 2>&1 </dev/null)
    status=$?
  else
    return
  fi
  # A server that insists on a host name answers with an alert, which is TLS too.
  case $status:$said in
    *'Cipher is '[!\(]* | *alert* | *'unrecognized name'*) echo tls ;;
    *'wrong version'* | *'too long'* | *'unexpected TLS packet'*) echo plain ;;
    1:* | 7:* | 28:* | 35:* | 124:*) echo silent ;;
  esac
}

do_handshakes() {
  for endpoint; do
    printf '%s %s\n' "$endpoint" "$(try_handshake "$endpoint")" &
  done
  wait
}

# Prints when a file was written, and when its folder was created.
do_modified() {
  stat -L -c %Y -- "$1" && stat -L -c %W -- "${1%/*}/"
}
