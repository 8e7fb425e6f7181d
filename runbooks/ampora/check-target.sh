# check-target.sh CHECK VALUE...: checks that the run is not aimed at an Ampora that is in use. It changes nothing.
set -euo pipefail

refuse() { echo "$1" >&2; exit 1; }

# A subdomain such as sandbox.HOST is another host.
names_host() { grep --quiet --ignore-case -E "(^|[^a-z0-9.-])${2//./\\.}\.?(\$|[^a-z0-9.-])" <<<"$1"; }

check_down() {
  local url=$1 answer
  command -v curl >/dev/null || refuse 'curl is missing. Install it and retry.'
  answer=$(curl --silent --show-error --fail --max-time 10 "$url/health/ready") || {
    [ $? != 60 ] || refuse "$url answers with a certificate that this machine does not trust. Check by hand that it is not Ampora, then override."
  }
  [[ ${answer,,} != *'"healthy"'* ]] || refuse "Ampora is up at $url. For a drill, abort and start again with the sandbox's values."
  echo "No healthy Ampora at $url"
}

check_sandbox() {
  local archiving=$1 host=$2 url=$3 overlay=$4 pg_host=$5 pg_port=$6 production_host=$7 production_overlay=$8 production_pg_host=$9 rendered status=0
  [ "$archiving" = off ] || refuse "The drill would write to production's WAL archive. Start again with archiving off."
  ! names_host "$host $url" "$production_host" || refuse "hostname or health_url is production's. Start again with the sandbox's."
  [ "${overlay##*/}" != "$production_overlay" ] || refuse "The overlay is production's. Start again with the sandbox's."
  rendered=$(kubectl kustomize "$overlay")
  ! names_host "$rendered" "$production_host" || refuse "The overlay names $production_host. Remove that name and retry."
  [ "${pg_host,,}" != "${production_pg_host,,}" ] || refuse "pg_host is production's. Start again with the sandbox's."
  pg_isready --quiet --host="$pg_host" --port="$pg_port" || status=$?
  [ "$status" = 2 ] || refuse "A database may be in use at $pg_host:$pg_port. Start again with an unused pg_host."
  echo 'The values are those of a sandbox'
}

check_environment() {
  local place=$1 namespace=$2 context server running
  if [ "$place" = vm ]; then printf 'context: none\ntarget: the new virtual machine\n'; return; fi
  context=$(kubectl config current-context)
  local kubectl=(kubectl "--context=$context" "--namespace=$namespace" --request-timeout=20s)
  server=$("${kubectl[@]}" config view --minify '--output=jsonpath={.clusters[0].cluster.server}')
  "${kubectl[@]}" get "namespace/$namespace" --output=name
  running=$("${kubectl[@]}" get deploy/ampora-web secret/ampora-secrets secret/ampora-tls --ignore-not-found --output=name)
  [ -z "$running" ] || refuse "The cluster $context already has ${running//$'\n'/, }. Switch to the fresh cluster and retry."
  printf 'context: %s\ntarget: the cluster %s at %s\n' "$context" "$context" "$server"
}

"check_$1" "${@:2}"
