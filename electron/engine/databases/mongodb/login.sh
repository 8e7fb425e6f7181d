#!/bin/sh
# Defines how the clients log in. It follows the assignment of $uri, $user, $options and $from_env.
# shellcheck disable=SC2154
password=
if [ -n "$options" ]; then
  password=$(sed -nE "s/^password: *(\"(.*)\"|'(.*)'|([^\"'].*))\$/\\2\\3\\4/p" "$options")
elif [ -n "$from_env" ]; then
  password=$(setting MONGO_INITDB_ROOT_PASSWORD MONGODB_INITDB_ROOT_PASSWORD MONGODB_ROOT_PASSWORD)
  user=${user:-$(setting MONGO_INITDB_ROOT_USERNAME MONGODB_INITDB_ROOT_USERNAME MONGODB_ROOT_USER)}
fi
user=${user:-root}

# Runs one of the database tools. They take a password from a configuration file, which here is a pipe.
tool() {
  program=$1
  shift
  [ -n "$password" ] || exec "$program" --uri="$uri" "$@"
  case $uri in *authSource=*) ;; *) set -- --authenticationDatabase=admin "$@" ;; esac
  {
    printf "password: '%s'\n" "$(printf %s "$password" | sed "s/'/''/g")" |
      "$program" --uri="$uri" --username="$user" --config=/dev/fd/3 "$@" 3<&0 <&4
  } 4<&0
}

# mongosh logs each command, with any password hashes, in its home. In the official image, that is the data directory.
# A new home lacks the owner's settings, so it has to turn off what would use the internet.
use_temporary_home() {
  home=$(mktemp -d 2>/dev/null || mktemp -d -p /dev/shm 2>/dev/null) || return 0
  trap 'rm -rf "$home"' EXIT
  export HOME="$home"
  mkdir -p "$home/.mongodb/mongosh"
  echo '{"enableTelemetry": false, "snippetIndexSourceURLs": "", "updateURL": ""}' >"$home/.mongodb/mongosh/config"
}

# Runs the JavaScript in $1 with mongosh, or with the shell of versions before 6. The other arguments are its "args". It
# prints with say(). Of a command that fails, attempt() returns the error in both shells, and ask() throws it. mongosh
# does not wait for a call that is returned directly, so its error would escape the try block.
shell() {
  program=$(command -v mongosh || command -v mongo) || {
    echo 'mongosh was not found.' >&2
    exit 1
  }
  code='
    const input = typeof process === "undefined" ? cat("/dev/fd/3") : require("fs").readFileSync(3, "utf8");
    const lines = input.split("\n");
    const login = lines[1] ? lines[0] : "";
    const args = lines.slice(2);
    const admin = db.getSiblingDB("admin");
    const say = (text) => print("=" + text);
    const attempt = (command, on) => { try { const reply = (on || admin).runCommand(command); return reply; } catch (error) { return { ok: 0, code: error.code, errmsg: error.message }; } };
    const ask = (command, on) => { const reply = attempt(command, on); if (!reply.ok || reply.writeErrors) throw new Error(reply.errmsg || "A write failed."); return reply; };
    const names = () => ask({ listDatabases: 1 }).databases.map((entry) => entry.name).filter((name) => !/^(admin|config|local)$/.test(name));
    const hasData = (name) => Number(ask({ dbStats: 1 }, db.getSiblingDB(name)).objects) > 0;
    if (login && !admin.auth(login, lines[1])) throw new Error("Authentication failed.");
  '$1
  shift
  if output=$(use_temporary_home; printf '%s\n' "$user" "$password" "$@" | "$program" --quiet --norc "$uri" --eval "(() => { $code })()" 3<&0 </dev/null 2>&1); then
    printf '%s\n' "$output" | sed -n 's/^=//p'
  else
    # An error can quote its command, which can contain password hashes.
    printf '%s\n' "$output" | grep -m 1 Error | cut -d '{' -f 1 >&2
    return 1
  fi
}
