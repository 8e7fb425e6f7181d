#!/bin/sh
# Follows login.sh. Prints NAME:VALUE lines. A command that the server denies leaves out only its own lines.

# Prints the hash and the idle time of a sample of the keys that never expire. None of these commands touches a key.
sample='
  local lines = {}
  for _, key in ipairs(redis.call("scan", 0, "count", 1000)[2]) do
    if redis.call("pttl", key) == -1 then
      local idle = redis.pcall("object", "idletime", key)
      lines[#lines + 1] = "key:" .. ARGV[1] .. " " .. string.sub(redis.sha1hex(key), 1, 8) .. " " .. (tonumber(idle) or 0)
    end
  end
  return lines'

keyspaces=$($BLACKSTART_CLIENT info keyspace) || exit
printf '%s\n' "$keyspaces"
for number in $(printf '%s\n' "$keyspaces" | sed -n 's/^db\([0-9]*\):.*/\1/p' | head -n 64); do
  $BLACKSTART_CLIENT -n "$number" eval "$sample" 0 "db$number"
done
$BLACKSTART_CLIENT info commandstats
for name in appendonly appendfsync save databases maxmemory-policy notify-keyspace-events; do
  $BLACKSTART_CLIENT config get "$name" | awk -v name="$name" 'NR == 1 && $0 != name { exit } NR == 2 { print "setting:" name "=" $0 }'
done
$BLACKSTART_CLIENT info modules | sed -n 's/^module:name=\([^,]*\),.*/setting:module \1=loaded/p'
$BLACKSTART_CLIENT acl users | sed -n 's/^[^ ]\{1,\}$/account:&/p'
$BLACKSTART_CLIENT info server | grep '^server_time_usec:'
echo "now:$(date +%s)"
